package io.balsa.raft;

import java.util.Optional;

/**
 * A state machine that keeps its data across restarts, in a transactional database. The node stores its own state (applied
 * position, sessions, result hashes, membership and feature levels) there as opaque records, in the same transaction as the
 * data, and resumes from them without reading a snapshot.
 *
 * <p><b>Transactions.</b> All writes of {@link #apply}, {@code applyAll} and {@link #levelChanged} since the last
 * {@link #commit} form one transaction, in which each command sees the writes of earlier ones. Queries, snapshot captures and
 * restores begin only between transactions. If one of these three methods or {@code commit} throws, the node stops and calls
 * only {@link #close}.
 *
 * <p><b>Corruption.</b> A {@link CorruptStateException} does not stop the node, even from {@link #open}. The node calls
 * {@link #restore} or {@link #clear}, which must then discard any open transaction and replace the corrupt files, and it applies the
 * log again. Check a snapshot in its writer, and again in {@code restore} before replacing anything.
 *
 * <p><b>Restores.</b> {@link #restore} replaces the data, and the next commit replaces the records. After a crash that
 * precedes or loses this commit, {@link #open} must report either the old records, with the old data, or no records. It must
 * never report records that were copied inside a snapshot.
 *
 * <p><b>Threads.</b> The thread that starts the node calls {@code open}. The last node thread to use the state machine calls
 * {@code close}. The apply thread makes the calls in between. Each call sees the effects of the earlier ones.
 *
 * <p><b>Batches.</b> The node puts waiting entries into one transaction, up to 4,096 entries or 1 MiB. It applies only entries that it has
 * synced to its own log, so a leader's replies also wait for its own disk.
 */
public interface DurableStateMachine extends StateMachine, AutoCloseable {

    /**
     * Opens the database, creating it if needed, and reports every committed record, in any order. Called once, first, and
     * before the node locks its storage. Acquire resources here rather than in the constructor. Change no existing data,
     * because the node may refuse the database.
     *
     * <p>The node {@linkplain #clear clears} or {@linkplain #restore restores} a database that reports no records. Therefore
     * throw if this implementation did not create the database, or another process uses it. Any exception but a
     * {@link CorruptStateException} prevents startup.
     */
    void open(RecordSink stored);

    /**
     * Commits the record changes atomically with all writes since the previous commit, of which there may be none. Futures
     * complete afterwards. No fsync is needed, but a crash must leave a prefix of whole transactions: the node replays the rest.
     */
    void commit(RecordChanges changes);

    /**
     * Makes the committed transactions survive the death of this process. The node calls it, between transactions, after it
     * has recorded a quarantine, which the log does not contain. The default does nothing, which suits a database whose
     * commits reach the operating system. An exception stops the node.
     */
    default void flush() {}

    /**
     * Resets the data to its state before the first command. Called instead of {@link #restore}, and with the same crash
     * guarantee, when the node rebuilds the database and has no snapshot. This includes its first start.
     */
    void clear();

    /**
     * Reports that the cluster is new: it has library level 3 or above from its first leader, so no lower level can apply to what
     * follows. An adapter may switch here to rules that the lower levels lack. It must store that choice with its data, because a
     * resume or a restore does not repeat the call. The default does nothing; a wrapper must forward the call.
     *
     * <p>Every node calls it at the same position in the log, at most once, and under the rules of {@link #levelChanged}. Commands
     * precede it if they are proposed before all initial members have replied. A cluster that was upgraded never calls it.
     *
     * @param seed random for each cluster and equal on its nodes; not secret
     */
    default void bootstrapped(long seed) {}

    /**
     * Returns a trial of {@link #levelChanged} on a copy of the data. The leader runs the trial on a background thread before it
     * activates an application level, and refuses the activation if the trial throws. No command is applied between this call and the
     * activation, but queries go on. If the activation is abandoned, the trial may never run, or may run beside any other method
     * except {@link #close}. A wrapper must forward the call. The SQLite adapter's default trial, if it is returned as it is, lets commands
     * go on after half a second.
     *
     * @return empty, the default, if there is nothing to try
     */
    default Optional<Runnable> levelTrial(int from, int to) {
        return Optional.empty();
    }

    /**
     * Names the database engine and its version, if different versions may store different data for the same command. Health reports
     * members whose versions differ. The default is the empty string. Called once, after {@link #open}; a wrapper must forward the call.
     */
    default String engineVersion() {
        return "";
    }

    /**
     * Whether each snapshot copies the whole database; false by default. If so, automatic snapshots also wait for
     * {@link SnapshotConfig#minLogPercent}, so that their cost stays proportional to the writes. Called once, at startup.
     */
    default boolean takesFullSnapshots() {
        return false;
    }

    /**
     * Discards the open transaction, if any, and releases the database. It must not commit. The node calls this exactly once
     * if it called {@link #open}, even if that threw: when it fails to start, fails later or is closed. No other method or
     * snapshot writer is running then; if one hangs, the call follows when it returns.
     */
    @Override
    void close();
}
