package io.balsa.raft.testkit.host;

import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.OversizeWatch;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.CommandSizes;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.FrameLimits;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The hosts, groups, clients and clock of one {@link HostRun}. */
final class HostCluster {

    /** The election timeout of every plan, in nanoseconds. */
    static final long ELECTION_TIMEOUT = 1_000_000_000L;

    /** The longest wait for progress, in nanoseconds. It allows for repeated split votes. */
    static final long MAX_WAIT = 20 * ELECTION_TIMEOUT;

    final Plan plan;
    final World world;
    final Draws draws;
    final Draws bandwidthDraws;
    final Draws readerDraws;
    final HostLinks links;
    final SimulatedNetwork network;
    final Optional<FrameLimits> frameLimits;
    final CommandSizes commandSizes;
    final OversizeWatch oversize;
    final ClientLinks clientLinks;
    final HostClients clients;
    final Coverage coverage = new Coverage();
    final OutcomeCounts outcomes = new OutcomeCounts();
    final List<SimulatedHost> hosts = new ArrayList<>();
    final List<SimulatedGroup> groups = new ArrayList<>();
    private @Nullable Violation violation;

    HostCluster(Plan plan, Optional<Trace> trace, Function<HostCluster, HostClient.Factory> clientFactory) {
        this.plan = plan;
        draws = Draws.stream(plan.seed(), "hosts");
        bandwidthDraws = Draws.stream(plan.seed(), "bandwidth");
        readerDraws = Draws.stream(plan.seed(), "readers");
        world = new World(Draws.stream(plan.seed(), "ties"), trace);
        links = new HostLinks(world, Draws.stream(plan.seed(), "links"));
        int size = pick(List.of(3, 3, 4, 4, 5));
        network = new SimulatedNetwork(world, links, NetworkProfile.RELIABLE, size, new SimulatedNetwork.Watcher() {});
        frameLimits =
                plan.has(Trait.OVERSIZED) ? Optional.of(new FrameLimits(plan.config(), coverage)) : Optional.empty();
        frameLimits.ifPresent(network::limitFrames);
        commandSizes = new CommandSizes(plan);
        oversize = new OversizeWatch(plan.config(), coverage);
        for (int number = 1; number <= size; number++) {
            hosts.add(new SimulatedHost(this, number));
        }
        // Group ids start at 1, because the network treats group 0 as the traffic of a standalone node.
        for (int id = 1, count = 2 + draws.nextInt(4); id <= count; id++) {
            List<SimulatedHost> voters = new ArrayList<>(hosts);
            for (int voterCount = id == 1 ? 3 : pick(List.of(1, 3, 3, 3, size)); voters.size() > voterCount; ) {
                voters.remove(pick(voters));
            }
            groups.add(new SimulatedGroup(this, id, voters));
        }
        clientLinks = new ClientLinks(this);
        clients = new HostClients(this, clientFactory.apply(this));
    }

    /** Starts the hosts on empty disks, and creates the groups. */
    void bootstrap() {
        hosts.forEach(SimulatedHost::start);
        for (SimulatedHost host : hosts) {
            new Creations(this, host).run();
            advance(draws.chance(0.1) ? 4 * ELECTION_TIMEOUT : 0);
        }
    }

    <T> T pick(List<T> choices) {
        return choices.get(draws.nextInt(choices.size()));
    }

    /**
     * Records a failure, which the run throws after the current event. Throwing at once would not work, because the
     * host would catch it.
     */
    void fail(Object where, Throwable cause) {
        if (violation == null) {
            violation = FailureCauses.asViolation(where, cause);
        }
    }

    void advance(long nanos) {
        advanceUntil(nanos, () -> false);
    }

    /** Tests the condition after every event, and returns whether it came true in time. */
    boolean advanceUntil(long nanos, BooleanSupplier condition) {
        long end = world.in(nanos, () -> {}).timeNanos();
        boolean holds = condition.getAsBoolean();
        while (!holds && violation == null && world.isDueBy(end)) {
            try {
                world.step();
            } catch (SimulatedDisk.PowerCut cut) {
                world.log("power", () -> "is cut");
            }
            hosts.forEach(SimulatedHost::crashIfDiskFailed);
            holds = condition.getAsBoolean();
        }
        if (violation != null) {
            throw violation;
        }
        return holds;
    }

    void await(String invariant, String what, long nanos, BooleanSupplier condition) {
        for (long end = world.nowNanos() + nanos; !condition.getAsBoolean(); advance(ELECTION_TIMEOUT / 50)) {
            if (world.nowNanos() > end) {
                throw new Violation(
                        invariant,
                        "waited " + nanos / 1e9 + " s for " + what + "; "
                                + groups.stream().map(SimulatedGroup::describe).toList());
            }
        }
    }

    /** Waits for a request that must succeed. */
    <T> T awaitResult(String what, CompletableFuture<T> request) {
        await("G3", what, MAX_WAIT, request::isDone);
        return request.join();
    }

    static boolean hasSucceeded(CompletableFuture<?> result) {
        return result.isDone() && !result.isCompletedExceptionally();
    }

    /** Ends all faults, and returns the time until the last late frame or request has arrived. */
    long endFaults() {
        clients.endEpisode();
        long lateNanos = Math.max(links.heal(), clientLinks.heal());
        network.endLimits();
        frameLimits.ifPresent(FrameLimits::endRestrictions);
        hosts.forEach(host -> host.diskFaults().endFaults());
        hosts.forEach(SimulatedHost::recover);
        return lateNanos;
    }

    /** Ends all faults. Without any new request, each group must then converge and become quiescent (G2). */
    void settle() {
        advance(endFaults() + ELECTION_TIMEOUT / 2); // a returning host wakes its groups within a few beats
        clients.awaitResults();
        for (SimulatedHost host : hosts) {
            await(
                    "G5",
                    "the log of " + host + " to shrink",
                    MAX_WAIT,
                    () -> host.files().logBytes() <= host.maxLogBytes());
        }
        groups.forEach(group -> group.application.awaitSettled());
        await("G2", "all groups to converge and quiesce", MAX_WAIT, this::isSettled);
        groups.forEach(group -> group.oracle.fullCheck());
    }

    boolean isSettled() {
        return groups.stream()
                .allMatch(group -> group.hasAllVoters() && group.isQuiescentOn(hosts) && group.timers.haveExpired());
    }
}
