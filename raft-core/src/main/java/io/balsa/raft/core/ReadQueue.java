package io.balsa.raft.core;

import io.balsa.raft.cluster.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A leader's reads that await a heartbeat round (section 6.4). The read index is the commit index at the start of the
 * round, and is valid once a quorum acknowledges that round or a later one. New reads share the next round: one that
 * began before a read arrived never confirms it.
 */
final class ReadQueue {

    /**
     * A queued read.
     *
     * @param reader this server or a follower
     * @param id the reader's id for the read
     */
    record Waiting(NodeId reader, long id, long round, long index) {}

    private static final int MAX_FROM_FOLLOWERS = 1 << 16;

    private final RaftCore core;
    private final List<Waiting> arrived = new ArrayList<>();
    private final Deque<Waiting> inRound = new ArrayDeque<>();

    ReadQueue(RaftCore core) {
        this.core = core;
    }

    /** Drops a follower's read if the queue is full; the follower retries. The runtime bounds local reads. */
    void add(NodeId reader, long id) {
        if (reader.equals(core.self()) || arrived.size() + inRound.size() < MAX_FROM_FOLLOWERS) {
            arrived.add(new Waiting(reader, id, 0, 0));
        }
    }

    /**
     * Assigns the new reads to this round, which is about to start.
     *
     * @return whether there are any, so that the round is needed
     */
    boolean startRound(long round) {
        if (arrived.isEmpty()) {
            return false;
        }
        for (Waiting read : arrived) {
            inRound.add(new Waiting(read.reader, read.id, round, core.commitIndex()));
        }
        arrived.clear();
        return true;
    }

    boolean isInRound() {
        return !inRound.isEmpty();
    }

    /** Takes the reads whose round, or a later one, a quorum has acknowledged. */
    List<Waiting> takeConfirmed(long confirmedRound) {
        List<Waiting> confirmed = new ArrayList<>();
        while (!inRound.isEmpty() && inRound.peek().round <= confirmedRound) {
            confirmed.add(inRound.remove());
        }
        return confirmed;
    }

    /** Fails the local reads when the leader steps down. Followers fail their own when the leader changes. */
    void failAll() {
        arrived.addAll(inRound);
        for (Waiting read : arrived) {
            if (read.reader.equals(core.self())) {
                core.emit(new Notice.ReadFailed(read.id, Notice.Refusal.NOT_LEADER));
            }
        }
        arrived.clear();
        inRound.clear();
    }
}
