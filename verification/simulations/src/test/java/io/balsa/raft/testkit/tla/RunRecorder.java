package io.balsa.raft.testkit.tla;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.oracle.ServerEvents;
import io.balsa.raft.testkit.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Records a simulated run as the steps of {@code verification/spec/Trace.tla}. It judges nothing. */
final class RunRecorder implements ServerEvents {

    private final Plan plan;
    private final List<String> steps = new ArrayList<>();
    private final Set<List<Object>> recordedOnce = new HashSet<>();
    private final Map<NodeId, ProcessRecorder> processes = new HashMap<>();
    private final Map<NodeId, List<Long>> stores = new HashMap<>();
    private final Map<NodeId, Long> snapshots = new HashMap<>();
    private final Map<Long, TermReads> reads = new HashMap<>();
    private final Set<NodeId> corrupted = new HashSet<>();
    private long maxTerm;

    RunRecorder(Plan plan) {
        this.plan = plan;
    }

    /** The run as a TLA+ sequence. Its first line holds the constants in a comment, and each further line a step. */
    String finish() {
        return "<< \\* seed %s, servers %s, voters %s, terms %s\n%s,\n<<\"isSafe\", 1>> >>"
                .formatted(
                        plan.seed(),
                        plan.size(),
                        plan.initialMembership().voters().size(),
                        maxTerm + 1,
                        String.join(",\n", steps));
    }

    void add(String name, NodeId server, Object... arguments) {
        List<Object> step = new ArrayList<>(List.of(name, server));
        step.addAll(List.of(arguments));
        steps.add(Tla.of(step));
    }

    /** The specification never forgets a message, so sending it again adds nothing. */
    private void addOnce(String name, NodeId server, Object... arguments) {
        if (recordedOnce.add(List.of(name, server, List.of(arguments)))) {
            add(name, server, arguments);
        }
    }

    void onTerm(long term) {
        maxTerm = Math.max(maxTerm, term);
    }

    TermReads readsOf(long term) {
        return reads.computeIfAbsent(term, any -> new TermReads());
    }

    ProcessRecorder process(NodeId id) {
        return processes.get(id);
    }

    /** The specification numbers a server's stores from 1. An id that it never had gets a number that no store has. */
    int storeNumber(NodeId id, long storeId) {
        int index = stores.getOrDefault(id, List.of()).indexOf(storeId);
        return storeId == 0 ? 0 : index < 0 ? Integer.MAX_VALUE : index + 1;
    }

    Map<String, Object> describe(Membership membership) {
        return Map.of(
                "voters",
                withStores(membership.voters(), membership::storeOf),
                "old",
                withStores(membership.outgoingVoters(), membership::storeOf));
    }

    /** The initial voters with the stores that the core takes its first entry to name. Its log must have no membership entry. */
    Map<String, Object> describeInitialStores(RaftCore core) {
        if (!core.membership().contains(core.self())) { // a joining node's membership is only its list of contacts
            Map<NodeId, Long> named = core.initialStores();
            return Map.of("voters", withStores(named.keySet(), named::get), "old", Set.of());
        }
        return Map.of("voters", withStores(core.membership().voters(), core::storeOf), "old", Set.of());
    }

    private Set<List<Object>> withStores(Set<NodeId> voters, ToLongFunction<NodeId> storeOf) {
        return voters.stream()
                .map(id -> List.<Object>of(id, storeNumber(id, storeOf.applyAsLong(id))))
                .collect(Collectors.toSet());
    }

    @Override
    public void onStart(NodeId id, StoredState stored, List<EntryRun> entries) {
        CoreView view = CoreView.of(stored);
        List<Object> found = List.of(
                view.term(),
                view.vote(),
                view.last(),
                view.commit(),
                view.underRepair() ? stored.promised() : LogPosition.ZERO);
        List<Long> ownStores = stores.computeIfAbsent(id, any -> new ArrayList<>());
        stored.snapshot()
                .ifPresent(snapshot -> onSnapshotTaken(id, snapshot)); // the crash may have preceded its report
        if (!ownStores.contains(stored.identity().storeId())) {
            add(ownStores.isEmpty() ? "Crash" : "Wipe", id, found);
            ownStores.add(stored.identity().storeId());
        } else if (corrupted.contains(id)) {
            add("Corrupt", id, found, stored.promised());
        } else {
            add("Crash", id, found);
        }
        corrupted.remove(id);
        snapshots.put(id, view.commit());
        processes.put(id, new ProcessRecorder(this, id, view, plan.config().preVote()));
    }

    @Override
    public void onCorrupted(NodeId id) {
        corrupted.add(id);
    }

    @Override
    public void onStep(NodeId id, RaftCore core, Input input) {
        process(id).beforeStep(core, input);
    }

    @Override
    public void onReady(NodeId id, RaftCore core, Ready ready) {
        process(id).onReady(core, ready);
    }

    @Override
    public void onDurable(NodeId id, long number) {
        process(id).onDurable(number);
    }

    @Override
    public void onSent(Message message) {
        NodeId from = message.from();
        if (message instanceof AppendEntriesAccepted ack && ack.matchIndex() > 0) {
            addOnce("sendsAck", from, ack.term(), storeNumber(from, ack.storeId()), ack.matchIndex());
        } else if (message instanceof RequestVote request) {
            addOnce("sendsVoteRequest", from, request.term(), request.last());
        } else if (message instanceof RequestVoteReply vote && vote.granted()) {
            addOnce("sendsVote", from, vote.term(), storeNumber(from, vote.storeId()), vote.to());
        } else if (message instanceof PreVoteReply vote && vote.granted()) {
            addOnce("sendsPreVote", from, vote.requestTerm(), vote.to());
        } else if (message instanceof RepairRequest request) {
            process(from).onRepairRequested(request);
        }
    }

    @Override
    public void onSnapshotTaken(NodeId id, SnapshotInfo snapshot) {
        if (snapshot.index() > snapshots.getOrDefault(id, 0L)) {
            snapshots.put(id, snapshot.index());
            add("SaveSnapshot", id, snapshot.last());
        }
    }

    @Override
    public void onSnapshotReceived(NodeId id, SnapshotInfo snapshot) {
        onSnapshotTaken(id, snapshot);
    }

    @Override
    public boolean isUnderRepair(NodeId id) {
        return processes.containsKey(id) && process(id).isUnderRepair();
    }
}
