package io.balsa.raft.internal.shared.support;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The context class loader that was current when a node, host, endpoint or client was built, and that its user code sees (ADR 222). A thread
 * that belongs to one of these {@linkplain #giveTo gets the loader for good}. Any other thread has it only during a call. Thread-safe.
 */
public final class ContextLoader {

    /** A node or channel whose sessions and typed clients take its loader. It is a class, so that a proxy is never taken for one. */
    public abstract static class Owner {

        private final ContextLoader contextLoader;

        protected Owner(ContextLoader contextLoader) {
            this.contextLoader = contextLoader;
        }
    }

    private final @Nullable ClassLoader loader;

    private ContextLoader(@Nullable ClassLoader loader) {
        this.loader = loader;
    }

    /** The loader of the calling thread. */
    public static ContextLoader current() {
        return new ContextLoader(Thread.currentThread().getContextClassLoader());
    }

    /** The loader of the library's node or channel. For the application's own, such as a wrapper or a mock, the current one. */
    public static ContextLoader of(Object target) {
        return Objects.requireNonNullElseGet(
                target instanceof Owner owner ? owner.contextLoader : null, ContextLoader::current);
    }

    /** Sets the loader of a new thread, which would otherwise depend on the thread that has created it. */
    public Thread giveTo(Thread thread) {
        thread.setContextClassLoader(loader);
        return thread;
    }

    /** An executor that runs its tasks on {@code threads}, with this loader. */
    public Executor on(Executor threads) {
        return task -> threads.execute(() -> run(task));
    }

    public void run(Runnable action) {
        ClassLoader outer = enter();
        try {
            action.run();
        } finally {
            leave(outer);
        }
    }

    public <T extends @Nullable Object> T call(Supplier<T> action) {
        ClassLoader outer = enter();
        try {
            return action.get();
        } finally {
            leave(outer);
        }
    }

    /** Sets this loader on the calling thread, without allocating. Pass the result to {@link #leave} in a {@code finally} block. */
    public @Nullable ClassLoader enter() {
        return replace(loader);
    }

    public static void leave(@Nullable ClassLoader outer) {
        var _ = replace(outer);
    }

    @SuppressWarnings("ReferenceEquality") // a class loader is its identity
    private static @Nullable ClassLoader replace(@Nullable ClassLoader next) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        if (before != next) {
            try {
                thread.setContextClassLoader(next);
            } catch (SecurityException _) {
                // Some of the JDK's threads, such as a Cleaner's, accept no loader. They must still be able to close a
                // node.
            }
        }
        return before;
    }
}
