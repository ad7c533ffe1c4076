package io.balsa.raft.examples.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The servers of an example, all in this process. Not thread-safe.
 *
 * @param <S> the state machine
 */
public final class Cluster<S extends StateMachine> implements AutoCloseable {

    private static final long TIMEOUT_NANOS = 30_000_000_000L;
    private static final long POLL_NANOS = 10_000_000L;

    /** A server and its copy of the state. Read the state only inside {@link RaftNode#read}. */
    public record Server<S>(RaftNode node, S state) {

        /** The node's id. */
        public NodeId id() {
            return node.identity().node();
        }

        @Override
        public String toString() {
            return "node " + id().value();
        }
    }

    private final List<Server<S>> running = new ArrayList<>();

    /** Builds a server, which this cluster will close. The caller starts its node. */
    public Server<S> add(RaftNode.Builder builder, S state) {
        Server<S> server = new Server<>(builder.stateMachine(state).build(), state);
        running.add(server);
        return server;
    }

    List<Server<S>> running() {
        return running;
    }

    /** Waits for a leader. */
    public Server<S> leader() {
        return find("a node leads", server -> server.node().status().isLeader());
    }

    /** Waits for a leader, and returns another server. */
    public Server<S> follower() {
        leader();
        return find("a node follows", server -> !server.node().status().isLeader());
    }

    private Server<S> find(String goal, Predicate<Server<S>> wanted) {
        return await(goal, () -> running.stream().filter(wanted).findFirst());
    }

    /** Closes a server without changing the membership. */
    public void stop(Server<S> server) {
        running.remove(server);
        server.node().close();
    }

    /** Waits for a condition, and throws {@link IllegalStateException} after 30 seconds. */
    public static void until(String goal, BooleanSupplier condition) {
        await(goal, () -> Optional.of(goal).filter(any -> condition.getAsBoolean()));
    }

    private static <T> T await(String goal, Supplier<Optional<T>> poll) {
        for (long start = System.nanoTime(); System.nanoTime() - start < TIMEOUT_NANOS; ) {
            Optional<T> result = poll.get();
            if (result.isPresent()) {
                return result.get();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IllegalStateException("Timed out waiting until " + goal);
    }

    @Override
    public void close() {
        running.forEach(server -> server.node().close());
    }
}
