package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.DialingTransport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The phase after the faults in a self-managed run. The cluster must reach the policy's target and then stop changing (N10). A cluster
 * that has lost its quorum must wait, and must grow again after the documented recovery.
 */
final class SettlingPhase {

    private static final int MAX_SETTLING_TIMEOUTS = 100;

    /** The share of the runs that also have a {@link LivenessPhase}, besides those whose timers or watchers need one. */
    private static final double LIVENESS_SHARE = 0.1;

    private final ClusterRun run;
    private final SelfManagement cluster;
    private final ServerSupervisor supervisor;
    private final PolicyOperator operator;
    private final Draws draws;
    private final long timeoutNanos;

    SettlingPhase(ClusterRun run, SelfManagement cluster) {
        this.run = run;
        this.cluster = cluster;
        supervisor = run.nemesis().supervisor();
        operator = cluster.operator;
        draws = cluster.draws("settling");
        timeoutNanos = cluster.profile.timeoutNanos();
    }

    void run() {
        cluster.servers.forEach(server -> server.leaderTerm().ifPresent(LeaderTerm::onResumed));
        run.restoreSettings();
        restartAll();
        if (!settle()) {
            requireRefusal();
            recoverFromLatestLog();
            return;
        }
        cluster.count(PolicyCounter.SETTLED_WITHOUT_RECOVERY);
        if (run.plan().has(Trait.TIMED) || run.plan().has(Trait.WATCHES) || draws.chance(LIVENESS_SHARE)) {
            run.clients().forEach(SimulatedClient::start);
            new LivenessPhase(run).run();
            run.clients().forEach(SimulatedClient::stop);
            restartAll();
            requireSettling("the restart of all servers");
        }
        wipeInitialMembers();
    }

    /**
     * Starts every server that is not lost, and waits until the links are open and the disks work. Before that, the policy rightly
     * removes a member that stays silent for too long.
     */
    private void restartAll() {
        run.network().endFaults();
        if (run.servers().stream().anyMatch(SimulatedServer::hasFailed)) {
            run.advance(
                    timeoutNanos); // the process of a failed node ends a little later, and only then can it start again
        }
        supervisor.restartAll();
        run.advance(timeoutNanos + DialingTransport.MAX_REDIAL);
        while (run.servers().stream().anyMatch(SimulatedServer::isStalled)) {
            run.advance(timeoutNanos);
        }
    }

    private void requireSettling(String after) {
        if (!settle()) {
            throw new Violation("N10", "there is no quorum after " + after + describeNodes());
        }
    }

    /** Waits until the cluster has reached its target, and checks that it stays there. Returns false if the cluster has no quorum. */
    private boolean settle() {
        long deadline =
                cluster.world.nowNanos() + cluster.profile.extraListeningNanos() + MAX_SETTLING_TIMEOUTS * timeoutNanos;
        for (Optional<String> missing = missing(); missing.isPresent(); missing = missing()) {
            // Without CheckQuorum, a leader that has lost its quorum never steps down.
            boolean isStuck = !run.plan().config().checkQuorum() && cluster.world.nowNanos() > deadline;
            if ((cluster.leader().isEmpty() || isStuck) && !hasQuorum()) {
                return false;
            }
            if (cluster.world.nowNanos() > deadline) {
                throw new Violation("N10", missing.get() + describeNodes());
            }
            if (operator.mayBePaused()) {
                operator.resume();
            }
            run.advance(timeoutNanos);
        }
        requireNoChange();
        return true;
    }

    private boolean hasQuorum() {
        return cluster.servers.stream().noneMatch(ManagedServer::hasData)
                || cluster.canElect(cluster.servers(ManagedServer::isUp));
    }

    /** Describes one thing that the cluster still has to do; empty if it has reached its target. */
    private Optional<String> missing() {
        Optional<RaftCore> leader = cluster.leader().map(ManagedServer::core);
        if (leader.isEmpty() || operator.mayBePaused()) {
            return Optional.of("no leader runs the policy");
        }
        RaftCore core = leader.get();
        Membership membership = core.membership();
        if (membership.isJoint()
                || core.membershipIndex() > core.commitIndex()
                || core.termAt(core.commitIndex()) != core.currentTerm()) {
            return Optional.of("the membership is not committed");
        }
        if (!cluster.canElect(cluster.servers(ManagedServer::isUp))) {
            return Optional.of("the leader has no quorum");
        }
        return missingJoin(membership).or(() -> missingRole(membership));
    }

