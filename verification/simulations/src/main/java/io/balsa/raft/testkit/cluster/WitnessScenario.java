package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.WitnessCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.Trace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Two full replicas and a witness go through the failures that need a precise setup: a takeover with commands that only the witness has,
 * a nearly full witness, rollbacks, the loss of a quorum, and a change of voters while a replica lags. After each, both full replicas must
 * have every acknowledged command.
 */
final class WitnessScenario {

    private static final int WITNESS = 3;
    private static final int SPARE = 4;
    private static final int[] ALL = {1, 2, WITNESS};
    private static final List<Integer> VOTERS = List.of(1, 2, WITNESS);
    private static final int EPISODES = 3;
    private static final int WINDOW_BYTES = 4 << 10;
    private static final int FLOOD_CLIENTS = 8;
    private static final int FLOOD_COMMAND_BYTES = 500;

    /** Two windows, and what the clients send while a few reports of the witness are lost. */
    private static final int MAX_HEADROOM_USED_BYTES = 48 << 10;

    private final ScriptedRun script;
    private final Coverage coverage;
    private final Draws draws;
    private final List<String> acknowledged = new ArrayList<>();

    WitnessScenario(long seed, Optional<Trace> trace, Coverage coverage) {
        Plan plan = Plan.scripted(
                seed,
                config -> config.maxCommandBytes(1 << 10).maxBatchBytes(1 << 10).maxInflightBytes(WINDOW_BYTES));
        Set<Trait> traits = new TreeSet<>(plan.traits());
        traits.add(Trait.WITNESS);
        script = new ScriptedRun(plan.withTraits(traits), trace);
        this.coverage = coverage;
        draws = Draws.stream(seed, "witness scenario");
    }

    void run() {
        script.run.witnesses().orElseThrow().assign(script.server(WITNESS), /* isWitness= */ true);
        script.bootstrap(SupportedLevels.DEFAULT);
        converge();
        for (int episode = 0; episode < EPISODES; episode++) {
            int present = 1 + draws.nextInt(2);
            int absent = 3 - present;
            switch (draws.nextInt(4)) {
                case 0 -> takeOver(present, absent);
                case 1 -> nearlyFillWitness(present, absent);
                case 2 -> rollBack(1 + draws.nextInt(3));
                default -> rollBackBesideWitness(present, absent);
            }
            converge();
        }
        if (draws.nextBoolean()) {
            recover(1 + draws.nextInt(2));
        } else {
            replaceWhileAbsent(1 + draws.nextInt(2));
        }
    }

    /** One replica is away for longer than the other keeps its log, and then the other is lost. */
    private void takeOver(int lost, int absent) {
        script.kill(absent);
        work(lost);
        script.kill(lost);
        if (draws.nextBoolean()) {
            script.restart(WITNESS);
        }
        script.restart(absent);
        require("L2", "a takeover", () -> write(absent));
        requireAcknowledged(absent);
        script.start(
                draws.nextBoolean() ? script.storeOf(lost) : script.newStore(lost, VOTERS), SupportedLevels.DEFAULT);
        coverage.count(WitnessCounter.TAKEOVERS);
    }

    /** Commands must stop, also under a new leader, while reads and the demotion that releases the log go on (X7). */
    private void nearlyFillWitness(int present, int absent) {
        SimulatedServer witness = script.server(WITNESS);
        if (draws.nextBoolean()) {
            script.kill(absent);
            work(present);
            witness.disk().capacity(witness.disk().usedBytes() + WitnessRun.NEARLY_FULL_BYTES);
            script.advance(script.run.plan().config().silenceThreshold().toNanos() + 2 * SECOND);
        } else {
            script.server(absent).hangDisk();
            require("L6", "the end of a hung leadership", () -> awaitStepDown(absent));
            write(present);
            witness.disk().capacity(witness.disk().usedBytes() + WitnessRun.HEADROOM_BYTES + 2 * WINDOW_BYTES);
            require("X8", "the refusal of a flood", () -> floodUntilRefused(present));
            witness.disk().capacity(witness.disk().usedBytes() + WitnessRun.NEARLY_FULL_BYTES);
            coverage.count(WitnessCounter.FILLS_BESIDE_HUNG_DISKS);
        }
        requireRefusal(present);
        if (draws.nextBoolean()) {
            script.restart(present);
        }
        require("X7", "a read", () -> script.retryUntilDone(RaftNode::readIndex, present));
        script.advance(SECOND / 2);
        requireRefusal(present);

        long index = script.run.oracle().committed();
        require("X7", "a demotion", () -> change(MembershipChange.begin().demote(NodeId.of(absent)), present));
        require(
                "X6",
                "the release of the log",
                () -> script.await("the witness", () -> script.run.oracle().droppedIndex(witness.id()) >= index));
        witness.restoreDiskSpace();
        write(present);
        script.restart(absent);
        change(MembershipChange.begin().promote(NodeId.of(absent)), ALL);
        coverage.count(WitnessCounter.DEMOTIONS_WHEN_NEARLY_FULL);
    }

