package io.balsa.raft.typed;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.support.PollingWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries encoded commands and queries to a replicated service. The implementation decides on routing and retries. */
public interface ServiceChannel {

    /** Proposes a command, taking ownership of the array; see {@link RaftNode#propose}. */
    CompletableFuture<Applied> propose(byte[] command);

    /**
     * Like {@link #propose}, for a command that the state machine {@linkplain io.balsa.raft.TimedStateMachine#isRenewal calls a renewal}.
     * A channel that queues commands sends it ahead of them. The default implementation calls {@link #propose}, so a channel that wraps
     * another should forward this call.
     */
    default CompletableFuture<Applied> proposeRenewal(byte[] command) {
        return propose(command);
    }

    /**
     * Like {@link #propose}, with a short watch that starts once the command is applied. The channel must answer or end the follow-up in
     * bounded time. The default implementation ends it and calls {@link #propose}. Coordinators call this method on the
     * {@linkplain #direct direct view}.
     */
    default CompletableFuture<Applied> proposeAndFollow(byte[] command, FollowUp followUp) {
        followUp.end();
        return propose(command);
    }

    /**
     * A view of this channel whose futures do not wait for the application's callbacks. Callbacks on them must never block.
     * A coordinator uses the view only if it is an instance of this channel's own class, so a wrapper is never bypassed by accident.
     *
     * @return empty by default; a coordinator then calls the ordinary methods, and offers no follow-up
     */
    default Optional<ServiceChannel> direct() {
        return Optional.empty();
    }

    /** Runs a query, taking ownership of the array; see {@link RaftNode#query}. */
    CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query);

    /**
     * Waits for a query's answer to differ from {@code known}; see {@link RaftNode#awaitChange}. The default implementation repeats a
     * linearizable {@link #read} every 100 ms, so a channel that wraps another should forward this call.
     */
    default CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return PollingWatch.start(bytes -> read(ReadPolicy.LINEARIZABLE, bytes), query, known, maxWait);
    }

    /**
     * Proposes a command for one term; see {@link RaftNode#proposeInTerm}.
     *
     * @throws UnsupportedOperationException by default
     */
    default CompletableFuture<Applied> proposeInTerm(long term, byte[] command) {
        throw new UnsupportedOperationException("conditional proposals need a client of a local node");
    }
}
