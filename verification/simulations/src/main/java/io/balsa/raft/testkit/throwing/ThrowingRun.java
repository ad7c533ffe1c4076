package io.balsa.raft.testkit.throwing;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * One seed in which builds throw at random: five nodes with one group, or five hosts with up to three. After the faults, the groups must
 * converge with no other help than the {@link Operator}'s.
 */
public final class ThrowingRun {

    static final long ELECTION_NANOS = 500_000_000;

    private static final int SERVERS = 5;
    private static final long FAULTS_NANOS = 30 * ELECTION_NANOS;
    private static final long PATIENCE_NANOS = 120 * ELECTION_NANOS;

    /** What a run has found. Runs of one seed have equal hashes. */
    public record Result(long hash, Set<Sighting> sightings, Optional<Violation> violation) {}

    final boolean onHosts;
    final Optional<Script> script;
    final World world;
    final Draws draws;
    final RaftConfig config;
    final SimulatedNetwork network;
    final Faults faults;
    final List<Server> servers = new ArrayList<>();
    final List<Group> groups = new ArrayList<>();

    private final Set<Sighting> sightings = new TreeSet<>();
    private Optional<Violation> violation = Optional.empty();

    private ThrowingRun(long seed, boolean onHosts, Optional<Script> script, Optional<Trace> trace) {
        this.script = script;
        this.onHosts = onHosts;
        world = new World(Draws.stream(seed, "ties"), trace);
        draws = Draws.stream(seed, onHosts ? "throwing hosts" : "throwing nodes");
        config = drawConfig();
        faults = new Faults(this, Draws.stream(seed, "faults"));
        network = new SimulatedNetwork(
                world, faults, NetworkProfile.RELIABLE, SERVERS, new SimulatedNetwork.Watcher() {});
        boolean hasWitness = script.map(Script.WITNESS_LEADS::equals).orElseGet(() -> !onHosts && draws.chance(0.25));
        for (int number = 1; number <= (script.isPresent() ? 3 : SERVERS); number++) {
            servers.add(new Server(this, number, hasWitness && number == 3, Draws.stream(seed, "server " + number)));
        }
        List<Member> members = servers.stream().map(Server::member).toList();
        for (int id = 1, count = onHosts ? 1 + draws.nextInt(3) : 1; id <= count; id++) {
            int voters = script.isPresent()
                    ? 3
                    : pick(hasWitness ? List.of(3, 3, 5) : List.of(1, 2, 3, 3, 3, 3, 3, 3, 5, 5));
            int size = Math.min(servers.size(), voters + draws.nextInt(2));
            groups.add(new Group(this, id, Membership.of(members.subList(0, voters), members.subList(voters, size))));
        }
    }

    public static Result onNodes(long seed, Optional<Trace> trace) {
        return new ThrowingRun(seed, /* onHosts= */ false, Optional.empty(), trace).run();
    }

    public static Result onHosts(long seed, Optional<Trace> trace) {
        return new ThrowingRun(seed, /* onHosts= */ true, Optional.empty(), trace).run();
    }

    /** Plays one {@link Script} in place of the random faults. Consecutive seeds take the scripts in turn. */
    public static Result scripted(long seed, Optional<Trace> trace) {
        List<Script> scripts = List.of(Script.values());
        Script script = scripts.get(Math.floorMod(seed, scripts.size()));
        return new ThrowingRun(seed, /* onHosts= */ false, Optional.of(script), trace).run();
    }

