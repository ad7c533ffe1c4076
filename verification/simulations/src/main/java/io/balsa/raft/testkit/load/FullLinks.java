package io.balsa.raft.testkit.load;

import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.Bandwidth;
import io.balsa.raft.testkit.world.LimitedLink;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Fills the links of a cluster without faults for several election timeouts: with commands, with a follower's catch-up or with a
 * snapshot. No leader may change (O5), each byte is sent about once (O6), and the link is seldom idle (O7).
 *
 * <p>Heartbeats cannot be scaled down, so the rate varies little. Instead, each seed draws the <i>unit</i> that stands for one MiB of the
 * default limits. With a large unit the link is thin: a chunk outlasts an election timeout. With a small one it is long: a round trip
 * holds several chunks.
 */
public final class FullLinks {

    /** Three nodes, or a group on three of several hosts, that run {@link #plan}. */
    public interface Cluster {

        /** The group's running replicas. */
        List<RaftNode> replicas();

        /** The leaders of all groups. */
        List<RaftNode> leaders();

        /** Proposes a command of this size. */
        CompletableFuture<?> write(RaftNode leader, int bytes);

        /** Crashes a server, and waits until its peers have given up on it. */
        void stop(int server);

        void start(int server);

        /** Whether the groups that can quiesce have done so. */
        boolean isQuiescent();

        void advance(long nanos);
    }

    private enum Load {
        COMMANDS,
        CATCH_UP,
        SNAPSHOT
    }

    private static final long SECOND = 1_000_000_000L;
    private static final int LOAD_BYTES = 384 << 10;
    private static final int MIN_COMMAND_BYTES = 100;
    private static final int QUEUE_UNITS = 16;
    private static final double MAX_SENT_RATIO = 1.15; // includes all headers
    private static final double MIN_BUSY_SHARE = 0.7;

    /** Round trips in which a leader finds a follower, learns what it lacks, and announces the commit. */
    private static final int SETUP_ROUND_TRIPS = 5;

    private final Cluster cluster;
    private final World world;
    private final SimulatedNetwork network;
    private final Draws draws;
    private final Load load;
    private final Bandwidth bandwidth;
    private final int commandBytes;

    public FullLinks(Cluster cluster, Plan plan, World world, SimulatedNetwork network) {
        this.cluster = cluster;
        this.world = world;
        this.network = network;
        draws = Draws.stream(plan.seed(), "full links");
        RaftConfig config = plan.config();
        load = loadOf(plan.seed());
        commandBytes = draws.nextBoolean() ? config.maxCommandBytes() : (int) draws.between(3 << 10, 8 << 10);
        bandwidth = new Bandwidth(
                draws.between(40 << 10, 64 << 10),
                draws.nextInt(3) * Bandwidth.MAX_DELAY_NANOS / 2,
                draws.logUniform(16 << 10, 256 << 10),
                (long) QUEUE_UNITS * config.maxBatchBytes(),
                /* hasControlStream= */ true);
    }

    /**
     * The options of this seed's cluster.
     *
     * @param windows how many groups' windows {@code maxInflightBytes} is divided into; each must hold a round trip
     */
    public static Plan plan(long seed, int windows) {
        Draws draws = Draws.stream(seed, "unit");
        int unit = List.of(4 << 10, 16 << 10, 128 << 10).get(draws.nextInt(3));
        // A catch-up reads from the disk, but a leader refuses a burst that exceeds its cache.
        long cacheBytes = (long) QUEUE_UNITS * (loadOf(seed) == Load.COMMANDS ? LOAD_BYTES : unit);
        return Plan.scripted(
                        seed,
                        config -> config.maxBatchBytes(unit)
                                .maxCommandBytes(Math.min(LOAD_BYTES, 4 * unit))
                                .maxInflightBytes((long) windows * QUEUE_UNITS * unit)
                                .logCacheBytes(cacheBytes)
                                .pipelining(PipelineConfig.defaults())
                                .snapshots(SnapshotConfig.builder()
                                        .trailingEntries(0)
                                        .chunkBytes(unit)
                                        .build()))
                .with(NetworkProfile.RELIABLE)
                .with(new Plan.Sizes(LOAD_BYTES, loadOf(seed) == Load.SNAPSHOT ? LOAD_BYTES : 0));
    }

