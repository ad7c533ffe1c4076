package io.balsa.raft.testkit.linearizability;

import java.util.Optional;

/**
 * The sequential specification of a shared object.
 *
 * <p>A model is stateless. States must be immutable and implement {@code equals} and {@code hashCode}, because the
 * search memoizes them.
 *
 * @param <S> the state
 * @param <I> the input type
 * @param <O> the output type
 */
public interface Model<S, I, O> {

    /** The state before any operation. */
    S initial();

    /**
     * The state after a completed operation.
     *
     * @return empty if the output is impossible in this state
     */
    Optional<S> step(S state, I input, O output);

    /** The state after an operation with an unknown outcome, assuming that it took effect. */
    S effect(S state, I input);

    /**
     * Whether an operation with this output never changes the state. Identifying such reads speeds up the search. The
     * default, false, is always safe.
     */
    default boolean isRead(I input, O output) {
        return false;
    }

    /**
     * The partition that an operation touches, usually a key. If no operation spans two partitions, each can be checked
     * separately, which is much faster (P-compositionality: Horn and Kroening 2015). A state describes one partition.
     * By default there is only one.
     */
    default String partition(I input) {
        return "";
    }
}
