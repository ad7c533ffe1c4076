package io.balsa.raft.typed;

/**
 * Names the type of a command's or query's result, for {@link TypedClient#call} and {@link TypedClient#ask}. It changes no encoding.
 *
 * <pre>{@code
 * record Place(String item) implements Change, Returns<Placed> {}
 * }</pre>
 *
 * <p>If the state machine returns another type, the caller gets a {@link ClassCastException}.
 *
 * @param <T> the protocol's result type, or a subtype of it
 */
public interface Returns<T> {}
