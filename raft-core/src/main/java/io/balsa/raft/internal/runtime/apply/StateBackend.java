package io.balsa.raft.internal.runtime.apply;

/** Where the state machine keeps its data: in memory, which needs none of these steps, or in a {@link Database}. Apply thread only. */
public interface StateBackend {

    StateBackend MEMORY = new StateBackend() {};

    /** Whether applied runs wait for a {@link #commit}, before which nothing of them is visible. */
    default boolean hasTransactions() {
        return false;
    }

    /** Adopts the stored position if the log has confirmed it, and returns whether it did. */
    default boolean resume() {
        return false;
    }

    /** Whether entries can be applied and the state can be read. */
    default boolean isReady() {
        return true;
    }

    /** Whether {@link #prepare} has something to do. */
    default boolean mustPrepare(EntryLoads loads) {
        return false;
    }

    /**
     * Does the work other than applying entries, and returns its amount.
     *
     * @param beforeClear runs before data that has been in use is cleared
     */
    default int prepare(EntryLoads loads, Runnable beforeClear) {
        return 0;
    }

    /** How far the entries up to this commit index may be applied. */
    default long applicableIndex(long commitIndex) {
        return commitIndex;
    }

    default void commit() {}

    /** The state machine was restored from a snapshot. */
    default void onRestored() {}

    /** A transaction has thrown. Returns whether the data will be rebuilt; if not, the node stops. */
    default boolean recoversFrom(Throwable failure, long publishedIndex) {
        return false;
    }

    /** The state is wrong, as is any snapshot from this index on. Returns whether it will be rebuilt; if not, the node stops. */
    default boolean discard(long wrongFrom, String reason) {
        return false;
    }

    /** A query has thrown. Returns whether the data will be rebuilt because of that. */
    default boolean onReadFailed(Throwable failure) {
        return false;
    }

    /** The state has reached the published index. Returns whether routine cycles suffice. */
    default boolean onCaughtUp() {
        return true;
    }
}
