package io.balsa.raft.testkit.membership;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.scenario.DiskLosses;
import io.balsa.raft.testkit.world.Trace;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One seed: self-managed nodes run under faults, and must then reach their target and stop changing (N10). A cluster
 * that has lost its quorum must wait, and must grow again after the documented recovery. Some seeds then run a second cluster, which
 * loses all disks but one.
 */
final class MembershipRun {

    private static final long TIMEOUT = Template.TIMEOUT;
    private static final long FAULTS_NANOS = 60 * TIMEOUT;
    private static final long MAX_SETTLING_NANOS = 100 * TIMEOUT;

    private final long seed;
    private final Optional<Trace> trace;
    private final Cluster cluster;
    private final Clients clients;
    private final Operator operator;

    MembershipRun(long seed, Optional<Trace> trace) {
        this(seed, trace, Template::draw);
    }

    private MembershipRun(long seed, Optional<Trace> trace, Function<Draws, Template> templates) {
        this.seed = seed;
        this.trace = trace;
        cluster = new Cluster(seed, trace, templates);
        clients = new Clients(cluster);
        operator = new Operator(cluster);
    }

    /** Returns what the run has reached, or throws the first {@link Violation}. */
    Map<Seen, Integer> run() {
        run(this::injectFaults);
        if (cluster.draws("second cluster").chance(DiskLosses.SHARE)) {
            MembershipRun second = new MembershipRun(seed, trace, Template::drawSmall);
            second.run(second::loseDisks);
            for (Seen seen : List.of(Seen.ALL_BUT_ONE_WIPED, Seen.WIPE_DURING_COPY, Seen.LAST_COPY_RECOVERED)) {
                cluster.seen.put(seen, second.cluster.seen.getOrDefault(seen, 0));
            }
            cluster.world.addToHash(second.hash());
        }
        return cluster.seen;
    }

    private void run(Runnable steps) {
        try {
            steps.run();
            cluster.oracle.ifPresent(SafetyOracle::fullCheck);
        } finally {
            cluster.machines.forEach(Machine::crash);
        }
        cluster.advance(0); // throws what the ends of the processes have revealed
    }

    private void injectFaults() {
        Faults faults = new Faults(cluster, operator);
        faults.start(FAULTS_NANOS);
        clients.start();
        cluster.advance(cluster.routes.addressing.extraListeningNanos() + FAULTS_NANOS);
        faults.end();
        cluster.advance(Math.max(Cluster.MAX_DELAY, DialingTransport.MAX_REDIAL));
        if (settle()) {
            cluster.count(Seen.SETTLED_WITHOUT_RECOVERY);
            LostInitialMembers.strike(cluster);
        } else {
            requireRefusal();
            recover();
        }
    }

    /** The recovery from the only intact copy must bring back every acknowledged write. */
    private void loseDisks() {
        Machine survivor = new LostDisks(cluster, clients).strike();
        cluster.network.endFaults();
        cluster.advance(Cluster.MAX_DELAY);
        cluster.oracle.ifPresent(SafetyOracle::fullCheck);
        force(survivor);
        requireRecovery();
        cluster.count(Seen.LAST_COPY_RECOVERED);
    }

    long hash() {
        return cluster.world.hash();
    }

    /** Returns false if the cluster has no quorum. */
    private boolean settle() {
        long deadline = cluster.world.nowNanos() + cluster.routes.addressing.extraListeningNanos() + MAX_SETTLING_NANOS;
        for (Optional<String> missing = missing(); missing.isPresent(); missing = missing()) {
            if (cluster.leader().isEmpty() && !hasQuorum()) {
                return false;
            }
            if (cluster.world.nowNanos() > deadline) {
                throw new Violation("N10", missing.get() + describeNodes());
            }
            if (operator.mayBePaused()) {
                operator.resume();
            }
            cluster.advance(TIMEOUT);
        }
        requireNoChange();
        return true;
    }

    private boolean hasQuorum() {
        return cluster.machines.stream().noneMatch(Machine::hasData)
                || cluster.canElect(cluster.machines(Machine::isUp));
    }

    /** What the cluster still has to do. */
    private Optional<String> missing() {
        Optional<RaftCore> leader = cluster.leader().map(Machine::core);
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
        if (!cluster.canElect(cluster.machines(Machine::isUp))) {
            return Optional.of("the leader has no quorum");
        }
        return missingJoin(membership).or(() -> missingRole(membership));
    }

    private Optional<String> missingJoin(Membership membership) {
        boolean hasContact = cluster.machines.stream()
                .anyMatch(machine -> machine.isInitial() && machine.isUp() && membership.contains(machine.id));
        return cluster.machines(Machine::isUp).stream()
                .filter(machine -> hasContact && !membership.contains(machine.id))
                .filter(machine -> !cluster.rules.wasRemoved(machine.process()))
                .map(machine -> machine + " has not joined")
                .findFirst();
    }

