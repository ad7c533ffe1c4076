package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The phase after the faults, which checks liveness.
 *
 * <p>First only the <i>survivors</i> run, while all other servers are down or partitioned. The survivors are a random
 * set of servers that contains a quorum; traces and violations call this set "the core". The survivors must elect a
 * leader (L1), serve clients (L2) and converge (L3). In some runs the leader must then stay in place although the
 * partitioned servers keep campaigning (L4). Next all servers return, converge, and complete every pending request.
 * Finally, a server that receives no messages must not depose the leader, and the cluster must survive the loss of a
 * minority ({@link MinorityChecks}).
 */
final class LivenessPhase {

    static final int BOUND_IN_TIMEOUTS = 20; // in multiples of the maximum election timeout
    private static final long LONGEST_STALL_NANOS = 10_000_000_000L;
    private static final int STABLE_TIMEOUTS = 50;
    private static final int REQUESTS_TO_SERVE = 10;

    private final ClusterRun run;
    private final long boundNanos;
    private final Draws draws;
    private final ServerSupervisor supervisor;
    private final DataIntegrity integrity;
    private final List<SimulatedServer> survivors = new ArrayList<>();

    LivenessPhase(ClusterRun run) {
        this.run = run;
        supervisor = run.nemesis().supervisor();
        integrity = supervisor.integrity();
        boundNanos = BOUND_IN_TIMEOUTS * run.plan().electionTimeoutMaxNanos();
        // A stream's name is only a salt. Renaming it would change every recorded seed.
        draws = Draws.stream(run.plan().seed(), "peace");
    }

    void run() {
        run.coverage().count(Counter.LIVENESS_RUN);
        run.clients().forEach(SimulatedClient::beginLivenessPhase);
        run.restoreSettings();
        if (!chooseSurvivors() && !(replaceCorruptDisksOfNewCluster() && chooseSurvivors())) {
            run.coverage().count(Counter.LIVENESS_INCONCLUSIVE);
            return;
        }
        isolateSurvivors();
        run.clients().forEach(client -> client.directTo(survivors));
        boolean elected = run.advanceUntil(() -> leader().isPresent(), boundNanos);
        if (!elected && !run.oracle().canElect(idsOf(survivors))) {
            // Entries of the last leader were still on their way when the survivors were chosen.
            run.coverage().count(Counter.LIVENESS_INCONCLUSIVE);
            return;
        }
        require("L1", elected, "no leader is elected");
        requireService();
        requireConvergence(() -> membersOf(survivors), "the core");
        if (run.plan().timing().checksStability()
                && run.plan().config().preVote()
                && run.plan().config().checkQuorum()) {
            awaitDisks(survivors);
            requireLeader();
            sendFalseDeathReports(leader().orElseThrow(() -> new Violation("L4", "the core has no leader")));
            requireStableLeaderAfterDelayedReplies();
        }
        run.watchers().ifPresent(Watchers::prolongPartition);
        heal();
        MinorityChecks minority = new MinorityChecks(run, boundNanos);
        minority.checkOnCleanHealth();
        requireConvergence(() -> membersOf(supervisor.startable()), "the cluster");
        run.upgrade().ifPresent(rollout -> {
            rollout.finish(boundNanos);
            requireConvergence(() -> membersOf(supervisor.startable()), "the upgraded cluster");
        });
        run.watchers().ifPresent(watchers -> watchers.finish(fullReplicas(), boundNanos));
        requireAllCompleted();
        run.checkRecovered();
        if (run.plan().has(Trait.OVERLOAD)) {
            requireServiceUnderLoad();
        }
        if (draws.chance(0.2)) {
            requireStableDespiteDisruption();
            run.network().endFaults();
            run.clients().forEach(SimulatedClient::start);
        }
        minority.checkAfterRecovery();
    }

