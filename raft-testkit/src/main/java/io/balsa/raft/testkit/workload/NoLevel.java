package io.balsa.raft.testkit.workload;

import io.balsa.raft.internal.shared.call.Call;

/** Runs code for which a node provides no application level, such as a constructor, even if this thread has one. */
public final class NoLevel {

    /** Code with a result. */
    @FunctionalInterface
    public interface Code<T, E extends Exception> {
        T call() throws E;
    }

    /** Code without a result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    private NoLevel() {}

    public static <T, E extends Exception> T call(Code<T, E> code) throws E {
        Call outer = Call.current().withApplicationLevel(Call.NO_LEVEL).enter();
        try {
            return code.call();
        } finally {
            Call.leave(outer);
        }
    }

    public static <E extends Exception> void run(Action<E> code) throws E {
        var _ = call(() -> {
            code.run();
            return true;
        });
    }
}