    private RaftConfig drawConfig() {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofNanos(ELECTION_NANOS))
                .heartbeatInterval(Duration.ofNanos(ELECTION_NANOS / 5))
                .leaseReads(draws.chance(0.3))
                .forwardProposals(draws.chance(0.3))
                .divergenceInterval(pick(List.of(4, 16, 64)))
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(draws.logUniform(4, 400))
                        .minLogPercent(0)
                        .trailingEntries(draws.logUniform(1, 60) - 1)
                        .compress(false)
                        .build())
                .build();
    }

    private Result run() {
        try {
            bootstrap();
            script.ifPresentOrElse(this::play, this::disturb);
            world.log("run", () -> "ends the faults");
            faults.stop();
            advance(2 * ELECTION_NANOS);
            groups.forEach(group -> group.clients.stop());
            groups.forEach(this::converge);
            resumeTimers();
            groups.forEach(this::checkEnd);
        } catch (RuntimeException | AssertionError e) {
            fail(FailureCauses.violationIn(e).orElseGet(() -> FailureCauses.asViolation("the run", e)));
        } finally {
            Optional<Violation> found = violation;
            world.end();
            violation = found; // ending the threads of crashed processes makes their nodes fail
        }
        return new Result(world.hash(), sightings, violation);
    }

    private void disturb() {
        groups.forEach(group -> group.clients.start());
        new Operator(this).start();
        faults.start();
        advance(FAULTS_NANOS);
    }

    private void play(Script chosen) {
        world.log("run", () -> "plays " + chosen);
        chosen.play(new Stage(groups.getFirst()));
        faults.clearRules();
        new Operator(this).start();
    }

    private void bootstrap() {
        servers.forEach(Server::start);
        for (Group group : groups) {
            List<CompletableFuture<?>> created = new ArrayList<>();
            if (onHosts) {
                servers.forEach(server -> created.add(server.create(group)));
            }
            await(group, "its replicas", () -> created.stream().allMatch(CompletableFuture::isDone));
            converge(group);
        }
    }

    /** A new command must succeed, and all members must reach the state that the log prescribes. */
    private void converge(Group group) {
        List<CompletableFuture<Applied>> attempts = new ArrayList<>();
        await(group, "a command to succeed", () -> {
            if (attempts.stream().anyMatch(each -> each.isDone() && !each.isCompletedExceptionally())) {
                return true;
            }
            group.leader().ifPresent(leader -> attempts.add(group.clients.propose(leader)));
            return false;
        });
        await(group, "equal replicas", group::hasConverged);
    }

    /** Timers that have thrown must run once the corrected build is deployed. */
    private void resumeTimers() {
        for (Group group : groups) {
            BooleanSupplier hasNoTimer = () ->
                    group.leader().filter(leader -> !leader.tally.hasTimer()).isPresent();
            advance(ELECTION_NANOS);
            if (!hasNoTimer.getAsBoolean()) {
                for (Server server : servers) {
                    server.correct();
                    server.restart(0);
                    advance(4 * ELECTION_NANOS);
                }
                await(group, "its timers", () -> group.hasConverged() && hasNoTimer.getAsBoolean());
            }
        }
    }

    private void checkEnd(Group group) {
        await(group, "equal replicas", group::hasConverged);
        for (Replica replica : group.replicas()) {
            if (!replica.node.divergences().isEmpty()) {
                throw new Violation("J6", replica + " reports " + replica.node.divergences());
            }
        }
        if (!group.oracle.hasThrown()) {
            count(Sighting.GROUP_WITHOUT_THROW);
        }
    }

    private void await(Group group, String what, BooleanSupplier condition) {
        for (long end = world.nowNanos() + PATIENCE_NANOS; !condition.getAsBoolean(); advance(ELECTION_NANOS / 2)) {
            if (world.nowNanos() > end) {
                throw new Violation("J6", "timed out waiting for " + what + "; " + group.describe());
            }
        }
    }

    void advance(long nanos) {
        long endNanos = world.in(nanos, () -> {}).timeNanos();
        while (violation.isEmpty() && world.isDueBy(endNanos)) {
            var _ = world.step();
        }
        if (violation.isPresent()) {
            throw violation.get();
        }
    }

    /** Ends the run after the current event. A node would catch an exception. */
    void fail(Violation found) {
        violation = violation.or(() -> Optional.of(found));
    }

    void count(Sighting sighting) {
        sightings.add(sighting);
    }

    <T> T pick(List<T> choices) {
        return choices.get(draws.nextInt(choices.size()));
    }
}