    /**
     * Chooses the survivors from the intact servers. They must include a server that can be elected, and form a quorum
     * of every membership that may still take effect. Sometimes more servers are added.
     *
     * <p>Returns false if there is no such set. For example, a learner may hold an uncommitted entry from a server that
     * has since lost data. The cluster is then stuck if it needs the learner's vote in a membership that the learner
     * has not received.
     */
    private boolean chooseSurvivors() {
        List<SimulatedServer> others = new ArrayList<>();
        for (SimulatedServer server : supervisor.startable()) {
            if (run.tracker().mayBelong(server.id()) && !integrity.hasUnrepairedLoss(server)) {
                others.add(server);
            }
        }
        while (!integrity.isQuorumOfAll(survivors::contains) && !others.isEmpty()) {
            survivors.add(others.remove(draws.nextInt(others.size())));
        }
        boolean suffices = integrity.isQuorumOfAll(survivors::contains);
        for (SimulatedServer server : List.copyOf(survivors)) {
            if (suffices && integrity.isQuorumOfAll(other -> survivors.contains(other) && !other.equals(server))) {
                survivors.remove(server);
                others.add(server);
            }
        }
        boolean canElect = run.oracle().canElect(idsOf(survivors));
        while (!canElect && !others.isEmpty()) {
            survivors.add(others.remove(draws.nextInt(others.size())));
            canElect = run.oracle().canElect(idsOf(survivors));
        }
        for (int more = draws.nextBoolean() ? draws.nextInt(others.size() + 1) : 0; more > 0; more--) {
            survivors.add(others.remove(draws.nextInt(others.size())));
        }
        return suffices && canElect;
    }

    private List<SimulatedServer> fullReplicas() {
        return SimulatedServer.fullReplicas(membersOf(supervisor.startable()));
    }

    /** Filters these servers down to the members of the committed membership. */
    private List<SimulatedServer> membersOf(List<SimulatedServer> among) {
        Membership membership = run.tracker().committed();
        return among.stream().filter(server -> membership.contains(server.id())).toList();
    }

    /**
     * Stops or partitions the servers other than the survivors. Partitioned servers may keep sending only with
     * CheckQuorum, because otherwise a leader among them would never step down.
     */
    private void isolateSurvivors() {
        boolean canSend = mayKeepSending();
        Cut cut = new Cut(canSend ? Fault.DEAFNESS : Fault.SPLIT, survivors.getFirst()::leads);
        for (SimulatedServer server : run.servers()) {
            boolean isSurvivor = survivors.contains(server);
            if (!isSurvivor && server.isUp() && draws.nextBoolean()) {
                supervisor.stopIndefinitely(server);
            } else if (isSurvivor) {
                supervisor.restart(server);
            }
            for (SimulatedServer other : run.servers()) {
                if (survivors.contains(other) && !isSurvivor) {
                    cut.add(SimulatedNetwork.link(other.number(), server.number()));
                    if (!canSend) {
                        cut.add(SimulatedNetwork.link(server.number(), other.number()));
                    }
                }
            }
        }
        run.network().cut(cut);
        run.world()
                .log(
                        "recovery",
                        () -> "the core is " + survivors + "; the possible memberships are "
                                + run.tracker().possible().stream()
                                        .map(TraceWriter::describe)
                                        .toList());
    }

    /**
     * Whether a server that cannot receive may keep sending. Without PreVote, such a server could block elections
     * forever if it has the highest priority: each other server would grant it the vote and reset its own election
     * timer.
     */
    private boolean mayKeepSending() {
        Set<ActionKind> kinds = run.plan().operatorProfile().actionKinds();
        boolean prioritiesMayDiffer = kinds.contains(ActionKind.PRIORITIZE)
                || kinds.contains(ActionKind.SEVERAL)
                || kinds.contains(ActionKind.ILLEGAL);
        return run.plan().config().checkQuorum() && (run.plan().config().preVote() || !prioritiesMayDiffer);
    }

