package io.balsa.raft.storage;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Durable storage for a <em>host</em>, a server that runs many Raft groups. One sync covers all groups.
 *
 * <p><b>Threads.</b> {@link #open} comes first and {@link #close} last. The host's log thread writes and syncs all
 * groups and calls {@link #collect}. Meanwhile a second thread opens and deletes groups, and any thread may
 * close a group. Several threads read entries and use snapshots, as {@link Storage} describes.
 *
 * <p><b>Errors.</b> After a failed write or sync of shared files, every later write, sync and {@link #checkIntact} must throw.
 *
 * <p>Other groups may be opened and deleted while one group calls {@link Storage#replaceInitialMembership}.
 */
public interface HostStorage extends AutoCloseable {

    /**
     * Takes exclusive ownership of the store, creating it if needed, and recovers it.
     *
     * @param host the opening host; its {@code storeId} is used only for a new store
     * @return the stored identity
     * @throws StorageException as {@link Storage#open} does
     */
    NodeIdentity open(NodeIdentity host);

    /** The ids of the stored groups, without deleted ones. */
    SortedSet<Integer> groups();

    /**
     * The membership that a stored group was first opened with, or its latest {@linkplain
     * Storage#replaceInitialMembership replacement}; empty if the group is not stored.
     */
    Optional<Membership> initialMembership(int group);

    /**
     * The storage of one group. Opening it creates the group if needed, and a group can be open only once at a time.
     * {@link Storage#sync} syncs all groups, and does no I/O if nothing was written since the previous sync. A deleted
     * group reopens with an empty log and the store id that is passed to {@link Storage#open}, but keeps its term and
     * vote.
     */
    Storage group(int group);

    /** Whether the group was deleted and has not been opened since. */
    boolean isDeleted(int group);

    /**
     * Deletes a stored group that is not open. First a tombstone with its term and vote becomes durable, then its log
     * and snapshots are deleted. {@link #unfinishedDeletions} lists the group until {@link #finishDeletion} is called.
     */
    void delete(int group);

    /** The deleted groups whose application data may still exist. */
    SortedSet<Integer> unfinishedDeletions();

    /**
     * Durably records that a deleted group's application data has been deleted too. The deletion stays unfinished if one of the
     * storage's own files cannot be deleted yet.
     */
    void finishDeletion(int group);

    /**
     * Does a bounded amount of garbage collection, on the log thread between writes.
     *
     * @return whether to call again at once; if false, the next call comes within a heartbeat interval
     */
    boolean collect();

    /**
     * The groups that the host should snapshot and compact: those whose old entries take the most space if the shared log is too large,
     * and perhaps those whose entries cost more to keep than a snapshot would.
     */
    List<Integer> groupsToCompact();

    /**
     * Reports that a command was refused because it exceeds the {@linkplain Storage#usableBytes free space}. For a while,
     * {@link #groupsToCompact} should then answer as on a full disk. Called by any thread; it must be quick, and must not throw. The
     * default does nothing.
     */
    default void onSpaceNeeded() {}

    /**
     * Verifies the next portion of stored data, concurrently with other methods.
     *
     * @return the nanoseconds until the next call; {@link Long#MAX_VALUE} for never
     */
    long scrub();

    /**
     * The groups whose {@link Storage#scrub} reports corruption. For any other group, that method returns
     * {@link Scrub#NEVER}.
     */
    SortedSet<Integer> corruptGroups();

    /** Like {@link Storage#checkIntact}, for all groups. An exception stops the host. */
    void checkIntact();

    /**
     * Makes the groups' {@linkplain Storage#writeCommitRecord commit records} durable with one write, as {@link #close} also does.
     * Called about once a second, concurrently with other methods. If the disk is full, the records wait for the next call. The
     * default does nothing.
     *
     * @throws StorageException on failure; the host stops
     */
    default void syncCommitRecords() {}

    /** Releases the store. Idempotent. Unsynced writes may be lost. */
    @Override
    void close();
}
