package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One term of a self-managed leader. It records when each follower last replied, in true time, and finds the changes that the policy made. */
final class LeaderTerm {

    /** After a pause of this many election timeouts, the leader must measure silence anew. */
    private static final int LONG_PAUSE_TIMEOUTS = 2;

    /** A request of the policy that the core is stepping. */
    private record Request(MembershipChange change, Membership before, long index) {}

    /** A follower's store, and the latest heartbeat round that had been sent when that store last replied. */
    private record Store(long id, long roundAtLastReply) {}

    final ManagedProcess leader;
    final long number;

    private final SelfManagement cluster;
    private final long electedNanos;
    private final Map<NodeId, Long> heardNanos = new HashMap<>();
    private final Map<NodeId, Long> rounds = new HashMap<>();
    private final Map<NodeId, Store> stores = new HashMap<>();
    private final Map<Long, Long> operatorRequests = new TreeMap<>(); // the unanswered ones, with their start times
    private final Set<Long> overtaken =
            new TreeSet<>(); // the operator's requests that were unanswered when the policy appended a change
    final Fitness fitness = new Fitness();
    private Optional<Request> stepping = Optional.empty();
    private long listensSinceNanos;
    private long sentRound;
    private final Map<NodeId, Long> silentBeforePauseNanos =
            new HashMap<>(); // empty unless the current cycle was paused

    LeaderTerm(SelfManagement cluster, ManagedProcess leader) {
        this.cluster = cluster;
        this.leader = leader;
        number = leader.core().currentTerm();
        electedNanos = leader.cycleStartNanos();
        listensSinceNanos = electedNanos;
        leader.decisions.subscribe();
    }

    /**
     * Records a heartbeat reply. A reply that arrives after the reply to a later heartbeat does not show that its sender is alive. Nor does
     * a reply from another store, unless the heartbeat was sent after the previous store's last reply had arrived.
     */
    void onReply(HeartbeatReply reply) {
        Store known = stores.get(reply.from());
        if (known != null && known.id != reply.storeId() && reply.round() <= known.roundAtLastReply) {
            return;
        }
        stores.put(reply.from(), new Store(reply.storeId(), sentRound));
        if (reply.round() > rounds.getOrDefault(reply.from(), -1L)) {
            rounds.put(reply.from(), reply.round());
            heardNanos.put(reply.from(), cluster.world.nowNanos());
        }
    }

    void onPaused(long nanos) {
        if (nanos >= LONG_PAUSE_TIMEOUTS * cluster.profile.timeoutNanos()) {
            listensSinceNanos = cluster.world.nowNanos() + nanos;
        }
    }

    /** The paused cycle will decide on the silences as they are now. */
    void onPausedInCycle(long nanos) {
        cluster.servers.forEach(server -> silentBeforePauseNanos.put(server.id, silentNanos(server.id)));
        onPaused(nanos);
    }

    void onCycle() {
        silentBeforePauseNanos.clear();
    }

    /** Called when the faults end, or the node is closed. A pause that is still in progress ends early, so it may have been too short to count. */
    void onResumed() {
        listensSinceNanos = listensSinceNanos > cluster.world.nowNanos() ? electedNanos : listensSinceNanos;
    }

    /** How long this leader has listened without a reply from the member. */
    long silentNanos(NodeId member) {
        long sinceNanos = Math.max(listensSinceNanos, heardNanos.getOrDefault(member, 0L));
        return silentBeforePauseNanos.getOrDefault(member, cluster.world.nowNanos() - sinceNanos);
    }

    boolean hasHeard(NodeId member) {
        return heardNanos.containsKey(member);
    }

    void onStep(Input input) {
        fitness.onStep(input, number, cluster.world.nowNanos());
        if (input instanceof Input.ChangeRequested request) {
            if (cluster.rules.isByOperator(request.change())) {
                operatorRequests.put(request.request(), cluster.world.nowNanos());
            } else if (request.change().steps().stream()
                    .anyMatch(step -> step instanceof MembershipChange.Add add && add.asVoter())) {
                throw new Violation("N5", "the policy of " + leader.server + " adds a voter: " + request.change());
            } else {
                RaftCore core = leader.core();
                // The core delays such a change for a quorum check, so afterStep would not see it.
                TargetMembership target = new TargetMembership(core.membership()).withRemainingSteps(request.change());
                if (target.voters().size() < core.membership().voters().size()) {
                    throw new Violation(
                            "N2", "the policy of " + leader.server + " asks for fewer voters: " + request.change());
                }
                stepping = Optional.of(new Request(request.change(), core.membership(), core.membershipIndex()));
            }
        }
    }

    void afterStep() {
        Optional<Request> stepped = stepping;
        stepping = Optional.empty();
        if (stepped.isPresent() && leader.core().membershipIndex() != stepped.get().index) {
            Request request = stepped.get();
            if (!request.change.expectedIndex().equals(OptionalLong.of(request.index))) {
                throw new Violation("N3", leader.server + " does not tie " + request.change + " to its membership");
            }
            overtaken.addAll(operatorRequests.keySet());
            cluster.rules.onChange(this, request.before, leader.core().membership());
        }
    }

    /** Notes the heartbeats, and checks N8. If an operator's request ended just before the policy's change, this Ready has the core event that says so. */
    void onReady(Ready ready) {
        for (Message message : ready.messages()) {
            if (message instanceof Heartbeat heartbeat) {
                sentRound = heartbeat.round();
            }
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            switch (coreEvent) {
                case CoreEvent.ChangeDone done -> onAnswered(done.request());
                case CoreEvent.ChangeRefused refused -> onAnswered(refused.request());
                case CoreEvent.ChangeUnknown unknown -> onAnswered(unknown.request());
                default -> {}
            }
        }
        if (!overtaken.isEmpty()) {
            throw new Violation("N8", "the policy of " + leader.server + " acts while an operator's change waits");
        }
    }

    private void onAnswered(long request) {
        overtaken.remove(request);
        Long since = operatorRequests.remove(request);
        if (since != null && cluster.world.nowNanos() - since > cluster.profile.replaceAfterNanos()) {
            cluster.count(PolicyCounter.OPERATOR_CHANGE_WAITED);
        }
    }
}