    /** The first election needs every voter, and no leader can repair one, so an operator replaces a corrupt disk. Returns whether there was one. */
    private boolean replaceCorruptDisksOfNewCluster() {
        List<SimulatedServer> corrupt = run.servers().stream()
                .filter(server -> run.oracle().committed() == 0 && integrity.hasUnrepairedLoss(server))
                .toList();
        for (SimulatedServer server : corrupt) {
            supervisor.wipe(server, /* joins= */ false);
            supervisor.restart(server);
        }
        survivors.clear();
        return !corrupt.isEmpty();
    }

    private void requireLeader() {
        require("L1", run.advanceUntil(() -> leader().isPresent(), boundNanos), "no leader is elected");
    }

    /** Waits for stalled disks, because a leader correctly steps down if its disk stalls for too long. */
    private void awaitDisks(Collection<SimulatedServer> servers) {
        run.advanceUntil(() -> servers.stream().noneMatch(SimulatedServer::isStalled), LONGEST_STALL_NANOS);
    }

    private Optional<SimulatedServer> leader() {
        return run.nemesis().leader().filter(leader -> survivors.contains(leader) && !leader.isWitness());
    }

    /** Checks that the survivors serve writes and reads. */
    private void requireService() {
        OutcomeCounts outcomes = run.workload().ledger().outcomes();
        long writes = outcomes.servedCommands() + REQUESTS_TO_SERVE;
        long reads = outcomes.of(OutcomeCounts.Kind.READ) + REQUESTS_TO_SERVE;
        boolean served = run.advanceUntil(
                () -> outcomes.servedCommands() >= writes && outcomes.of(OutcomeCounts.Kind.READ) >= reads, boundNanos);
        require("L2", served, "the core has a leader but serves no requests");
    }

    /** Checks that these servers converge on the same applied index and state. */
    private void requireConvergence(Supplier<List<SimulatedServer>> all, String description) {
        run.clients().forEach(SimulatedClient::stop);
        boolean converged = run.advanceUntil(() -> haveAllApplied(all.get()), boundNanos);
        require("L3", converged, description + " does not converge, " + describeProgress(all.get()));
        require("L5", !run.tracker().committed().isJoint(), "the membership is still joint");
        Object state = null;
        for (SimulatedServer server : SimulatedServer.fullReplicas(all.get())) {
            Optional<StateMachine> machine = server.machine();
            Object ownState = machine.map(run.workload()::stateOf).orElseThrow();
            require(
                    "L3",
                    state == null || state.equals(ownState),
                    server + " holds " + ownState + ", but another server holds " + state);
            state = ownState;
        }
        SimulatedServer.fullReplicas(all.get()).stream()
                .flatMap(server -> server.node().stream())
                .filter(Deployments::reportsDifference)
                .forEach(node -> run.workload().onReportedDifference(node.health()));
        run.clients().forEach(SimulatedClient::start);
    }

    private String describeProgress(List<SimulatedServer> all) {
        return "with " + run.oracle().committed() + " committed: "
                + all.stream()
                        .map(server -> server + " "
                                + server.node()
                                        .map(node -> node.status())
                                        .map(status -> status.role() + " of term " + status.term() + ", applied "
                                                + status.appliedIndex() + " of " + status.lastIndex())
                                        .orElse("is down"))
                        .toList();
    }

    private boolean haveAllApplied(List<SimulatedServer> all) {
        long committed = run.oracle().committed();
        for (SimulatedServer server : all) {
            Optional<RaftStatus> status = server.node().map(node -> node.status());
            if (status.isEmpty()
                    || status.get().appliedIndex() != committed
                    || status.get().lastIndex() != committed
                    || status.get().membership().isJoint()) {
                return false;
            }
        }
        return !all.isEmpty() && all.stream().noneMatch(LivenessPhase::isRebuilding);
    }

    /** A node keeps its applied index while it replays the log into a cleared database. */
    private static boolean isRebuilding(SimulatedServer server) {
        RaftHealth health = server.node().orElseThrow().health();
        return !health.ready() && health.has(RaftHealth.Kind.STORE_CORRUPT);
    }

