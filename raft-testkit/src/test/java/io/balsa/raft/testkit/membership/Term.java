package io.balsa.raft.testkit.membership;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What one leader has heard in true time, and which of its membership changes came from the policy. */
final class Term {

    /** After a pause of this length, the leader must measure silence anew. */
    private static final long LONG_PAUSE = 2 * Template.TIMEOUT;

    /** A request of the policy that the core is stepping. */
    private record Request(MembershipChange change, Membership before, long index) {}

    final Incarnation leader;
    final long number;

    private final Cluster cluster;
    private final long electedNanos;
    private final Map<NodeId, Long> heardNanos = new HashMap<>();
    private final Map<NodeId, Long> rounds = new HashMap<>();
    private final Map<Long, Long> operatorRequests = new TreeMap<>(); // the unanswered ones, with their start times
    private final Set<Long> overtaken = new TreeSet<>(); // those that were unanswered at a change of the policy
    final Fitness fitness = new Fitness();
    private Optional<Request> stepping = Optional.empty();
    private long listensSinceNanos;

    Term(Cluster cluster, Incarnation leader) {
        this.cluster = cluster;
        this.leader = leader;
        number = leader.core().currentTerm();
        electedNanos = cluster.world.nowNanos();
        listensSinceNanos = electedNanos;
        leader.decisions.subscribe();
    }

    /** A reply that a later one has overtaken is no sign of life. */
    void onReply(HeartbeatReply reply) {
        if (reply.round() > rounds.getOrDefault(reply.from(), -1L)) {
            rounds.put(reply.from(), reply.round());
            heardNanos.put(reply.from(), cluster.world.nowNanos());
        }
    }

    void onPaused(long nanos) {
        if (nanos >= LONG_PAUSE) {
            listensSinceNanos = cluster.world.nowNanos() + nanos;
        }
    }

    /** The pause was cut short, and may not have been long after all. */
    void onResumed() {
        listensSinceNanos = listensSinceNanos > cluster.world.nowNanos() ? electedNanos : listensSinceNanos;
    }

    /** How long this leader has listened without a reply from the member. */
    long silentNanos(NodeId member) {
        return cluster.world.nowNanos() - Math.max(listensSinceNanos, heardNanos.getOrDefault(member, 0L));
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
                throw new Violation("N5", "the policy of " + leader.machine + " adds a voter: " + request.change());
            } else {
                RaftCore core = leader.core();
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
                throw new Violation("N3", leader.machine + " does not tie " + request.change + " to its membership");
            }
            overtaken.addAll(operatorRequests.keySet());
            cluster.rules.onChange(this, request.before, leader.core().membership());
        }
    }

    /** A request that ended just before a change of the policy has its notice in the same Ready. */
    void onReady(Ready ready) {
        for (Notice notice : ready.notices()) {
            if (notice instanceof Notice.ChangeDone done) {
                onAnswered(done.request());
            } else if (notice instanceof Notice.ChangeRefused refused) {
                onAnswered(refused.request());
            } else if (notice instanceof Notice.ChangeUnknown unknown) {
                onAnswered(unknown.request());
            }
        }
        if (!overtaken.isEmpty()) {
            throw new Violation("N8", "the policy of " + leader.machine + " acts while an operator's change waits");
        }
    }

    private void onAnswered(long request) {
        overtaken.remove(request);
        Long since = operatorRequests.remove(request);
        if (since != null && cluster.world.nowNanos() - since > cluster.template.replaceAfterNanos()) {
            cluster.count(Seen.OPERATOR_CHANGE_WAITED);
        }
    }
}
