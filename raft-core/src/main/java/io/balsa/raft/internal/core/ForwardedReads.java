package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A follower's reads that await a read index from the leader: "followers can help offload the processing of read-only
 * queries" (section 6.4). An unanswered request is resent, and fails after two election timeouts.
 */
final class ForwardedReads {

    private static final class PendingRead {
        private final long read;
        private final long expiryNanos;
        private long resendNanos;

        PendingRead(long read, long expiryNanos, long resendNanos) {
            this.read = read;
            this.expiryNanos = expiryNanos;
            this.resendNanos = resendNanos;
        }
    }

    private final RaftCore core;
    private final Map<Long, PendingRead> waiting = new TreeMap<>();

    ForwardedReads(RaftCore core) {
        this.core = core;
    }

    void sendRequest(long read, NodeId leader) {
        // The id is random, so that a reply to a request from before a restart cannot match this one.
        long id = core.random().nextLong();
        long expiryNanos = core.nowNanos() + 2 * core.settings().electionTimeoutNanos();
        waiting.put(id, new PendingRead(read, expiryNanos, nextResendNanos()));
        core.send(new ReadRequest(core.currentTerm(), core.self(), leader, id));
    }

    void onReply(ReadReply reply) {
        PendingRead answered = waiting.remove(reply.id());
        if (answered == null) {
            return;
        }
        // With a full disk, this server cannot append the entries up to the read index. Redirect the read to the
        // leader.
        boolean cannotCatchUp = core.disk().isFull() && reply.index() > core.lastIndex();
        core.emit(
                cannotCatchUp
                        ? new CoreEvent.ReadFailed(answered.read, CoreEvent.Refusal.NOT_LEADER)
                        : new CoreEvent.ReadReady(answered.read, reply.index()));
    }

    void onTimePassed(@Nullable NodeId leader) {
        if (waiting.isEmpty()) {
            return;
        }
        long now = core.nowNanos();
        waiting.values().removeIf(read -> {
            boolean expired = now - read.expiryNanos >= 0;
            if (expired) {
                core.emit(new CoreEvent.ReadFailed(read.read, CoreEvent.Refusal.TIMED_OUT));
            }
            return expired;
        });
        waiting.forEach((id, read) -> {
            if (leader != null && now - read.resendNanos >= 0) {
                read.resendNanos = nextResendNanos();
                core.send(new ReadRequest(core.currentTerm(), core.self(), leader, id));
            }
        });
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void failAll() {
        waiting.values().forEach(read -> core.emit(new CoreEvent.ReadFailed(read.read, CoreEvent.Refusal.NOT_LEADER)));
        waiting.clear();
    }

    /** The earlier of {@code deadlineNanos} and the next retry or expiry of a read. */
    long earlierDeadline(long deadlineNanos) {
        if (waiting.isEmpty()) {
            return deadlineNanos;
        }
        long earliest = deadlineNanos;
        for (PendingRead read : waiting.values()) {
            earliest = read.expiryNanos - earliest < 0 ? read.expiryNanos : earliest;
            earliest = read.resendNanos - earliest < 0 ? read.resendNanos : earliest;
        }
        return earliest;
    }

    private long nextResendNanos() {
        return core.nowNanos() + 2 * core.settings().heartbeatIntervalNanos();
    }
}
