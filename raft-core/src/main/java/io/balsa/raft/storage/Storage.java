package io.balsa.raft.storage;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.List;
import java.util.Optional;

/**
 * Durable storage for a server's term, vote, log (dissertation section 3.8) and snapshots (chapter 5).
 *
 * <p>One server uses an instance once, from {@link #open} to {@link #close}. To wrap a storage, extend {@link ForwardingStorage}.
 *
 * <p><b>Threads.</b> The thread that starts the server calls {@code open} first. That call happens before the log
 * thread calls {@link #writeHardState}, {@link #append}, {@link #sync}, {@link #installSnapshot} and {@link #compact},
 * which never overlap. Other threads concurrently call {@link #read} and begin, receive and open snapshots.
 * {@code close} comes last, when no other call is running. All methods may block; the consensus thread never calls
 * them.
 *
 * <p><b>Errors.</b> An exception from {@code open} prevents startup. One from {@code writeHardState}, {@code append} or
 * {@code sync} stops the server: a failed sync leaves the disk's contents unknown and is never retried. Only a
 * {@link StorageFullException} from {@code append} or {@code installSnapshot} is recoverable: nothing was written, and
 * earlier writes can still be synced. The server refuses commands and repeats the call when it expects free space.
 */
public interface Storage extends AutoCloseable {

    /**
     * Takes exclusive ownership of the store, creating it if needed, and recovers its state.
     *
     * <p>Store every field of the membership. In the initial one, the node keeps its own data in the members' store ids, so a tool must not
     * read them as the ids of the peers' stores.
     *
     * @param identity the opening node; its {@code storeId} is used only for a new store
     * @param initialMembership the initial (bootstrap) membership; used only for a new store
     * @return everything that was synced, and possibly later writes. All of it must be durable on return
     * @throws StorageException with a message for operators, if the store belongs to another cluster or node, is in
     *     use, corrupt, unreadable or of an unknown format; the store is left unchanged
     */
    StoredState open(NodeIdentity identity, Membership initialMembership);

    /**
     * Announces, before {@link #open}, that the state machine resumes from its own data at this index. If the log is
     * intact and reaches the index, {@code open} need not verify a snapshot at or below that index, and may leave that
     * to {@link #scrub}. The default does nothing.
     */
    default void deferSnapshotVerification(long appliedIndex) {}

    /**
     * Asks the next {@link #open} to discard the log and all snapshots, because a snapshot may hold diverged state. The
     * request is ignored if the store has another id or no snapshot, or if its server is the only voter. Identity, term
     * and vote are kept, and {@link StoredState#promised} reports where the log ended. The default does nothing.
     */
    default void discardOnOpen(long storeId) {}

    /**
     * Atomically replaces the initial membership of an empty store: a store whose log ends at index 0 and that has no
     * committed snapshot. Identity, term and vote are kept. Durable when this returns, and later calls of {@link #open}
     * report the new membership, including its store ids. Called by the starting thread right after {@code open}, or
     * later on the log thread.
     *
     * <p>A store that lost its entries to corruption, a rollback or {@link #discardOnOpen} is not empty until it has been repaired.
     *
     * @return false, with nothing changed, if the store is not empty or the storage does not support this, which is
     *     the default
     * @throws StorageFullException if the disk is full; nothing was changed
     * @throws StorageException on failure; recovery finds either the old membership or the new one
     */
    default boolean replaceInitialMembership(Membership membership) {
        return false;
    }

    /**
     * Records that the store lacks entries that its server has acknowledged, for example after the rollback of a volume. Later calls
     * of {@link #open} report {@code promised} as {@link StoredState#promised}, until {@link #finishRepair} is called or the log is at
     * least as up-to-date. Called on the log thread. Durable when the next {@link #sync} returns, and no later than any entry
     * appended afterwards. The default does nothing, so a node that restarts during the repair may vote before it has caught up.
     *
     * @throws StorageFullException if the disk is full; the server repeats the call
     * @throws StorageException on failure; the server stops
     */
    default void beginRepair(LogPosition promised) {}

    /**
     * Records that a leader has resent all entries that were lost, and that they are synced. Later
     * calls of {@link #open} then report the log's last entry as {@link StoredState#promised}. Called on the log
     * thread, possibly more than once, and only after a loss of unknown extent, for which the index of {@code promised}
     * was {@link Long#MAX_VALUE}. Durable when the next {@link #sync} returns. The default does nothing, so the node
     * repeats the repair after each restart until its log has an entry of a later term.
     *
     * @throws StorageException on failure; the server stops
     */
    default void finishRepair() {}

    /**
     * The last {@linkplain #writeCommitRecord written} record. The starting thread calls this right after {@link #open}.
     *
     * @return {@link CommitRecord#NONE} if there is no intact record, which is the default
     */
    default CommitRecord commitRecord() {
        return CommitRecord.NONE;
    }

    /**
     * Replaces the commit record. The node calls this about once a second while it commits entries, and when it stops. The calls never
     * overlap, but run concurrently with all other methods, and must not make {@link #append} or {@link #sync} wait. The record is
     * durable on return, and a crash leaves either the old record or the new one. A host's group may delay a record without a
     * contradiction until {@link HostStorage#syncCommitRecords}. The default does nothing, so a restarted node lets a leader replace
     * any entry after its snapshot.
     *
     * @throws StorageFullException if the disk is full; the server repeats the call
     * @throws StorageException on failure; the server stops
     */
    default void writeCommitRecord(CommitRecord record) {}

    /**
     * Writes term and vote atomically. Durable when the next {@link #sync} returns, and no later than any entry
     * appended afterwards.
     *
     * @throws StorageException on failure
     */
    void writeHardState(HardState hardState);