    private Optional<String> missingJoin(Membership membership) {
        boolean hasContact = cluster.servers.stream()
                .anyMatch(server -> server.isInitial() && server.isUp() && membership.contains(server.id));
        return cluster.servers(ManagedServer::isUp).stream()
                .filter(server -> hasContact && !membership.contains(server.id))
                .filter(server -> !cluster.rules.wasRemoved(server.process()))
                .map(server -> server + " has not joined")
                .findFirst();
    }

    private Optional<String> missingRole(Membership membership) {
        int spares = 0;
        int deadVoters = 0;
        for (NodeId id : membership.members().keySet()) {
            Optional<ManagedServer> running = Optional.of(cluster.server(id)).filter(ManagedServer::isUp);
            if (!PolicyRules.hasSeat(membership, id)) {
                if (running.isEmpty()) {
                    return Optional.of("the dead learner " + id + " is still a member");
                }
                spares += cluster.profile.isEligible(id) ? 1 : 0;
            } else if (running.isEmpty()) {
                deadVoters++;
            } else if (!membership.isVoter(id)
                    || membership.storeOf(id) == 0
                    || !running.get().hasStoreOf(membership)) {
                return Optional.of(id + " does not vote with its current store");
            }
        }
        int seats = PolicyRules.seats(membership);
        if (spares > 0 && deadVoters > 0) {
            return Optional.of("a dead voter is not replaced");
        }
        return seats < cluster.profile.voters() && spares > seats % 2
                ? Optional.of("the cluster does not grow")
                : Optional.empty();
    }

    private void requireNoChange() {
        long index = cluster.leader().orElseThrow().core().membershipIndex();
        List<ManagedServer> undecided = cluster.servers(
                server -> server.isUp() && !isMember(server) && cluster.rules.mayAskAgain(server.process()));
        run.advance(cluster.profile.removeAfterNanos() + 4 * timeoutNanos);
        if (undecided.stream().anyMatch(this::isMember)) { // its request was still on the way, so the target has moved
            requireSettling("a late join");
            return;
        }
        run.clients().forEach(SimulatedClient::stop);
        ManagedServer leader = cluster.leader().orElseThrow(() -> new Violation("N10", "no leader" + describeNodes()));
        CompletableFuture<Applied> write = run.write(leader.node());
        run.advance(2 * timeoutNanos);
        if (isOverloaded(write)) { // by a burst that a client began just before it was stopped
            write = run.write(leader.node());
            run.advance(2 * timeoutNanos);
        }
        if (leader.core().membershipIndex() != index) {
            throw new Violation("N10", "the membership changes after it has reached its target" + describeNodes());
        }
        if (!write.isDone() || write.isCompletedExceptionally()) {
            throw new Violation("L2", "the last write is " + write + describeNodes());
        }
        long lastWriteIndex = write.join().index();
        cluster.servers(ManagedServer::isUp).forEach(server -> checkAtEnd(server, leader, lastWriteIndex));
    }

    private boolean isMember(ManagedServer server) {
        return cluster.leader()
                .filter(leader -> leader.core().membership().contains(server.id))
                .isPresent();
    }

    private static boolean isOverloaded(CompletableFuture<Applied> write) {
        return write.handle((_, failure) -> failure != null
                        && failure.getCause() instanceof ProposalRefusedException refused
                        && refused.reason() == ProposalRefusedException.Reason.OVERLOADED)
                .getNow(false);
    }

    private void checkAtEnd(ManagedServer server, ManagedServer leader, long lastWriteIndex) {
        Membership membership = leader.core().membership();
        Optional<Member> member = membership.member(server.id);
        if (member.isEmpty()) {
            if (cluster.rules.wasRemoved(server.process())) {
                cluster.count(PolicyCounter.REMOVED_NODE_STAYED_OUT);
            }
            return;
        }
        if (server.node().status().appliedIndex() < lastWriteIndex) { // S5 and the ledger cover the earlier writes
            throw new Violation("R6", server + " lacks the acknowledged write at " + lastWriteIndex + describeNodes());
        }
        if (!member.get().address().equals(server.process().address)) {
            cluster.count(PolicyCounter.MEMBER_AT_ANOTHER_ADDRESS);
        }
        if (membership.isLearner(server.id) && !cluster.profile.isEligible(server.id)) {
            cluster.count(PolicyCounter.INELIGIBLE_LEARNER_PASSED_OVER);
        }
    }

