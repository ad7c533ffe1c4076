package io.balsa.raft.testkit.coverage;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.HashMap;
import java.util.Map;

/** Counts snapshot transfers and installations. */
final class SnapshotCounts {

    /** A leader and the follower to which it sends. */
    private record Link(NodeId from, NodeId to) {}

    /**
     * The last transfer on a link: its snapshot, the leader's term, the follower's incarnation, and whether it is
     * complete.
     */
    private record Transfer(LogPosition snapshot, long term, int incarnation, boolean isComplete) {}

    private final Coverage coverage;
    private final TermLog committedLog;
    private final long trailingEntries;
    private final Map<Link, Transfer> transfers = new HashMap<>(); // never iterated

    SnapshotCounts(Coverage coverage, TermLog committedLog, long trailingEntries) {
        this.coverage = coverage;
        this.committedLog = committedLog;
        this.trailingEntries = trailingEntries;
    }

    // --- in transit ---

    /** Called when a chunk is sent. An empty chunk only asks for the follower's progress. */
    void onSent(InstallSnapshot chunk, WatchedServer follower) {
        long size = chunk.snapshot().sizeBytes();
        if (chunk.data().size() == 0 && size > 0) {
            return;
        }
        boolean isComplete = chunk.offset() + chunk.data().size() == size;
        Transfer next = new Transfer(chunk.snapshot().last(), chunk.term(), follower.incarnations, isComplete);
        Transfer before = transfers.put(new Link(chunk.from(), chunk.to()), next);
        boolean isSameTransfer = before != null
                && before.snapshot.equals(next.snapshot)
                && before.term == next.term
                && before.incarnation == next.incarnation;
        if (!isSameTransfer && chunk.offset() > 0) {
            coverage.count(Counter.SNAPSHOTS_RESUMED);
        }
        if (isComplete && !(isSameTransfer && before.isComplete)) {
            coverage.count(Counter.SNAPSHOTS_SENT);
        }
    }

    /** Called before a chunk is handled. */
    void onArrived(WatchedServer server, RaftCore core, InstallSnapshot chunk) {
        if (chunk.term() < core.currentTerm() || chunk.snapshot().index() <= core.commitIndex()) {
            coverage.count(Counter.SNAPSHOTS_STALE);
        }
        if (chunk.term() == core.currentTerm()
                && chunk.term() == server.acknowledgedTerm
                && chunk.snapshot().index() < server.acknowledgedIndex) {
            coverage.count(Counter.SNAPSHOTS_BEHIND_TAIL);
            coverage.count(Counter.SNAPSHOTS_INSIDE_TAIL, chunk.snapshot().index() > core.commitIndex() ? 1 : 0);
        }
    }

    // --- at a server ---

    void onStep(WatchedServer server, RaftCore core, Input input) {
        if (input instanceof Input.SnapshotTaken) {
            coverage.count(Counter.SNAPSHOTS_TAKEN);
            server.snapshotStage = server.snapshotStage.afterNotification();
        } else if (input instanceof Input.SnapshotReceived received) {
            onReceived(core, received.snapshot());
            server.snapshotStage = server.snapshotStage.afterNotification();
        }
    }

    /** Classifies the log that the received snapshot will replace. */
    private void onReceived(RaftCore core, SnapshotInfo snapshot) {
        if (snapshot.index() <= core.commitIndex()) {
            return;
        }
        long lastCommonIndex = Math.min(core.lastIndex(), snapshot.index());
        boolean longer = core.lastIndex() > snapshot.index();
        boolean conflicting = lastCommonIndex > core.commitIndex()
                && core.termAt(lastCommonIndex) != committedLog.termAt(lastCommonIndex);
        long membershipIndex = core.membershipIndex();
        boolean uncommittedMembership = membershipIndex > core.commitIndex()
                && core.termAt(membershipIndex) != committedLog.termAt(membershipIndex);
        coverage.count(Counter.SNAPSHOTS_ON_LONGER_LOG, longer ? 1 : 0);
        coverage.count(Counter.SNAPSHOTS_ON_CONFLICTING_LOG, conflicting ? 1 : 0);
        coverage.count(Counter.SNAPSHOTS_ON_MEMBERSHIP, uncommittedMembership ? 1 : 0);
    }

    /** Called for a Ready, before its entries are recorded. */
    void onReady(WatchedServer server, Ready ready) {
        if (ready.snapshots().install().isPresent()) {
            coverage.count(Counter.SNAPSHOTS_INSTALLED);
            server.install(ready.snapshots().install().get());
        }
        boolean compacts =
                ready.snapshots().install().isPresent() || ready.snapshots().compactTo() > 0;
        server.snapshotStage = server.snapshotStage.afterReady(compacts);
    }

    /** A snapshot has become durable; any compaction of the log is still to come. */
    void onPublished(WatchedServer server, SnapshotInfo snapshot) {
        boolean willCompact = snapshot.index() - trailingEntries > server.log.base();
        server.snapshotStage = willCompact ? SnapshotStage.PUBLISHED : SnapshotStage.NONE;
    }

    void onLogPrefixDropped(WatchedServer server) {
        server.snapshotStage = SnapshotStage.NONE;
    }

    void onCrash(WatchedServer server) {
        if (server.snapshotStage != SnapshotStage.NONE) {
            coverage.count(Counter.CRASHES_BEFORE_LOG_TRUNCATION);
            server.snapshotStage = SnapshotStage.NONE;
        }
    }
}