    private static Load loadOf(long seed) {
        return Load.values()[Draws.stream(seed, "load").nextInt(Load.values().length)];
    }

    /** Runs the load on a group that has converged under this leader. */
    public void check(RaftNode leader, Coverage coverage) {
        List<RaftNode> followers = new ArrayList<>(cluster.replicas());
        followers.remove(leader);
        int follower = numberOf(followers.get(draws.nextInt(followers.size())));
        if (load != Load.COMMANDS) {
            leaveBehind(leader, follower);
        }
        List<RaftNode> leaders = cluster.leaders();
        List<Long> terms = leaders.stream().map(node -> node.status().term()).toList();
        network.limitAll(() -> bandwidth, draws);
        LimitedLink link = network.limitedLink(numberOf(leader), follower);
        long startNanos = world.nowNanos();
        if (load != Load.COMMANDS) {
            cluster.start(follower);
        }
        CompletableFuture<?> written = write(leader, load == Load.COMMANDS ? LOAD_BYTES : 0);
        await("L3", "the replicas do not converge", () -> {
            requireSame(leaders, terms);
            require("O6", link.dataBytes() <= MAX_SENT_RATIO * LOAD_BYTES, link.dataBytes() + " B are sent");
            return written.isDone() && haveApplied(leader.status().lastIndex());
        });
        written.join();
        requireBusy(link, world.nowNanos() - startNanos);
        await("G2", "the groups do not quiesce", cluster::isQuiescent);
        requireSame(leaders, terms);
        coverage.count(load == Load.COMMANDS ? Counter.LINKS_FILLED : Counter.TRANSFERS_MEASURED);
    }

    private void leaveBehind(RaftNode leader, int follower) {
        cluster.stop(follower);
        for (int left = load == Load.SNAPSHOT ? MIN_COMMAND_BYTES : LOAD_BYTES; left > 0; left -= commandBytes) {
            complete(write(leader, Math.min(left, commandBytes)));
        }
        if (load == Load.SNAPSHOT) {
            complete(leader.snapshots().trigger());
        }
        cluster.advance(SECOND);
    }

    private CompletableFuture<?> write(RaftNode leader, int bytes) {
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int left = bytes; left >= MIN_COMMAND_BYTES; left -= commandBytes) {
            results.add(cluster.write(leader, Math.min(left, commandBytes)));
            cluster.advance(draws.logUniform(1, SECOND / 100));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
    }

    private boolean haveApplied(long index) {
        return cluster.replicas().stream()
                        .filter(node -> node.status().appliedIndex() >= index)
                        .count()
                == 3;
    }

    private void requireSame(List<RaftNode> leaders, List<Long> terms) {
        for (int i = 0; i < leaders.size(); i++) {
            RaftNode leader = leaders.get(i);
            boolean leads = leader.status().isLeader() && leader.status().term() == terms.get(i);
            require("O5", leads, "a leader on server " + numberOf(leader) + " is deposed");
        }
    }

    private void requireBusy(LimitedLink link, long nanos) {
        long setupNanos = SECOND + SETUP_ROUND_TRIPS * 2 * bandwidth.delayNanos();
        require(
                "O7",
                link.busyNanos() >= MIN_BUSY_SHARE * (nanos - setupNanos),
                "the link is busy for " + link.busyNanos() / 1e9 + " of " + nanos / 1e9 + " s");
    }

    private void complete(CompletableFuture<?> request) {
        await("L2", "a request does not complete", request::isDone);
        request.join();
    }

    private void await(String invariant, String problem, BooleanSupplier condition) {
        for (long end = world.nowNanos() + 60 * SECOND; !condition.getAsBoolean(); cluster.advance(SECOND / 50)) {
            require(invariant, world.nowNanos() < end, problem);
        }
    }

    private void require(String invariant, boolean holds, String problem) {
        if (!holds) {
            throw new Violation(
                    invariant,
                    String.format(
                            Locale.ROOT,
                            "%s; the load is %s of %d B, with commands of %d B, over %s",
                            problem,
                            load,
                            LOAD_BYTES,
                            commandBytes,
                            bandwidth));
        }
    }

    private static int numberOf(RaftNode node) {
        return (int) node.identity().node().value();
    }
}