    /**
     * Repeatedly sends false reports that a process is gone. One server is misled about the leader, and all servers
     * about one follower. The leader must stay in place.
     */
    private void sendFalseDeathReports(SimulatedServer leader) {
        Draws reportDraws = Draws.stream(run.plan().seed(), "rumours");
        List<SimulatedServer> others = new ArrayList<>(run.servers());
        others.remove(leader);
        if (others.isEmpty() || reportDraws.nextBoolean()) {
            return;
        }
        SimulatedServer misled = others.get(reportDraws.nextInt(others.size()));
        SimulatedServer reportedGone = others.get(reportDraws.nextInt(others.size()));
        for (int i = 0; i < STABLE_TIMEOUTS; i++) {
            run.world().in(reportDraws.nextLong(STABLE_TIMEOUTS * run.plan().electionTimeoutMaxNanos()), () -> {
                run.network().reportGone(misled.number(), leader.id());
                if (!reportedGone.leads()) { // it may have succeeded a leader that rightly stepped down
                    run.servers().forEach(server -> run.network().reportGone(server.number(), reportedGone.id()));
                }
            });
        }
    }

    /**
     * Checks that the leader stays in place. A delayed reply with a higher term can arrive long after the faults end,
     * and legitimately deposes the leader (dissertation, section 3.3). The check then restarts with the next leader.
     */
    private void requireStableLeaderAfterDelayedReplies() {
        while (true) {
            SimulatedServer leader = leader().orElseThrow(() -> new Violation("L4", "the core has no leader"));
            long term = leader.term();
            // A leader that finds its database corrupt hands over, so its successor must be the stable one.
            boolean wasCorrupt = leader.database().corruption.isPresent();
            boolean wasDeposed = losesLeadership(leader);
            if (!wasDeposed || (!wasCorrupt && run.network().highestDelayedTerm() <= term)) {
                requireNotDeposed(leader, term, wasDeposed);
                return;
            }
            requireLeader();
        }
    }

    /** Checks that the leader stays in place while servers that cannot receive keep requesting votes. */
    private void requireStableLeader(SimulatedServer leader) {
        long term = leader.term();
        requireNotDeposed(leader, term, losesLeadership(leader));
    }

    private boolean losesLeadership(SimulatedServer leader) {
        long term = leader.term();
        long stableNanos = STABLE_TIMEOUTS * run.plan().electionTimeoutMaxNanos();
        return run.advanceUntil(() -> !leader.leads() || leader.term() != term, stableNanos);
    }

    private void requireNotDeposed(SimulatedServer leader, long term, boolean wasDeposed) {
        require(
                "L4",
                !wasDeposed || hasYieldedToAHigherPriority(leader),
                leader + " loses leadership of term " + term + " in the fault-free phase");
    }

    private boolean hasYieldedToAHigherPriority(SimulatedServer former) {
        if (!run.plan().config().transferToPreferred()) {
            return false;
        }
        // Once all servers have returned, the preferred one need not be a survivor.
        require("L1", run.advanceUntil(() -> run.nemesis().leader().isPresent(), boundNanos), "no leader is elected");
        SimulatedServer next = run.nemesis().leader().orElseThrow();
        Membership membership = next.node().orElseThrow().status().membership();
        return membership.priorityOf(next.id()) > membership.priorityOf(former.id());
    }

