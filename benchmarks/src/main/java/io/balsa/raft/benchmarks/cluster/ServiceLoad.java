package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.service.OrderLoads.Request;
import io.balsa.raft.benchmarks.support.Labels;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The closed-loop loads of {@code service}: what is sent, and from which nodes. */
enum ServiceLoad {
    BYTES(Request.BYTES, Senders.LEADER),
    BYTES_SESSION(Request.BYTES_IN_SESSION, Senders.LEADER),
    BYTES_FORWARDED(Request.BYTES, Senders.FOLLOWER),
    BYTES_ALL(Request.BYTES_IN_SESSION, Senders.ALL),
    TYPED(Request.TYPED, Senders.LEADER),
    TYPED_ALL(Request.TYPED_IN_SESSION, Senders.ALL),
    READS(Request.READ, Senders.LEADER),
    READS_ALL(Request.READ, Senders.ALL);

    private enum Senders {
        LEADER,
        FOLLOWER,
        ALL
    }

    private final Request request;
    private final Senders senders;

    ServiceLoad(Request request, Senders senders) {
        this.request = request;
        this.senders = senders;
    }

    /** The senders share {@code concurrency}. */
    LoadOrder order(int concurrency, int rows) {
        int each = senders == Senders.ALL ? Math.max(1, concurrency / Subject.BALSA.processes()) : concurrency;
        return new LoadOrder(
                Setting.of("rows", rows).and("load", toString()).and("concurrency", concurrency),
                request == Request.READ ? Operation.READ : Operation.COMMIT,
                "start " + request.name() + " " + each + " " + rows,
                Set.of());
    }

    List<ChildProcess> sendersIn(ProcessGroup group) throws IOException, InterruptedException {
        return switch (senders) {
            case LEADER -> List.of(group.awaitLeader());
            case FOLLOWER -> List.of(group.awaitFollower());
            case ALL -> group.processes();
        };
    }

    @Override
    public String toString() {
        return Labels.of(this);
    }
}
