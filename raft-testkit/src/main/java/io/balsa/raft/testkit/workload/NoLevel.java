package io.balsa.raft.testkit.workload;

import io.balsa.raft.runtime.state.ApplyScope;

/** Runs code for which a node provides no application level, such as a constructor, even if this thread has one. */
public final class NoLevel {

    /** Code with a result. */
    @FunctionalInterface
    public interface Call<T, E extends Exception> {
        T call() throws E;
    }

    /** Code without a result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    private NoLevel() {}

    public static <T, E extends Exception> T call(Call<T, E> code) throws E {
        ApplyScope.Saved outer = new ApplyScope.Saved(
                        ApplyScope.libraryLevel(), ApplyScope.valueFormat(), /* applicationLevel= */ 0)
                .enter();
        try {
            return code.call();
        } finally {
            outer.enter();
        }
    }

    public static <E extends Exception> void run(Action<E> code) throws E {
        var unused = call(() -> {
            code.run();
            return true;
        });
    }
}
