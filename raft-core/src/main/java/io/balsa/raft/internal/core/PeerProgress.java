package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;

/**
 * A leader's view of one follower, for status reports.
 *
 * @param matchIndex the highest index known to be durable on the follower
 * @param silentNanos the time since its last message
 * @param receivesSnapshot whether a snapshot is being sent to it
 * @param isLeaving whether it has been removed from the membership
 * @param storeId the store that it last replied from; 0 if unknown
 * @param confirmedRound the latest heartbeat round that it replied to
 * @param leaseRound the latest round that it replied to with a lease promise
 * @param readiness what it last reported; {@link Readiness#UNABLE} if its process has ended since
 * @param largestMessageBytes the size of the entries in the largest message since it last had all that it was sent
 */
public record PeerProgress(
        NodeId id,
        long matchIndex,
        long silentNanos,
        boolean receivesSnapshot,
        boolean isLeaving,
        long storeId,
        long confirmedRound,
        long leaseRound,
        Readiness readiness,
        int largestMessageBytes) {}
