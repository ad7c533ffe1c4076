package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;

/**
 * Drops a leader's outdated messages, so that a network that delays or repeats them cannot keep the followers of a dead
 * leader from electing another (ADR 114). A message is new if it goes beyond all earlier ones of its term. Any other
 * message is outdated once the leader has shown no sign of life for an election timeout. The filter outlives the
 * follower role, because a pre-candidate would follow the sender again.
 */
final class LeaderMessageFilter {

    private long term;
    private long round;
    private long lastIndex;
    private long leaderCommit;
    private long snapshotIndex;
    private long snapshotBytes; // the end of the furthest chunk of that snapshot
    private long aliveNanos; // the leader's last sign of life

    LeaderMessageFilter(long startNanos) {
        aliveNanos = startNanos;
    }

    /** Records a message, and returns whether the server should handle it. A leader's must be of the current term. */
    boolean admit(Message message, long nowNanos, long electionTimeoutNanos) {
        boolean isNew;
        switch (message) {
            case AppendEntries append -> {
                isNew = recordTerm(append.term());
                isNew |= recordAppend(append);
            }
            case Heartbeat heartbeat -> {
                isNew = recordTerm(heartbeat.term());
                isNew |= recordRound(heartbeat.round());
            }
            case InstallSnapshot chunk -> {
                isNew = recordTerm(chunk.term());
                isNew |= recordChunk(
                        chunk.snapshot().index(), chunk.offset() + chunk.data().size());
            }
            default -> {
                return true;
            }
        }
        if (isNew) {
            aliveNanos = nowNanos;
        }
        return nowNanos - aliveNanos < electionTimeoutNanos;
    }

    /** Counts contact with the leader's host as a sign of life, because a quiescent leader sends no heartbeats. */
    void onHostContact(long nanos) {
        if (nanos - aliveNanos > 0) {
            aliveNanos = nanos;
        }
    }

    private boolean recordTerm(long messageTerm) {
        if (messageTerm == term) {
            return false;
        }
        term = messageTerm;
        round = 0;
        lastIndex = 0;
        leaderCommit = 0;
        snapshotIndex = 0;
        snapshotBytes = 0;
        return true;
    }

    private boolean recordRound(long messageRound) {
        boolean isNew = messageRound > round;
        round = Math.max(round, messageRound);
        return isNew;
    }

    private boolean recordAppend(AppendEntries append) {
        long appendedIndex = append.lastIndex();
        boolean isNew = appendedIndex > lastIndex || append.leaderCommit() > leaderCommit;
        lastIndex = Math.max(lastIndex, appendedIndex);
        leaderCommit = Math.max(leaderCommit, append.leaderCommit());
        return isNew;
    }

    private boolean recordChunk(long index, long endOffset) {
        boolean isNew = index > snapshotIndex || (index == snapshotIndex && endOffset > snapshotBytes);
        if (isNew) {
            snapshotIndex = index;
            snapshotBytes = endOffset;
        }
        return isNew;
    }
}
