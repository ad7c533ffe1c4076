package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A leader's reads that await a heartbeat round (section 6.4). The read index is the commit index at the start of the
 * round, and is valid once a quorum acknowledges that round or a later one. New reads all wait for the next round,
 * because a round that began before a read arrived cannot confirm that read.
 */
final class ReadQueue {

    /**
     * A queued read.
     *
     * @param reader this server or a follower
     * @param id the reader's id for the read
     */
    record Read(NodeId reader, long id, long round, long index) {}

    private static final int MAX_FROM_FOLLOWERS = 1 << 16;

    private final RaftCore core;
    private final List<Read> newReads = new ArrayList<>();
    private final Deque<Read> inRound = new ArrayDeque<>(0);

    ReadQueue(RaftCore core) {
        this.core = core;
    }

    /** Drops a follower's read if the queue is full; the follower retries. The runtime bounds local reads. */
    void add(NodeId reader, long id) {
        if (reader.equals(core.self()) || newReads.size() + inRound.size() < MAX_FROM_FOLLOWERS) {
            newReads.add(new Read(reader, id, 0, 0));
        }
    }

    /**
     * Assigns the new reads to this round, which is about to start.
     *
     * @return whether there were new reads; if not, the round is not needed
     */
    boolean startRound(long round) {
        if (newReads.isEmpty()) {
            return false;
        }
        for (Read read : newReads) {
            inRound.add(new Read(read.reader, read.id, round, core.commitIndex()));
        }
        newReads.clear();
        return true;
    }

    boolean awaitsConfirmation() {
        return !inRound.isEmpty();
    }

    /** Takes the reads whose round, or a later one, a quorum has acknowledged. */
    List<Read> takeConfirmed(long confirmedRound) {
        List<Read> confirmed = new ArrayList<>();
        while (!inRound.isEmpty() && inRound.peek().round <= confirmedRound) {
            confirmed.add(inRound.remove());
        }
        return confirmed;
    }

    /** Fails the local reads when the leader steps down. Followers fail their own when the leader changes. */
    void failAll() {
        newReads.addAll(inRound);
        for (Read read : newReads) {
            if (read.reader.equals(core.self())) {
                core.emit(new CoreEvent.ReadFailed(read.id, CoreEvent.Refusal.NOT_LEADER));
            }
        }
        newReads.clear();
        inRound.clear();
    }
}
