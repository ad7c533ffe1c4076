package io.balsa.raft.testkit.workload;

import io.balsa.raft.testkit.SimulationFailure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The user's closeable objects that are still open in one run: state machines and snapshot writers. */
final class Resources {

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    void add(AutoCloseable resource) {
        open.push(resource);
    }

    /** Forgets a resource that the node has closed. */
    void remove(AutoCloseable resource) {
        open.remove(resource);
    }

    /**
     * Closes all resources, newest first, so that a snapshot writer is closed before its state machine. Returns the
     * first failure.
     */
    Optional<UserFault> closeAll() {
        Optional<UserFault> first = Optional.empty();
        while (!open.isEmpty()) {
            try {
                NoLevel.run(open.pop()::close);
            } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
                first = first.or(() -> Optional.of(UserFault.of(SimulationFailure.Kind.EXCEPTION, "close() threw " + e)
                        .withCause(e)));
            }
        }
        return first;
    }
}
