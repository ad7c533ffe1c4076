package io.balsa.raft.internal.core;

/**
 * Measures how long a leader has had entries that it cannot commit, although heartbeats get through (ADR 160). A large message on a thin
 * link looks the same until it arrives, so the time that such a link needs for the message does not count. A follower that
 * reports a full or stalled disk is not waiting for its link, so the messages to that follower earn no extra time.
 */
final class CommitStall {

    /** The time for one byte at 128 kbit/s. */
    private static final long THIN_LINK_BYTE_NANOS = 62_500;

    private final RaftCore core;
    private final Replicator replicator;
    private final SuccessorRanking reports;
    private long previousProgress;
    private long waitedNanos;
    private long sendingNanos;

    CommitStall(RaftCore core, Replicator replicator, SuccessorRanking reports) {
        this.core = core;
        this.replicator = replicator;
        this.reports = reports;
    }

    /** Counts heartbeats instead of time, so that a pause of this process is no stall. */
    void onHeartbeat() {
        RaftLog log = core.log();
        // Only a change of this sum of indexes matters. It rises when the commit index does, or when a voter gets
        // closer to the first uncommitted entry.
        long progress = log.commitIndex();
        long largestBytes = 0;
        boolean hasUncommittedEntries = log.commitIndex() != log.lastIndex();
        boolean isSendingSnapshot = false; // a voter's match index does not move until it has the whole snapshot
        for (Progress follower : replicator.followers()) {
            if (log.membership().isVoter(follower.id()) && isResponsive(follower)) {
                if (canStore(follower)) {
                    isSendingSnapshot |= follower.mode() == Progress.Mode.SNAPSHOT;
                    largestBytes = Math.max(largestBytes, follower.largestMessageBytes());
                }
                progress += Math.min(follower.matchIndex(), log.commitIndex() + 1);
            }
        }
        boolean isStalled = hasUncommittedEntries && !isSendingSnapshot && progress == previousProgress;
        waitedNanos = isStalled ? waitedNanos + core.heartbeatIntervalNanos() : 0;
        sendingNanos = largestBytes * THIN_LINK_BYTE_NANOS;
        previousProgress = progress;
    }

    private boolean canStore(Progress follower) {
        Readiness reported = reports.reported(follower);
        return reported != Readiness.DISK_FULL && reported != Readiness.DISK_STALLED;
    }

    private boolean isResponsive(Progress follower) {
        return core.nowNanos() - follower.lastHeardNanos() < core.settings().electionTimeoutNanos();
    }

    long nanos() {
        return Math.max(0, waitedNanos - sendingNanos);
    }
}
