package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;

/**
 * The follower has no entry at the request's previous position, or the request's term is stale.
 *
 * @param rejectedIndex the request's previous index, {@link #STALE_TERM} or {@link #NO_REQUEST}
 * @param hint the highest position at which the logs may still match: neither its index nor its term exceeds that of
 *     the request's previous position. It saves a round trip per entry (section 3.5). It is zero if only the term is
 *     rejected
 * @param lost whether the follower may have lost acknowledged entries. The leader must stop counting the
 *     entries after the hint, and resend them
 */
public record AppendEntriesRejected(
        long term, NodeId from, NodeId to, long rejectedIndex, LogPosition hint, boolean lost) implements AfterSync {

    /** A rejection by a server that has lost nothing. */
    public AppendEntriesRejected(long term, NodeId from, NodeId to, long rejectedIndex, LogPosition hint) {
        this(term, from, to, rejectedIndex, hint, false);
    }

    /** The rejected index of a reply that rejects only the request's term. */
    public static final long STALE_TERM = 0;

    /** The rejected index of a report of lost entries that replies to no AppendEntries. No request is rejected at index 0. */
    public static final long NO_REQUEST = 0;
}