    /** Without a quorum, the empty initial members must go on waiting, and must name the recovery. */
    private void requireRefusal() {
        run.advance(10 * timeoutNanos);
        run.coverage().count(PolicyCounter.BOOTSTRAP_REFUSED, requireEmptyMembersToWait());
    }

    /** Returns the number of empty initial members. */
    private int requireEmptyMembersToWait() {
        List<ManagedServer> empty = cluster.servers(server -> server.isUp()
                && server.isInitial()
                && server.core().lastIndex() == 0
                && server.core().leader().isEmpty()); // a stale heartbeat names a leader for a moment
        for (ManagedServer server : empty) {
            // Without CheckQuorum, a leader outlasts its quorum, and its reason for not adding a removed node is the
            // one to report.
            RaftHealth health = server.node().health();
            boolean refused =
                    cluster.leader().isPresent() && !isMember(server) && health.has(RaftHealth.Kind.NO_MEMBER);
            if (!health.has(RaftHealth.Kind.CANNOT_VOTE) && !refused) {
                throw new Violation("N1", server + " does not report why it waits" + describeNodes());
            }
        }
        return empty.size();
    }

    /** Recovers from the intact initial member with the latest log. Writes that this member lacks may be lost. */
    private void recoverFromLatestLog() {
        if (run.plan().has(Trait.TIMED)) {
            return; // timers need the oracle, which cannot follow a forced membership
        }
        cluster
                .servers(server -> server.isUp() && server.isInitial() && server.hasData() && cluster.isIntact(server))
                .stream()
                .max(Comparator.comparingLong(
                                (ManagedServer server) -> server.last().term())
                        .thenComparingLong(server -> server.last().index()))
                .ifPresent(survivor -> recover(survivor, run.oracle().committedOn(survivor.core())));
    }

    /**
     * Forces a membership on the survivor and starts all other servers empty, as docs/operating/recovery.md says.
     *
     * @param keptIndex the index up to which the commands must survive
     */
    void recover(ManagedServer survivor, long keptIndex) {
        run.forkAt(keptIndex);
        cluster.rules.onForcedMembership(survivor.simulated.forceMembership());
        operator.onForcedMembership();
        cluster.servers(server -> !server.equals(survivor))
                .forEach(server -> supervisor.wipe(server.simulated, /* joins= */ false));
        run.clients().forEach(SimulatedClient::start);
        restartAll();
        requireSettling("the recovery");
        cluster.count(PolicyCounter.RECOVERY);
    }

    /**
     * If the cluster has a later member with data, all initial members return empty, perhaps at new IP addresses. The later member must
     * reach them before they bootstrap (N1), although its links are waiting to dial again.
     */
    private void wipeInitialMembers() {
        Membership membership = cluster.leader().orElseThrow().core().membership();
        if (cluster.servers(server ->
                        server.isUp() && !server.isInitial() && server.hasData() && membership.contains(server.id))
                .isEmpty()) {
            return;
        }
        List<ManagedServer> initial = cluster.servers(ManagedServer::isInitial);
        for (ManagedServer server : initial) {
            supervisor.stopIndefinitely(server.simulated);
            supervisor.wipe(server.simulated, /* joins= */ false);
        }
        run.advance(draws.between(0, 20 * timeoutNanos));
        // All move before any starts, or the new processes would cache each other's old addresses.
        initial.forEach(server -> cluster.routes.move(server.id));
        for (ManagedServer server : initial) {
            supervisor.integrity().onReplaced(server.simulated);
            supervisor.restart(server.simulated);
        }
        run.advance(cluster.profile.addressing().reconnectTime.toNanos() + 6 * timeoutNanos);
        requireEmptyMembersToWait();
        cluster.count(PolicyCounter.ALL_INITIAL_MEMBERS_WIPED);
    }

    private String describeNodes() {
        return cluster.servers(ManagedServer::isUp).stream()
                .map(server -> "\n  " + server + ", " + server.core().role() + " in term "
                        + server.core().currentTerm() + " at " + server.last() + ": "
                        + PolicyRules.describe(server.core().membership()) + "; "
                        + server.node().health())
                .collect(Collectors.joining());
    }
}
