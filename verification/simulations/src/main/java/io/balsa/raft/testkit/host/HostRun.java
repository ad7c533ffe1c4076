package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.coverage.OversizeCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.FullLinks;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.DiskLosses;
import io.balsa.raft.testkit.world.DiskRollbacks;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One run of multi-group hosts: a random sequence of episodes, each of which begins and must end with all groups
 * quiescent. It takes only the node settings, the clock drift and four traits from the seed's {@link Plan}.
 */
public final class HostRun {

    private static final int EPISODES = 7;

    private final HostCluster cluster;
    private final Function<Plan, HostCluster> newCluster;
    private int episodes;
    private String currentEpisode = "bootstrap";

    /** The run of this seed with embedded clients, optionally with a trace. */
    public HostRun(long seed, Optional<Trace> trace) {
        this(seed, trace, cluster -> timeoutNanos -> new EmbeddedClient(cluster, timeoutNanos));
    }

    HostRun(long seed, Optional<Trace> trace, Function<HostCluster, HostClient.Factory> clients) {
        newCluster = plan -> new HostCluster(plan, trace, clients);
        cluster = newCluster.apply(Plan.ofHosts(seed));
    }

    /** Runs a seed without a trace. */
    public static RunResult run(long seed) {
        return new HostRun(seed, Optional.empty()).run();
    }

    /** Runs until the end or the first violation. */
    public RunResult run() {
        cluster.coverage.count(HostCounter.RUNS);
        if (cluster.plan.has(Trait.OVERSIZED)) {
            cluster.coverage.count(OversizeCounter.RUNS);
        }
        Optional<Violation> violation = Optional.empty();
        try {
            cluster.bootstrap();
            perhapsWipeHost();
            cluster.settle();
            runEpisodes();
        } catch (RuntimeException | AssertionError e) {
            violation = Optional.of(FailureCauses.asViolation(currentEpisode, e));
        }
        World world = cluster.world;
        world.end();
        return new RunResult(
                cluster.plan,
                world.hash(),
                world.eventCount(),
                world.nowNanos(),
                cluster.groups.stream()
                        .mapToLong(group -> group.oracle.committed())
                        .sum(),
                episodes,
                cluster.hosts.stream().mapToInt(SimulatedHost::crashes).sum(),
                cluster.outcomes,
                cluster.coverage,
                violation);
    }

    /** Wipes a host around the first elections, unless it holds a group's only voter. It then creates its groups again. */
    private void perhapsWipeHost() {
        Draws draws = Draws.stream(cluster.plan.seed(), "early wipe");
        SimulatedHost host = cluster.hosts.get(draws.nextInt(cluster.hosts.size()));
        if (draws.chance(0.6) || cluster.groups.stream().anyMatch(group -> group.hosts.equals(List.of(host)))) {
            return;
        }
        cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 1000, 2 * ELECTION_TIMEOUT));
        host.crash();
        cluster.world.log(host, () -> "loses its disk");
        host.replaceDisk();
        host.start();
        new Creations(cluster, host).run();
        cluster.coverage.count(HostCounter.WIPES_IN_BOOTSTRAP);
    }

    private void runEpisodes() {
        List<Episode> choices = new ArrayList<>(ServerEpisodes.all(cluster));
        choices.addAll(ClientEpisodes.all(cluster));
        List<Episode> timed = GroupTimers.episodes(cluster);
        for (; episodes < EPISODES; episodes++) {
            if (!timed.isEmpty() && cluster.draws.chance(0.2)) { // in addition, so that the others are no rarer
                runEpisode(cluster.pick(timed), 0.2);
            }
            runEpisode(cluster.pick(choices), episodes == EPISODES - 1 ? 1 : 0.2);
        }
        if (Draws.stream(cluster.plan.seed(), "watches").chance(0.3)) {
            begin("watches");
            new WatchEpisode(cluster).around(() -> runEpisode(cluster.pick(choices), 0));
        }
        if (cluster.plan.config().leaseReads()) {
            runEpisode(new Episode("lease reads", new LeaseEpisode(cluster)::run), 0);
        }
        if (cluster.plan.has(Trait.OVERLOAD)) {
            new LoadEpisodes(cluster, cluster.pick(cluster.groups)).all().forEach(episode -> runEpisode(episode, 0.2));
        }
        if (cluster.plan.has(Trait.THIN_LINKS)) {
            runEpisode(new Episode("thin links", new BusyEpisodes(cluster)::injectFaultsOnThinLinks), 0.2);
        }
        cluster.frameLimits.ifPresent(
                limits -> new OversizeEpisodes(cluster, limits).all().forEach(episode -> runEpisode(episode, 0.2)));
        begin("final restart");
        cluster.hosts.forEach(SimulatedHost::crash);
        endEpisode(0.2);
        cluster.groups.forEach(group -> group.retryUntilDone(group.hosts, group::read));
        if (Draws.stream(cluster.plan.seed(), "lost disks").chance(DiskLosses.SHARE)) {
            begin("lost disks");
            new LostDisksEpisode(cluster).run();
        } else if (cluster.draws.chance(DiskRollbacks.SHARE)) {
            begin("rollbacks, on new hosts");
            new HostRollbacks(newCluster.apply(cluster.plan)).run(cluster.coverage);
        }
        if (cluster.plan.has(Trait.THIN_LINKS)) {
            begin("full links, on new hosts");
            new FullHostLinks(newCluster.apply(FullLinks.plan(cluster.plan.seed(), Hosting.GROUP_SHARE)))
                    .run(cluster.coverage);
        }
        if (Draws.stream(cluster.plan.seed(), "busy").chance(0.3)) {
            begin("busy groups, on new hosts");
            new BusyGroups(newCluster.apply(FullLinks.plan(cluster.plan.seed(), Hosting.GROUP_SHARE)))
                    .run(cluster.coverage);
        }
    }

    private void runEpisode(Episode episode, double minorityCheckProbability) {
        begin(episode.name());
        cluster.clients.beginEpisode();
        episode.action().run();
        endEpisode(minorityCheckProbability);
    }

    private void begin(String episode) {
        currentEpisode = episode;
        cluster.world.log("episode", () -> episode);
    }

    /**
     * Ends an episode. With the given probability, it first runs one of the two checks of {@link MinorityCheck}. It
     * cannot run both, because each changes the cluster's state.
     */
    private void endEpisode(double minorityCheckProbability) {
        if (cluster.draws.chance(minorityCheckProbability)) {
            MinorityCheck check = new MinorityCheck(cluster);
            if (cluster.draws.nextBoolean() || !check.checkToleratesMinorityLossOnceHealthy()) {
                check.checkToleratesMinorityLossOnceSettled();
            }
        }
        cluster.settle();
    }
}
