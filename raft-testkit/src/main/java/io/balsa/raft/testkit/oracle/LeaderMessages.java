package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;

/**
 * Tracks the leaders' messages that one process receives, to tell which of them count as contact with a leader. This
 * class restates the rule of ADR 114, so it cannot show that the rule suffices. The liveness phase checks that from
 * outside: it repeats a stopped leader's messages until the other servers have elected a leader.
 */
public final class LeaderMessages {

    private long term;
    private Furthest furthest = new Furthest();
    private long aliveNanos;

    /** How far the messages of one term have got. */
    private static final class Furthest {
        private long round;
        private long index;
        private long commit;
        private long snapshot;
        private long offset;

        boolean advance(Message message) {
            long before = round + index + commit;
            switch (message) {
                case Heartbeat heartbeat -> round = Math.max(round, heartbeat.round());
                case AppendEntries append -> {
                    index = Math.max(index, append.lastIndex());
                    commit = Math.max(commit, append.leaderCommit());
                }
                case InstallSnapshot chunk -> {
                    long end = chunk.offset() + chunk.data().size();
                    if (chunk.snapshot().index() > snapshot || (chunk.snapshot().index() == snapshot && end > offset)) {
                        snapshot = chunk.snapshot().index();
                        offset = end;
                        return true;
                    }
                }
                default -> {}
            }
            return round + index + commit != before;
        }
    }

    /**
     * Records a leader's message that is not from an earlier term than the receiver's. Returns whether it is outdated:
     * it brings nothing new, and the leader's last sign of life is an election timeout old.
     */
    public boolean arrivesOutdated(Message message, long nowNanos, long timeoutNanos) {
        if (message.term() > term) {
            term = message.term();
            furthest = new Furthest();
            aliveNanos = nowNanos;
        }
        if (furthest.advance(message)) {
            aliveNanos = nowNanos;
        }
        return nowNanos - aliveNanos >= timeoutNanos;
    }

    /** The leader's host was alive at this time. */
    void onHostContact(long nanos) {
        aliveNanos += Math.max(0, nanos - aliveNanos);
    }
}
