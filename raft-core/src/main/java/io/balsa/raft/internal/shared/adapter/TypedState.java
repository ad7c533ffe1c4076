package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.StateMachine;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's view of a typed state machine's tables and state. It is not an interface of the state machine, whose methods would then be
 * exported.
 */
public abstract class TypedState {

    /** Receives the size of each table, and those of its indexes by their names. */
    @FunctionalInterface
    public interface Sizes {
        void add(String table, long rows, Map<String, Long> indexRows);
    }

    private static volatile Function<StateMachine, Optional<TypedState>> finder = _ -> Optional.empty();

    private @Nullable KnownTables listedIn; // used by the thread that may write

    protected TypedState() {}

    /** Called once, before the first typed state machine exists. */
    public static void findWith(Function<StateMachine, Optional<TypedState>> function) {
        finder = function;
    }

    /** Empty for another kind of state machine, and for a wrapper. A wrapped state machine joins the scope in its first change. */
    public static Optional<TypedState> of(StateMachine machine) {
        return finder.apply(machine);
    }

    /** From now on, only the changes of this scope may write the tables. */
    public abstract void join(ChangeScope scope);

    /** Makes the node report on these tables, until its next restore. */
    protected final void listIn(ChangeScope scope) {
        KnownTables known = scope.tables();
        if (!known.equals(listedIn)) {
            listedIn = known;
            known.add(this);
        }
    }

    /** Whether the tables and the declared state are all that a restore would replace. */
    public abstract boolean holdsAllState();

    /** Replaces the declared state with a copy, in a change that is undone. */
    protected abstract void useCopyOfState();

    protected abstract void levelChanged(int from, int to);

    /** Called by any thread. */
    protected abstract void reportSizes(Sizes sizes);

    /** Why each such index cannot be read. Called by any thread. */
    protected abstract Stream<String> unreadableIndexes();
}
