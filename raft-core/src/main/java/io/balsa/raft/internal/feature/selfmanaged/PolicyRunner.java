package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.Divergence;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.MemberEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.consensus.AdminRequest;
import io.balsa.raft.internal.runtime.consensus.AdminRequests;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out the membership policy while this node leads. Runs on the consensus thread. */
final class PolicyRunner {

    private final RaftCore core;
    private final GroupLog log;
    private final NodeParts parts;
    private final MembershipPolicy policy;
    private final Admission admission;
    private final Observer observer;
    private final AdminRequests admin;
    private final Supplier<List<Divergence>> divergences;
    private final Duration notableSilence;
    private List<String> pending = List.of();
    private long nextNanos;
    private boolean ownChange; // whether the admin request under way is the policy's

    PolicyRunner(
            RaftCore core,
            GroupLog log,
            NodeParts parts,
            Admission admission,
            AdminRequests admin,
            Supplier<List<Divergence>> divergences,
            long nowNanos) {
        this.log = log;
        this.parts = parts;
        this.admission = admission;
        this.admin = admin;
        this.divergences = divergences;
        this.core = core;
        policy = parts.options().selfManaged().orElseThrow().policy();
        observer = new Observer(core, parts.config().electionTimeout().toNanos());
        Duration threshold = parts.config().silenceThreshold();
        Duration early = policy.replaceAfter().dividedBy(2);
        notableSilence = threshold.compareTo(early) < 0 ? threshold : early;
        nextNanos = nowNanos;
    }

    /** The pending decisions, as of the last evaluation. */
    List<String> pending() {
        return pending;
    }

    /**
     * Evaluates the policy if that is due. No timer is needed, because a leader runs a full cycle for each heartbeat.
     * The core must have no Ready pending.
     */
    void poll(FeatureContext context) {
        long nowNanos = context.nowNanos();
        observer.trackDemotions();
        if (core.role() != RaftRole.LEADER) {
            pending = List.of();
            ownChange = false;
        } else if (nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + core.heartbeatIntervalNanos() / 2;
            evaluate(context);
        }
    }

    private void evaluate(FeatureContext context) {
        long nowNanos = context.nowNanos();
        Set<NodeId> diverged =
                divergences.get().stream().map(Divergence::server).collect(Collectors.toSet());
        Planner planner = new Planner(policy, core.membership(), observer.observe(diverged, nowNanos));
        Optional<Member> joiner = admission.next(nowNanos);
        ownChange &= !admin.isIdle();
        List<String> sentences = planner.pending(notableSilence);
        if (!log.latest().history().exists()) {
            sentences = List.of(
                    "the membership policy needs a history id; activate library level 2 or higher ('features activate')");
        } else if (!admin.isIdle() && !ownChange && !sentences.isEmpty()) {
            sentences.add("the membership policy waits for an operator's change or transfer to end");
        }
        pending = Stream.concat(sentences.stream(), outdatedMembers().stream()).toList();
        if (isSettled() && admin.isIdle() && !log.isPolicyPaused()) {
            carryOut(planner.decide(joiner), context);
        }
    }

    private Optional<String> outdatedMembers() {
        long remaining = parts.initialMembership().members().keySet().stream()
                .filter(core.membership()::contains)
                .count();
        return remaining > 1 || core.membership().voters().size() < policy.voters()
                ? Optional.empty()
                : Optional.of("only " + remaining
                        + " of the configured members still belong to the cluster, and new or wiped nodes"
                        + " look for it there; configure current members on every node");
    }

    private boolean isSettled() {
        return log.isEstablished()
                && !log.hasPending()
                && core.termAt(core.commitIndex()) == core.currentTerm()
                && core.membershipIndex() <= core.commitIndex()
                && !core.membership().isJoint();
    }

    /**
     * Submits the decisions as one change, which the core either appends at once or refuses. A refused change emits no
     * event, and a later evaluation plans it again.
     */
    private void carryOut(List<Decision> decisions, FeatureContext context) {
        if (decisions.isEmpty()) {
            return;
        }
        long index = core.membershipIndex();
        MembershipChange change = Decision.changeOf(decisions, index);
        context.step(admin.ask(AdminRequest.Change.once(_ -> change), core.membership()));
        if (core.membershipIndex() != index) {
            ownChange = true;
            decisions.forEach(this::announce);
        }
        context.dispatch();
    }

    private void announce(Decision decision) {
        String action = decision.action().label();
        parts.log()
                .info(
                        "term={} the membership policy decided to {} node {}: {}",
                        core.currentTerm(),
                        action,
                        decision.member().id().value(),
                        decision.reason());
        parts.events()
                .emit(new MemberEvent.Decided(parts.events().origin(), decision.member(), action, decision.reason()));
    }
}
