package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Ends a follower's log repair when the number of lost entries is unknown (ADR 30). Without this, the
 * repair would end only with an entry of a later term. Each instance is used with only one leader.
 *
 * <p>The follower asks for the leader's last position, the <em>bound</em>. A leader only appends, so the bound is at or
 * beyond every entry that this server acknowledged in this term before it restarted. Once the log reaches the bound,
 * nothing is missing.
 */
final class RepairBound {

    private record Request(long id, long nanos) {}

    private final RaftCore core;
    private final RaftLog log;
    private @Nullable Request request;
    private @Nullable LogPosition bound;

    RepairBound(RaftCore core) {
        this.core = core;
        this.log = core.log();
    }

    /** Asks the leader for its last position, at most once per election timeout. */
    void sendRequest(NodeId leader) {
        Request last = request;
        boolean due =
                last == null || core.nowNanos() - last.nanos >= core.settings().electionTimeoutNanos();
        if (due && bound == null && log.isLossUnbounded()) {
            long id = last == null ? core.random().nextLong() : last.id;
            request = new Request(id, core.nowNanos());
            core.send(new RepairRequest(core.currentTerm(), core.self(), leader, id));
        }
    }

    void onReply(RepairReply reply) {
        if (bound == null && request != null && request.id == reply.id()) {
            bound = new LogPosition(reply.lastIndex(), reply.term());
            finishIfReached();
        }
    }

    /**
     * The entries must be durable first, or a crash could leave an incomplete log that is no longer marked as under
     * repair.
     */
    void finishIfReached() {
        if (bound != null
                && log.isLossUnbounded()
                && log.last().isAtLeastAsUpToDateAs(bound)
                && log.durableIndex() >= bound.index()) {
            log.finishRepair();
        }
    }
}