    /**
     * Appends entries. Existing entries from {@code run.firstIndex()} on are truncated permanently and atomically:
     * recovery finds either the old entries or the new ones. Durable when the next {@link #sync} returns.
     *
     * @param run begins at most one past the last entry, and not below the first
     * @throws StorageFullException if the disk is full; nothing was written or truncated. Accepted writes must remain
     *     syncable, so a storage that detects a full disk only after accepting a write must throw a different exception
     * @throws StorageException on failure
     */
    void append(EntryRun run);

    /**
     * Whether there is disk space for more writes. A storage that reserves space returns false early, while the writes
     * in flight still fit. The log thread calls this after writing, and about once a second while it returns false. It
     * may write to probe for space, but must not overwrite existing data.
     *
     * @return true by default
     * @throws StorageException if the check fails; the server stops
     */
    default boolean hasRoom() {
        return true;
    }

    /**
     * The free bytes of the volume that holds the log. A leader refuses a command above 4 MiB that exceeds them, because no reserve covers
     * such a write. The default snapshot settings keep the log short enough for the next snapshot to fit. Called by any thread while the storage is open; it must be quick, and must not throw.
     *
     * @return {@link Long#MAX_VALUE} if unknown, which is the default
     */
    default long usableBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Checks that a restart would still find this store. Writes and syncs to an open file succeed even after its directory
     * was deleted or replaced, so they do not reveal the loss. The node calls this about once a second, even when idle,
     * and also after a snapshot has failed. Other methods may be running at the same time. It must be cheap and must
     * not write. The default does nothing.
     *
     * @throws StorageException if the store was deleted or replaced, or an earlier failure made it unusable; the server
     *     stops
     */
    default void checkIntact() {}

    /**
     * Blocks until all earlier writes are durable.
     *
     * @throws StorageException on failure; the server stops
     */
    void sync();

    /**
     * Reads appended entries, synced or not, concurrently with writes. If the range is overwritten meanwhile, each run
     * holds either old or new entries, never both; the library checks their terms.
     *
     * @param from index of the first entry wanted, which must have been appended
     * @param to index of the last entry wanted; the log may end before it
     * @param maxBytes reading stops once the runs reach this size; at least one entry is returned, unless the log now
     *     ends before {@code from}
     * @return runs without a gap, the first beginning at {@code from}, none reaching past {@code to}
     * @throws StorageException if the entries are unreadable or corrupt, or a snapshot has replaced the entry at
     *     {@code from}
     */
    List<EntryRun> read(long from, long to, int maxBytes);

    // --- snapshots (dissertation chapter 5) ---

    /**
     * Begins a local snapshot. Called on the snapshot thread, concurrently with other methods. At most one sink from
     * this method or {@link #receiveSnapshot} is open at a time, and none is used after the storage closes.
     *
     * @param last the position of the last entry that it will cover, which is in the log
     * @param membershipIndex the log index of {@code membership}
     * @param membership the membership as of {@code last}
     * @throws StorageException on failure
     * @throws IllegalStateException if a sink is open
     */
    SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership);

    /**
     * Begins receiving a snapshot, or resumes an interrupted transfer of the same snapshot. Deletes any other partial
     * snapshot. Threading is as for {@link #beginSnapshot}.
     *
     * @throws StorageException on failure
     * @throws IllegalStateException if a sink is open
     */
    SnapshotSink receiveSnapshot(SnapshotInfo announced);

    /**
     * Opens a committed snapshot. Called by any thread, concurrently with other methods.
     *
     * @param last the position of the last entry it covers
     * @return empty if there is no such snapshot, or it was deleted
     * @throws StorageException if it cannot be opened
     */
    Optional<SnapshotSource> openSnapshot(LogPosition last);

    /**
     * Replaces the log's prefix with a {@linkplain #receiveSnapshot received}, committed snapshot. If the log contains
     * the snapshot's last position, later entries stay; otherwise the whole log is discarded (section 5.1). Does
     * nothing if the log begins after the snapshot. Called on the log thread; durable when the next {@link #sync}
     * returns, and no later than any entry appended afterwards.
     *
     * <p>{@link #open} must do the same with a snapshot that is ahead of the log or conflicts with it. If that
     * snapshot's term exceeds the stored term, it becomes the current term, with no vote. That is safe, because a vote
     * in that term would have stored the term too.
     *
     * @throws StorageFullException if the disk is full; the log is unchanged
     * @throws StorageException on failure; the server stops
     * @throws IllegalArgumentException if there is no such snapshot
     */
    void installSnapshot(SnapshotInfo snapshot);

    /**
     * Allows discarding entries through this index, which a snapshot covers. The store may keep some or all of them, as
     * long as the log has no gap. Called on the log thread. Does nothing if they were already discarded.
     *
     * @throws StorageException on failure; the server stops
     * @throws IllegalArgumentException if no committed snapshot covers the entries, or the log does not have them
     */
    void compact(long index);

    /**
     * Verifies the next portion of stored data to detect latent corruption, restarting after each full pass. Called
     * between reads on the load thread, which reads entries that are not cached. It runs concurrently with other
     * methods. Each result sets the delay before the next step.
     *
     * <p>On corruption, the node takes a snapshot and {@linkplain #compact compacts} the log past the corrupt data.
     *
     * @return {@link Scrub#NEVER} by default
     * @throws StorageException if nothing can be read; the server stops
     */
    default Scrub scrub() {
        return Scrub.NEVER;
    }

    /** Releases the store. Idempotent. Unsynced writes may be lost. */
    @Override
    void close();
}
