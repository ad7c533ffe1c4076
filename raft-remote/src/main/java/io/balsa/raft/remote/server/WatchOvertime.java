package io.balsa.raft.remote.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.access.PendingWatch;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Decides which watches of a request keep waiting after its deadline. Used by the request's thread.
 *
 * <p>A node rations its work for watches, so a turn can take longer than a request lasts. A watch that was withdrawn then would lose its
 * place at every attempt, and never be answered. It therefore stays while its group's apply thread answers a probe in each round.
 */
final class WatchOvertime {

    private final Groups groups;
    private final Batch batch;
    private final RunningBatch running;
    private Map<Integer, CompletableFuture<?>> probes = Map.of(); // by group

    WatchOvertime(Groups groups, Batch batch, RunningBatch running) {
        this.groups = groups;
        this.batch = batch;
        this.running = running;
    }

    /** Withdraws the watches that another node may serve sooner, and returns whether any remain for another round. */
    boolean extend() {
        Map<Integer, CompletableFuture<?>> earlier = probes;
        probes = new HashMap<>();
        boolean remains = false;
        for (RunningBatch.Read read : running.pendingReads()) {
            if (!(read.future() instanceof PendingWatch watch)) {
                continue; // a probe
            }
            int group = batch.items().get(read.item()).group();
            if (watch.isTaken() && (!earlier.containsKey(group) || hasSucceeded(earlier.get(group)))) {
                var _ = probes.computeIfAbsent(group, id -> probe(id, read.item()));
                remains = true;
            } else {
                running.add(Reply.of(read.item(), Reply.Status.UNAVAILABLE, "no result within the attempt timeout"));
                read.future().cancel(false);
            }
        }
        return remains;
    }

    private static boolean hasSucceeded(CompletableFuture<?> probe) {
        return probe.isDone() && !probe.isCompletedExceptionally();
    }

    /** The request tracks the probe under one of the group's items, and so withdraws it when it closes. */
    private CompletableFuture<?> probe(int group, int item) {
        RaftNode node;
        try {
            node = groups.node(group);
        } catch (HttpProblem absence) {
            return CompletableFuture.failedFuture(absence);
        }
        CompletableFuture<?> probe = node.read(ReadPolicy.LOCAL, () -> true);
        running.track(item, probe);
        return probe;
    }
}
