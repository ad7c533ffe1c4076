package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.TermStarts;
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

    /** Sends an inquiry and loads the next chunk, if they are due. */
    void feed(Progress follower) {
        SnapshotTransfer transfer = follower.transfer();
        if (transfer == null) {
            return;
        }
        if (transfer.isInquiryDue(core.nowNanos())) {
            send(follower, transfer.snapshot(), transfer.received(), SnapshotBytes.NONE, TermStarts.NONE);
            transfer.onInquirySent(core.nowNanos());
        }
        if (isSilent(follower)) {
            transfer.onInterrupted(core.nowNanos());
        }
        if (transfer.isChunkDue(core.nowNanos())) {
            transfer.awaitChunk();
            core.outbox()
                    .load(new Load.Chunk(
                            follower.id(), transfer.snapshot(), transfer.nextOffset(), transfer.nextLength()));
        }
    }

    private boolean isSilent(Progress follower) {
        return core.nowNanos() - follower.lastHeardNanos() >= core.settings().electionTimeoutNanos();
    }

    /** See {@link RaftCore#pendingChunks}. */
    int pendingChunks(Progress follower) {
        SnapshotTransfer transfer = follower.transfer();
        if (transfer == null) {
            return 0;
        }
        return isSilent(follower) ? 1 : Math.max(1, transfer.pendingChunks(core.nowNanos()));
    }

    void onChunkLoaded(Progress follower, Input.ChunkLoaded input) {
        SnapshotTransfer transfer = follower.transfer();
        Load.Chunk load = input.load();
        if (transfer == null || !transfer.awaitsChunk() || !transfer.snapshot().equals(load.snapshot())) {
            return;
        }
        if (transfer.nextOffset() != load.offset()) {
            // A reply moved the offset during the load: chunks were lost, or the follower skipped files that it has.
            transfer.discardChunk();
            return;
        }
        if (input.data().isPresent()) {
            send(follower, load.snapshot(), load.offset(), input.data().get(), input.terms());
            transfer.onChunkSent(input.data().get().size(), core.nowNanos());
            return;
        }
        // The snapshot was replaced by a newer one, or is unreadable for now.
        SnapshotInfo newest = log.snapshot().orElseThrow();
        if (newest.equals(transfer.snapshot())) {
            transfer.chunkFailed(core.nowNanos());
        } else {
            follower.becomeSnapshot(newest, core.nowNanos(), core.settings());
        }
    }

    private void send(Progress follower, SnapshotInfo snapshot, long offset, SnapshotBytes data, TermStarts terms) {
        core.send(new InstallSnapshot(core.currentTerm(), core.self(), follower.id(), snapshot, offset, data, terms));
    }

    void onReply(Progress follower, InstallSnapshotReply reply) {
        SnapshotTransfer transfer = follower.transfer();
        if (transfer != null && reply.windowBytes() > 0) {
            transfer.onWindowAnnounced(reply.windowBytes());
        } else if (transfer != null && transfer.snapshot().last().equals(reply.snapshot())) {
            SnapshotInfo newest = log.snapshot().orElseThrow();
            if (reply.received() == 0 && transfer.received() > 0 && !newest.equals(transfer.snapshot())) {
                // A follower that starts over again and again, for lack of space, must not hold back compaction for
                // ever.
                follower.becomeSnapshot(newest, core.nowNanos(), core.settings());
            } else {
                transfer.onReceived(reply.received(), core.nowNanos());
            }
        }
    }

    /** The earlier of {@code deadlineNanos} and the time at which the next chunk or inquiry is due. */
    long earlierDeadline(Collection<Progress> followers, long deadlineNanos) {
        long earliest = deadlineNanos;
        for (Progress follower : followers) {
            SnapshotTransfer transfer = follower.transfer();
            if (transfer != null) {
                earliest = transfer.earlierDeadline(earliest);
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
        long maxStallNanos = MAX_STALL_TIMEOUTS * core.settings().electionTimeoutNanos();
        for (Progress follower : followers) {
            SnapshotTransfer transfer = follower.transfer();
            long urgentIndex = isSilent(follower) ? core.snapshots().urgentIndex() : 0;
            if (transfer != null && core.nowNanos() - transfer.lastProgressNanos() < maxStallNanos) {
                to = Math.min(to, Math.max(urgentIndex, transfer.snapshot().index()));
            } else if (follower.isCatchingUpAfterSnapshot(core.log().lastIndex(), core.nowNanos(), maxStallNanos)) {
                to = Math.min(to, Math.max(urgentIndex, follower.matchIndex()));
            }
        }
        return to;
    }
}