    /** A leader notices its hung disk only while a write waits, and the running duty cycle may still store the first command. */
    private void awaitStepDown(int hung) {
        script.await(
                "the hung replica to follow",
                () -> {
                    boolean leads = script.server(hung).leads();
                    if (leads) {
                        var _ = script.get(hung).node().propose(new byte[] {'x'});
                    }
                    return !leads;
                },
                SECOND);
    }

    /** The hung replica still replies to heartbeats. The witness's disk shows whether the leader stops in time (X8). */
    private void floodUntilRefused(int id) {
        List<CompletableFuture<?>> open = new ArrayList<>();
        script.await(
                "a refusal",
                () -> {
                    long usedBytes = WitnessRun.HEADROOM_BYTES
                            - script.server(WITNESS).disk().usableBytes();
                    if (usedBytes > MAX_HEADROOM_USED_BYTES) {
                        throw new Violation("X8", "commands use " + usedBytes + " bytes of the witness's headroom");
                    }
                    if (open.stream().anyMatch(WitnessScenario::lackedSpace)) {
                        return true;
                    }
                    open.removeIf(CompletableFuture::isDone);
                    while (open.size() < FLOOD_CLIENTS) {
                        String command = "flood " + draws.nextLong() + ".".repeat(FLOOD_COMMAND_BYTES);
                        open.add(script.get(id).node().propose(command.getBytes(StandardCharsets.UTF_8)));
                    }
                    return false;
                },
                SECOND / 4);
    }

    private static boolean lackedSpace(CompletableFuture<?> result) {
        return result.handle((applied, failure) -> failure instanceof ProposalRefusedException refused
                        && refused.reason() == ProposalRefusedException.Reason.DISK_FULL)
                .getNow(false);
    }

    /** A leader that has just lost its term or its contact to the witness fails a command for another reason. */
    private void requireRefusal(int id) {
        Throwable failure = null;
        for (int attempt = 0; attempt < 10; attempt++) {
            CompletableFuture<?> result = script.awaitLeader(id)
                    .node()
                    .propose(("refused " + draws.nextLong()).getBytes(StandardCharsets.UTF_8));
            failure = script.awaitDone(result).handle((applied, cause) -> cause).join();
            if (lackedSpace(result)) {
                return;
            }
            if (failure == null) {
                break;
            }
            script.advance(SECOND);
        }
        throw new Violation("X7", "a command that needs a nearly full witness was not refused for that: " + failure);
    }

    /** Any one member returns from an earlier image, and catches up (D11). */
    private void rollBack(int victim) {
        Runnable image = imageOf(victim);
        work(1, 2);
        converge();
        script.kill(victim);
        require("L2", "a command", () -> write(victim == WITNESS ? new int[] {1, 2} : new int[] {3 - victim}));
        restartFrom(image, victim);
    }

    /** The witness cannot feed a replica that has lost what the witness has dropped. That replica must not serve its old state. */
    private void rollBackBesideWitness(int present, int victim) {
        Runnable image = imageOf(victim);
        work(1, 2);
        converge();
        script.kill(present);
        script.kill(victim);
        script.advance(SECOND);
        restartFrom(image, victim);
        script.advance(draws.between(3 * SECOND, 8 * SECOND));
        CompletableFuture<?> read = script.get(victim).node().barrier();
        script.advance(SECOND);
        if (read.isDone() && !read.isCompletedExceptionally()) {
            requireAcknowledged(victim);
        }
        script.restart(present);
    }

    private Runnable imageOf(int id) {
        return script.server(id).image(List.of(script.server(id).database().contents));
    }

    private void restartFrom(Runnable image, int id) {
        image.run();
        script.run.oracle().onRolledBack(NodeId.of(id));
        script.start(
                new ScriptedRun.Store(
                        id, script.server(id).disk(), script.storeOf(id).initial()),
                SupportedLevels.DEFAULT);
        coverage.count(WitnessCounter.ROLLBACKS);
    }

