package io.balsa.raft.testkit.workload;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.draws.Draws;
import java.util.function.LongSupplier;

/**
 * The context of one client operation.
 *
 * @param client the client's number, from 1
 * @param number the operation's number
 * @param draws the source of the operation's random choices
 * @param node the node that the client calls
 * @param machine that node's state machine; may be read only on the node's apply thread
 * @param clock the virtual time
 * @param done must be run when the operation completes, with any outcome
 */
public record ClientOperation(
        int client, long number, Draws draws, RaftNode node, StateMachine machine, LongSupplier clock, Runnable done) {

    /** The virtual time, in nanoseconds. */
    long nowNanos() {
        return clock.getAsLong();
    }

    /** Returns a copy whose completion is ignored. */
    ClientOperation withoutCompletion() {
        return new ClientOperation(client, number, draws, node, machine, clock, () -> {});
    }
}
