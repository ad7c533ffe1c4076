package io.balsa.raft.core;

import io.balsa.raft.message.InstallSnapshot;
import io.balsa.raft.message.InstallSnapshotReply;
import io.balsa.raft.message.SnapshotBytes;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Collection;

/** Sends the leader's snapshot to followers that need compacted entries (section 5.2.1). */
final class SnapshotFeeder {

    /** The number of election timeouts without progress after which a follower stops holding back compaction. */
    private static final int MAX_STALL_TIMEOUTS = 20;

    private final RaftCore core;
    private final RaftLog log;

    SnapshotFeeder(RaftCore core) {
        this.core = core;
        this.log = core.log();
    }

    /** Sends or loads the next chunk, if it is due. */
    void feed(Progress follower) {
        SnapshotTransfer transfer = follower.transfer();
        if (transfer == null || !transfer.isDue(core.nowNanos())) {
            return;
        }
        int length = transfer.nextLength(core.settings().options().chunkBytes());
        if (length == 0) {
            send(follower, transfer, SnapshotBytes.NONE);
        } else {
            transfer.awaitChunk();
            core.outbox().load(new Load.Chunk(follower.id(), transfer.snapshot(), transfer.offset(), length));
        }
    }

    void onChunkLoaded(Progress follower, Input.ChunkLoaded input) {
        SnapshotTransfer transfer = follower.transfer();
        Load.Chunk load = input.load();
        if (transfer == null || !transfer.awaitsChunk() || !transfer.snapshot().equals(load.snapshot())) {
            return;
        }
        if (transfer.offset() != load.offset()) {
            // A reply moved the offset during the load, because the reply was late or the follower lost its partial
            // copy.
            transfer.discardChunk();
            return;
        }
        if (input.data().isPresent()) {
            send(follower, transfer, input.data().get());
            return;
        }
        // The snapshot was replaced by a newer one, or is unreadable for now.
        SnapshotInfo newest = log.snapshot().orElseThrow();
        if (newest.equals(transfer.snapshot())) {
            transfer.chunkFailed(core.nowNanos() + core.settings().electionTimeoutNanos());
        } else {
            follower.becomeSnapshot(newest, core.nowNanos());
        }
    }

    private void send(Progress follower, SnapshotTransfer transfer, SnapshotBytes data) {
        core.send(new InstallSnapshot(
                core.currentTerm(), core.self(), follower.id(), transfer.snapshot(), transfer.offset(), data));
        long rate = core.settings().options().snapshotBytesPerSecond();
        long throttleNanos = rate == 0 ? 0 : (long) (data.size() * 1e9 / rate);
        transfer.sent(core.nowNanos(), throttleNanos, core.settings().electionTimeoutNanos());
    }

    void onReply(Progress follower, InstallSnapshotReply reply) {
        SnapshotTransfer transfer = follower.transfer();
        if (transfer != null && transfer.snapshot().last().equals(reply.snapshot())) {
            transfer.onReceived(reply.received(), core.nowNanos());
        }
    }

    /** The earlier of {@code deadlineNanos} and the time at which the next chunk is due. */
    long earlierDeadline(Collection<Progress> followers, long deadlineNanos) {
        long earliest = deadlineNanos;
        for (Progress follower : followers) {
            SnapshotTransfer transfer = follower.transfer();
            if (transfer != null && !transfer.awaitsChunk() && transfer.dueNanos() - earliest < 0) {
                earliest = transfer.dueNanos();
            }
        }
        return earliest;
    }

    /**
     * Lowers a compaction index to keep the entries that followers need. A follower that is receiving a snapshot, or
     * catching up after one, needs the entries after that snapshot. Without them it would need another snapshot
     * straight away. A follower that has been silent for an election timeout does not hold back an urgent compaction.
     */
    long compactableTo(Collection<Progress> followers, long index) {
        long to = index;
        long timeout = core.settings().electionTimeoutNanos();
        long maxStallNanos = MAX_STALL_TIMEOUTS * timeout;
        for (Progress follower : followers) {
            SnapshotTransfer transfer = follower.transfer();
            boolean silent = core.nowNanos() - follower.lastHeardNanos() >= timeout;
            long urgentIndex = silent ? core.snapshots().urgentIndex() : 0;
            if (transfer != null && core.nowNanos() - transfer.lastProgressNanos() < maxStallNanos) {
                to = Math.min(to, Math.max(urgentIndex, transfer.snapshot().index()));
            } else if (follower.isCatchingUpAfterSnapshot(core.log().lastIndex(), core.nowNanos(), maxStallNanos)) {
                to = Math.min(to, Math.max(urgentIndex, follower.matchIndex()));
            }
        }
        return to;
    }
}
