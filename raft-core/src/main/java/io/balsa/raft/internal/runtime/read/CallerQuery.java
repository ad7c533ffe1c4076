package io.balsa.raft.internal.runtime.read;

import java.util.function.BooleanSupplier;

/** What a caller's read runs on the apply thread. */
@FunctionalInterface
public interface CallerQuery<T> {

    /**
     * Computes the read's result.
     *
     * @param isAbandoned whether the result will be discarded, so that the query may stop
     */
    T run(long readIndex, BooleanSupplier isAbandoned);
}
