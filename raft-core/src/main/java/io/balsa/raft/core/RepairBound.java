package io.balsa.raft.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.message.RepairReply;
import io.balsa.raft.message.RepairRequest;
import io.balsa.raft.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Ends a repair whose extent the storage does not know, without waiting for a later term (ADR 30). A follower keeps one for
 * the leader it follows.
 *
 * <p>A leader only appends. So its last entry at any moment after this server started is at or beyond everything that the
 * server acknowledged in this term, and a log that reaches that entry has lost nothing.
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

    /**
     * Asks the leader for its last position, at most once per election timeout: a leader that runs an older release
     * does not know the request, and logs each one that it drops.
     */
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

    /** The entries must be durable first, or a crash could leave a short log that no longer says it is under repair. */
    void finishIfReached() {
        if (bound != null
                && log.isLossUnbounded()
                && log.last().isAtLeastAsUpToDateAs(bound)
                && log.durableIndex() >= bound.index()) {
            log.finishRepair();
        }
    }
}
