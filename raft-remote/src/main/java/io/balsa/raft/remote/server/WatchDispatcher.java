package io.balsa.raft.remote.server;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.PollingOnlyException;
import io.balsa.raft.remote.GroupQueries;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.Reply.Status;
import io.balsa.raft.remote.protocol.WatchBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Submits the items of watch requests to their groups, and ends the requests that later ones replace. Its replies have their own
 * budget, so watches take none from commands. Thread-safe, with no threads, clock or I/O.
 */
public final class WatchDispatcher implements AutoCloseable {

    private static final int MAX_EARLY_REPLACEMENTS = 1024;

    private record RequestId(String caller, long id) {}

    private final Groups groups;
    private final Optional<GroupQueries> queries;
    private final Dispatcher dispatcher;
    private final LongAdder refused = new LongAdder();

    // Guarded by this.
    private final Map<RequestId, RunningBatch> requests = new HashMap<>();
    /** Requests use different connections, so a replacement can overtake the request that it replaces. Oldest first. */
    private final Set<RequestId> replacedEarly = new LinkedHashSet<>();

    private boolean closed;

    public WatchDispatcher(Groups groups, Optional<GroupQueries> queries, Limits limits) {
        this.groups = groups;
        this.queries = queries;
        dispatcher = new Dispatcher(groups, queries, limits);
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    Groups groups() {
        return groups;
    }

    /** Starts a request, which the caller must close. An {@link HttpProblem} means that no item was submitted. */
    public RunningBatch start(WatchBatch watches, Caller caller) {
        for (long replaced : watches.replaces()) {
            replace(new RequestId(caller.name(), replaced)).ifPresent(RunningBatch::end);
        }
        Set<Integer> groupsSeen = new HashSet<>();
        RunningBatch started =
                dispatcher.start(watches.batch(), caller, Optional.empty(), (running, index, item, node, _) -> {
                    if (groupsSeen.add(item.group())) {
                        leaderOf(node).ifPresent(address -> running.advise(Reply.of(index, Status.LEADER, address)));
                    }
                    watch(running, index, item, node, watches.conditions().get(index));
                });
        RequestId id = new RequestId(caller.name(), watches.id());
        started.onClose(() -> forget(id, started));
        register(id, started).ifPresent(RunningBatch::end);
        return started;
    }

    private synchronized Optional<RunningBatch> replace(RequestId id) {
        RunningBatch running = requests.remove(id);
        if (running == null && replacedEarly.add(id) && replacedEarly.size() > MAX_EARLY_REPLACEMENTS) {
            replacedEarly.remove(replacedEarly.iterator().next());
        }
        return Optional.ofNullable(running);
    }

    /** Returns a request that must end: this one, or an earlier one with the same id. */
    private synchronized Optional<RunningBatch> register(RequestId id, RunningBatch running) {
        return Optional.ofNullable(closed || replacedEarly.remove(id) ? running : requests.put(id, running));
    }

    private synchronized void forget(RequestId id, RunningBatch running) {
        requests.remove(id, running);
    }

    /** The leader's endpoint, if that is another node. */
    private Optional<String> leaderOf(RaftNode node) {
        RaftStatus status = node.status();
        return status.leader()
                .filter(_ -> !status.isLeader())
                .map(leader -> groups.clientAddresses().known().get(leader.id()));
    }

    private void watch(RunningBatch running, int index, Item item, RaftNode node, WatchBatch.Condition condition) {
        NodeAccess access = NodeAccess.of(node);
        if (!access.holdsWatches()) {
            running.add(pollingOnly(index));
            return;
        }
        CompletableFuture<Optional<byte[]>> watch;
        try {
            watch = access.awaitDigestChange(
                    queries.map(each -> new GroupHandler(each, item.group())),
                    item.payload(),
                    condition.digest(),
                    Duration.ofMillis(condition.waitMillis()));
        } catch (UnsupportedOperationException e) {
            watch = CompletableFuture.failedFuture(e);
        }
        running.track(index, watch);
        var _ = watch.whenComplete((change, failure) -> running.add(HistoryCheck.refusal(node, item)
                .map(foreign -> dispatcher.failed(index, foreign))
                .orElseGet(() -> failure == null ? answered(running, index, change) : failed(index, failure))));
    }

    private static Reply pollingOnly(int index) {
        return Reply.of(index, Status.BUSY, "this node supports only polling");
    }

    private Reply failed(int index, Throwable failure) {
        if (failure instanceof PollingOnlyException) {
            return pollingOnly(index);
        }
        if (failure instanceof ProposalRefusedException refusal
                && refusal.reason() == ProposalRefusedException.Reason.OVERLOADED) {
            refused.increment();
            return Reply.of(index, Status.BUSY, WatchBatch.NODE_IS_FULL + refusal.getMessage());
        }
        return dispatcher.readFailed(index, failure);
    }

    /** How many watches the nodes have refused so far for lack of capacity. */
    public long refusedWatches() {
        return refused.sum();
    }

    private Reply answered(RunningBatch running, int index, Optional<byte[]> change) {
        return change.map(answer -> dispatcher.answered(running, index, answer))
                .orElseGet(() -> Reply.of(index, Status.UNCHANGED, ""));
    }

    /** Ends all requests, including later ones, so that their clients move to other endpoints. */
    @Override
    public void close() {
        List<RunningBatch> open;
        synchronized (this) {
            closed = true;
            open = new ArrayList<>(requests.values());
        }
        open.forEach(RunningBatch::end);
    }
}
