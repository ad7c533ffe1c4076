package io.balsa.raft.internal.shared.support;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scoped value that only the thread which bound it can see. The subtasks of an application's {@code StructuredTaskScope} inherit a plain
 * one, and the library's values are not thread-safe. The JIT compiler trusts a record's fields to be constant.
 */
public record ThreadScoped<T>(ScopedValue<Bound<T>> key) {

    /** A value and its thread. */
    public record Bound<T>(long threadId, T value) {}

    public ThreadScoped() {
        this(ScopedValue.newInstance());
    }

    /** Null unless this thread is inside {@link #call} or {@link #run}. */
    public @Nullable T get() {
        if (!key.isBound()) {
            return null;
        }
        Bound<T> bound = key.get();
        return bound.threadId == Thread.currentThread().threadId() ? bound.value : null;
    }

    public <R> R call(T value, Supplier<R> work) {
        return where(value).call(work::get);
    }

    public void run(T value, Runnable work) {
        where(value).run(work);
    }

    private ScopedValue.Carrier where(T value) {
        return ScopedValue.where(key, new Bound<>(Thread.currentThread().threadId(), value));
    }
}
