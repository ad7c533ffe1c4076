package io.balsa.raft.storage;

/**
 * What a server remembers about its committed entries. Raft does not need this record. It protects the last copy of those entries
 * after other servers' disks have returned to an earlier state. Immutable.
 *
 * @param committed a durable entry that is known to be committed. A store whose log ends before it has lost synced data, and reports
 *     that in {@link StoredState#promised} or refuses to open. The server ignores a position that its log does not contain
 * @param contradictedEnd the end of the log when a leader contradicted it; {@link LogPosition#ZERO} if no leader has
 */
public record CommitRecord(LogPosition committed, LogPosition contradictedEnd) {

    /** The record of a store that remembers nothing. */
    public static final CommitRecord NONE = new CommitRecord(LogPosition.ZERO, LogPosition.ZERO);

    /**
     * Whether a log that now ends at {@code last} is contradicted. A contradicted server appends nothing. A later entry therefore
     * shows that an operator has forced the membership, or that a release without this record has continued the log.
     */
    public boolean isContradicted(LogPosition last) {
        return contradictedEnd.index() > 0 && contradictedEnd.isAtLeastAsUpToDateAs(last);
    }
}
