package io.balsa.raft.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.message.ReadReply;
import io.balsa.raft.message.ReadRequest;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A follower's reads that await a read index from the leader: "followers can help offload the processing of read-only
 * queries" (section 6.4). An unanswered request is resent, and fails after two election timeouts.
 */
final class ForwardedReads {

    private static final class Waiting {
        private final long read;
        private final long giveUpNanos;
        private long askAgainNanos;

        Waiting(long read, long giveUpNanos, long askAgainNanos) {
            this.read = read;
            this.giveUpNanos = giveUpNanos;
            this.askAgainNanos = askAgainNanos;
        }
    }

    private final RaftCore core;
    private final Map<Long, Waiting> waiting = new TreeMap<>();

    ForwardedReads(RaftCore core) {
        this.core = core;
    }

    void ask(long read, NodeId leader) {
        // The id is random, so that a reply to a request from before a restart cannot match this one.
        long id = core.random().nextLong();
        long giveUp = core.nowNanos() + 2 * core.settings().electionTimeoutNanos();
        waiting.put(id, new Waiting(read, giveUp, nextTry()));
        core.send(new ReadRequest(core.currentTerm(), core.self(), leader, id));
    }

    void onReply(ReadReply reply) {
        Waiting answered = waiting.remove(reply.id());
        if (answered == null) {
            return;
        }
        // A full disk accepts no commands, so the read would wait until there is space. The leader can serve it now.
        boolean unreachable = core.disk().isFull() && reply.index() > core.lastIndex();
        core.emit(
                unreachable
                        ? new Notice.ReadFailed(answered.read, Notice.Refusal.NOT_LEADER)
                        : new Notice.ReadReady(answered.read, reply.index()));
    }

    void onTimePassed(@Nullable NodeId leader) {
        long now = core.nowNanos();
        waiting.values().removeIf(read -> {
            boolean tooLate = now - read.giveUpNanos >= 0;
            if (tooLate) {
                core.emit(new Notice.ReadFailed(read.read, Notice.Refusal.TIMED_OUT));
            }
            return tooLate;
        });
        waiting.forEach((id, read) -> {
            if (leader != null && now - read.askAgainNanos >= 0) {
                read.askAgainNanos = nextTry();
                core.send(new ReadRequest(core.currentTerm(), core.self(), leader, id));
            }
        });
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void failAll() {
        waiting.values().forEach(read -> core.emit(new Notice.ReadFailed(read.read, Notice.Refusal.NOT_LEADER)));
        waiting.clear();
    }

    /** The earlier of {@code deadlineNanos} and the next retry or expiry of a read. */
    long earlierDeadline(long deadlineNanos) {
        long earliest = deadlineNanos;
        for (Waiting read : waiting.values()) {
            earliest = read.giveUpNanos - earliest < 0 ? read.giveUpNanos : earliest;
            earliest = read.askAgainNanos - earliest < 0 ? read.askAgainNanos : earliest;
        }
        return earliest;
    }

    private long nextTry() {
        return core.nowNanos() + 2 * core.settings().heartbeatIntervalNanos();
    }
}