    private Optional<String> missingRole(Membership membership) {
        int spares = 0;
        int deadVoters = 0;
        for (NodeId id : membership.members().keySet()) {
            Optional<Machine> running = cluster.machine(id).filter(Machine::isUp);
            if (!PolicyRules.hasSeat(membership, id)) {
                if (running.isEmpty()) {
                    return Optional.of("the dead learner " + id + " is still a member");
                }
                spares += cluster.template.isEligible(id) ? 1 : 0;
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
        return seats < cluster.template.voters() && spares > seats % 2
                ? Optional.of("the cluster does not grow")
                : Optional.empty();
    }

    private void requireNoChange() {
        long index = cluster.leader().orElseThrow().core().membershipIndex();
        cluster.advance(cluster.template.removeAfterNanos() + 4 * TIMEOUT);
        clients.stop();
        Machine leader = cluster.leader().orElseThrow(() -> new Violation("N10", "no leader" + describeNodes()));
        CompletableFuture<?> write = clients.write(leader);
        cluster.advance(2 * TIMEOUT);
        if (leader.core().membershipIndex() != index) {
            throw new Violation("N10", "the membership changes after it has reached its target" + describeNodes());
        }
        if (!write.isDone() || write.isCompletedExceptionally()) {
            throw new Violation("L2", "the last write is " + write + describeNodes());
        }
        cluster.machines(Machine::isUp)
                .forEach(machine -> checkAtEnd(machine, leader.core().membership()));
    }

    private void checkAtEnd(Machine machine, Membership membership) {
        Optional<Member> member = membership.member(machine.id);
        if (member.isEmpty()) {
            if (cluster.rules.wasRemoved(machine.process())) {
                cluster.count(Seen.REMOVED_NODE_STAYED_OUT);
            }
            return;
        }
        clients.requireWritesOn(machine);
        if (!member.get().address().equals(machine.process().address)) {
            cluster.count(Seen.MEMBER_AT_ANOTHER_ADDRESS);
        }
        if (membership.isLearner(machine.id) && !cluster.template.isEligible(machine.id)) {
            cluster.count(Seen.INELIGIBLE_LEARNER_PASSED_OVER);
        }
    }

    /** Without a quorum, the empty initial members must go on waiting, and must name the recovery. */
    private void requireRefusal() {
        cluster.advance(10 * TIMEOUT);
        for (Machine empty : cluster.machines(machine ->
                machine.isUp() && machine.isInitial() && machine.core().lastIndex() == 0)) {
            if (!empty.node().health().has(RaftHealth.Kind.CANNOT_VOTE)) {
                throw new Violation("N1", empty + " does not report why it waits" + describeNodes());
            }
            cluster.count(Seen.BOOTSTRAP_REFUSED);
        }
    }

    /** Forces a membership on the initial member with the latest log, and starts all other nodes empty. */
    private void recover() {
        if (cluster.template.timed()) {
            return; // its state machine needs the oracle
        }
        Machine survivor = cluster.machines(machine -> machine.isUp() && machine.isInitial()).stream()
                .max(Comparator.comparingLong(
                                (Machine machine) -> machine.last().term())
                        .thenComparingLong(machine -> machine.last().index()))
                .orElseThrow();
        clients.forgetAfter(
                Math.min(survivor.core().commitIndex(), survivor.core().durableIndex()));
        force(survivor);
        requireRecovery();
    }

    private void force(Machine survivor) {
        cluster.machines.forEach(Machine::crash);
        cluster.advance(TIMEOUT);
        cluster.oracle = Optional.empty();
        Membership forced = Membership.ofVoters(List.of(Template.member(survivor.number)));
        cluster.rules.onForcedMembership(forced);
        operator.onForcedMembership();
        cluster.world.log("operator", () -> "forces a membership on " + survivor);
        OfflineStore.on(survivor.disk()).forceMembership(forced);
        cluster.machines(machine -> machine != survivor).forEach(Machine::wipe);
        cluster.machines.forEach(Machine::start);
    }

    private void requireRecovery() {
        // Until every link is open again, the policy rightly removes a joiner that stays silent for longer than its
        // limit.
        cluster.advance(TIMEOUT + DialingTransport.MAX_REDIAL);
        if (!settle()) {
            throw new Violation("N10", "the recovery has not restored a quorum" + describeNodes());
        }
        cluster.count(Seen.RECOVERY);
    }

    private String describeNodes() {
        return cluster.machines(Machine::isUp).stream()
                .map(machine -> "\n  " + machine + ", " + machine.core().role() + " in term "
                        + machine.core().currentTerm() + " at " + machine.last() + ": "
                        + PolicyRules.describe(machine.core().membership()) + "; "
                        + machine.node().health())
                .collect(Collectors.joining());
    }
}