    /**
     * Checks that every request to a running node has completed, now that the servers have converged. Removed servers
     * are exempt, because they never learn the outcome.
     */
    private void requireAllCompleted() {
        run.clients().forEach(SimulatedClient::stop);
        List<SimulatedServer> all = membersOf(supervisor.startable());
        BooleanSupplier allCompleted =
                () -> run.clients().stream().noneMatch(client -> client.hasPendingRequestOn(membersOf(all)));
        boolean completed = run.advanceUntil(allCompleted, boundNanos);
        if (!completed) {
            run.workload().abandonPending(); // a session may be waiting for a server that will not return
            completed = run.advanceUntil(allCompleted, boundNanos);
        }
        require("A1", completed, "a client request never completes");
        boolean adminCompleted =
                run.advanceUntil(() -> !run.operator().hasPendingRequestOn(membersOf(all)), boundNanos);
        require("A1", adminCompleted, "an admin request never completes");
        run.clients().forEach(SimulatedClient::start);
    }

    /**
     * Checks that a server that cannot receive does not depose the leader. The clients are idle, so that server's log
     * stays up to date, and the log comparison alone would not deny it a vote.
     */
    private void requireStableDespiteDisruption() {
        run.clients().forEach(SimulatedClient::stop);
        require(
                "L3",
                run.advanceUntil(() -> haveAllApplied(membersOf(supervisor.startable())), boundNanos),
                "the servers do not converge even with idle clients");
        awaitDisks(supervisor.startable());
        Optional<SimulatedServer> leader = run.nemesis().leader();
        List<SimulatedServer> others = votersExcept(leader);
        boolean guardsAgainstDisruption =
                run.plan().config().preVote() || run.plan().config().checkQuorum();
        if (leader.isEmpty() || others.isEmpty() || !guardsAgainstDisruption) {
            return;
        }
        SimulatedServer disruptor = others.get(draws.nextInt(others.size()));
        if (!canProgressWithout(disruptor)) {
            return;
        }
        Cut cut = new Cut(Fault.DEAFNESS, disruptor::leads);
        for (SimulatedServer other : run.servers()) {
            cut.add(SimulatedNetwork.link(other.number(), disruptor.number()));
        }
        run.network().cut(cut);
        run.world().log("recovery", () -> disruptor + " no longer receives messages");
        requireStableLeader(leader.get());
    }

    /** A corrupt database is a fault that has not ended: its rebuild would replay the log at the slow pace. */
    private void requireServiceUnderLoad() {
        if (membersOf(supervisor.startable()).stream()
                .anyMatch(server -> server.database().corruption.isPresent())) {
            return;
        }
        awaitDisks(supervisor.startable());
        if (!run.plan().config().preVote() && !run.plan().config().checkQuorum()) {
            // With both off, a removed server can depose the leader whatever the load (section 4.2.3).
            run.servers().stream()
                    .filter(server -> server.isUp() && !run.tracker().mayBelong(server.id()))
                    .forEach(supervisor::stopIndefinitely);
        }
        requireConvergence(() -> membersOf(supervisor.startable()), "the cluster");
        run.clients().forEach(SimulatedClient::stop);
        new LoadedCluster(run).leader().ifPresent(run.overload()::checkService);
        requireConvergence(() -> membersOf(supervisor.startable()), "the cluster, after an overload,");
    }

    private boolean canProgressWithout(SimulatedServer server) {
        return integrity.isQuorum(
                run.tracker().committed(), other -> !other.equals(server) && !integrity.cannotStart(other));
    }

    private List<SimulatedServer> votersExcept(Optional<SimulatedServer> leader) {
        Membership membership = run.tracker().committed();
        List<SimulatedServer> others = new ArrayList<>(supervisor.startable());
        others.removeIf(server ->
                !membership.isVoter(server.id()) || leader.map(server::equals).orElse(false));
        return others;
    }

    private void heal() {
        run.world().log("recovery", () -> "all servers are restarted and reconnected");
        run.network().endFaults();
        run.clients().forEach(SimulatedClient::directToAll);
        supervisor.restartAll();
    }

    private void require(String invariant, boolean holds, String message) {
        if (!holds) {
            throw new Violation(invariant, message + "; the core is " + idsOf(survivors));
        }
    }

    private static List<NodeId> idsOf(List<SimulatedServer> servers) {
        return servers.stream().map(SimulatedServer::id).toList();
    }
}
