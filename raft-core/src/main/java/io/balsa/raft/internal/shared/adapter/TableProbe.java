package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.support.ThreadScoped;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The testkit's access to the tables that a state machine declares in its constructor. A table that is declared under a probe refuses a
 * row that cannot be decoded at once, even in a command.
 */
public final class TableProbe {

    /** Receives each declared table. */
    @FunctionalInterface
    public interface Listener {

        /**
         * The rows are a live view of the keys and encoded values, in the order of the keys. It throws {@link IllegalStateException} at a row
         * for which the function of an index now gives another key.
         */
        void declared(String name, Iterable<Map.Entry<Comparable<?>, byte[]>> rows);

        /** Whether another build may have stored the rows. The view then encodes each value again, as a comparison of replicas does. */
        default boolean mixesBuilds() {
            return false;
        }

        /** Gets the keys that an index, which is named with its table, has for a row that is being written. */
        default void indexed(String index, byte[] rowKey, Set<?> keys) {}

        /** Called for each read of an index, on any thread. */
        default void read(String index) {}

        /** Gets each encoded query that the state machine evaluates without a view, also one that a test passes to it directly. */
        default void queried(byte[] query) {}

        /** Gets the finding that a failed command has changed the object in a declared state. Called in the undo of that command. */
        default void changedInPlace(AssertionError finding) {
            throw finding;
        }
    }

    private static final ThreadScoped<Listener> CURRENT = new ThreadScoped<>();

    private TableProbe() {}

    /** Calls the constructor, and reports the tables that this thread declares meanwhile. */
    public static <M> M construct(Supplier<M> constructor, Listener listener) {
        return CURRENT.call(listener, constructor);
    }

    /** This thread's listener, which is null outside the testkit. */
    public static @Nullable Listener listener() {
        return CURRENT.get();
    }
}