    /** The witness's store must refuse a forced membership (X2). The group then grows again from a full replica. */
    private void recover(int survivor) {
        script.killAll();
        if (acceptsForcedMembership(WITNESS)) {
            throw new Violation("X2", "a membership was forced on the witness");
        }
        script.forceMembership(survivor);
        script.restart(survivor);
        write(survivor);
        for (int id : List.of(3 - survivor, WITNESS)) {
            script.start(script.newStore(id, List.of(survivor)), SupportedLevels.DEFAULT);
            change(MembershipChange.begin().addVoter(Plan.member(id)), survivor, id);
        }
        script.kill(survivor);
        write(3 - survivor);
        requireAcknowledged(3 - survivor);
        coverage.count(WitnessCounter.RECOVERIES);
    }

    /** The witness takes the vote of a third full replica. The change must wait for the replica that lacks what the witness skips (X1). */
    private void replaceWhileAbsent(int absent) {
        int present = 3 - absent;
        script.start(script.newStore(SPARE, VOTERS), SupportedLevels.DEFAULT);
        change(MembershipChange.begin().demote(NodeId.of(WITNESS)).addVoter(Plan.member(SPARE)), ALL);
        script.kill(absent);
        script.kill(WITNESS);
        work(present, SPARE);
        script.restart(WITNESS);

        MembershipChange replacement =
                MembershipChange.begin().promote(NodeId.of(WITNESS)).remove(NodeId.of(SPARE));
        var _ = script.awaitLeader(present, SPARE).node().membership().ensure(replacement);
        script.advance(draws.between(SECOND, 4 * SECOND));
        script.restart(absent);
        change(replacement, 1, 2, WITNESS, SPARE);
        script.kill(SPARE);
        script.kill(present);
        require("L2", "a takeover", () -> write(absent));
        requireAcknowledged(absent);
        coverage.count(WitnessCounter.REPLACEMENTS_WHILE_ABSENT);
    }

    private boolean acceptsForcedMembership(int id) {
        try {
            var _ = script.server(id).forceMembership();
            return true;
        } catch (StorageException refusal) {
            return false;
        }
    }

    // --- steps ---

    /** Commits commands on these replicas, and lets every running node compact its log. */
    private void work(int... replicas) {
        for (int count = 1 + draws.nextInt(8); count > 0; count--) {
            write(replicas);
        }
        for (ScriptedRun.Instance each : script.all()) {
            if (draws.chance(0.7)) {
                var _ = each.node().snapshots().trigger();
            }
        }
        script.advance(draws.between(0, 3 * SECOND));
    }

    private void write(int... replicas) {
        String command = "command " + acknowledged.size();
        script.write(command, replicas);
        acknowledged.add(command);
    }

    private void change(MembershipChange change, int... leaders) {
        script.retryUntilDone(node -> node.membership().ensure(change), leaders);
    }

    /**
     * Waits until all three vote with their current stores, and have the whole log. Like an operator, it also waits for the health to say
     * so: the repair after a rollback ends only with the leader's reply.
     */
    private void converge() {
        require("L3", "convergence", () -> {
            write(1, 2);
            script.await("three voters", () -> VOTERS.stream().allMatch(this::isInSync));
        });
        requireAcknowledged(1);
        requireAcknowledged(2);
    }

    private boolean isInSync(int id) {
        SimulatedServer server = script.server(id);
        Membership membership = script.run.tracker().committed();
        return membership.isVoter(server.id())
                && membership.storeOf(server.id()) == server.storeId()
                && server.durableIndex() >= script.run.oracle().committed()
                && !script.run.oracle().isUnderRepair(server.id())
                && !script.get(id).node().health().has(RaftHealth.Kind.CANNOT_VOTE);
    }

    private void requireAcknowledged(int id) {
        List<String> journal = script.get(id).journal();
        if (!journal.containsAll(acknowledged)) {
            throw new Violation("H4", "node " + id + " has " + journal + " of the acknowledged " + acknowledged);
        }
    }

    private static void require(String invariant, String what, Runnable step) {
        try {
            step.run();
        } catch (Violation found) {
            throw found.invariant().equals("H2")
                    ? new Violation(invariant, "beside a witness, " + what + " fails: " + found.getMessage())
                    : found;
        }
    }
}
