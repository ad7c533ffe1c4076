package io.balsa.raft.testkit.world;

import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The faults of the lost-disks scenarios of hosts and of self-managed nodes. All servers but one lose their disks again and
 * again, also while one of them copies the log, and the survivor is often down. No second history may start (H3). The oracle checks that no
 * leader lacks a committed entry, and that the survivor keeps its log.
 *
 * <p>An oracle cannot follow a second history, which the victims could start if they are all the initial voters. With the automatic bootstrap,
 * the faults therefore always leave one victim that knows of the first history.
 */
public final class DiskLosses {

    /** How the cluster was bootstrapped. */
    public enum Origin {
        AUTOMATIC,
        EXPLICIT,
        /** A release without history ids wrote the first entries, so they name no store. */
        UPGRADED;

        public static Origin draw(Draws draws) {
            return values()[draws.nextInt(values().length)];
        }
    }

    /** The servers of one group, numbered from 1. */
    public interface Servers {

        /** Starts the server, unless it is running. An empty server may join, or get its first arguments. */
        void start(int id);

        /** Crashes the server if it is running. */
        void crash(int id);

        /** Gives the stopped server an empty disk. */
        void wipe(int id);

        /** The server's node, if it is running. */
        Optional<RaftNode> node(int id);

        NodeId nodeId(int id);

        InformedStores informedStores();

        void advance(long nanos);

        /** Called when only the survivor has the whole log, and another server has copied a part of the log or nothing. */
        void onMajorityWiped(boolean duringCopy);
    }

    /** The share of the seeds that end with these faults. */
    public static final double SHARE = 1 / 6.0;

    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;

    private final Servers servers;
    private final Draws draws;
    private final Origin origin;
    private final int survivor;
    private final List<Integer> victims;
    private final Optional<String> history;

    /** All servers must be running, and have the whole log. */
    public DiskLosses(Servers servers, Draws draws, Origin origin, int count, int survivor) {
        this.servers = servers;
        this.draws = draws;
        this.origin = origin;
        this.survivor = survivor;
        victims = IntStream.rangeClosed(1, count)
                .filter(id -> id != survivor)
                .boxed()
                .toList();
        history = servers.node(survivor).orElseThrow().historyId();
        history.ifPresent(servers.informedStores()::expect);
    }

    /**
     * Runs a few rounds, and leaves all servers running.
     *
     * @param bootstrapNanos the time in which empty servers would bootstrap
     */
    public void run(long bootstrapNanos) {
        for (int round = 2 + draws.nextInt(2); round > 0 && startAll(); round--) {
            loseDisks();
            watchUntil(() -> false, bootstrapNanos, 50 * MILLISECOND);
        }
        startAll();
        watchUntil(() -> false, 3 * SECOND, 50 * MILLISECOND);
    }

    /** Starts all servers. Returns whether each victim now knows of the history, so that another disk may be lost. */
    private boolean startAll() {
        servers.start(survivor);
        victims.forEach(servers::start);
        return watchUntil(() -> victims.stream().allMatch(this::mustRefuseBootstrap), 10 * SECOND, 50 * MILLISECOND);
    }

    /** Wipes a server and lets it copy a prefix. Then the survivor stops, and the other servers are wiped or stopped. */
    private void loseDisks() {
        watchUntil(
                () -> false,
                300 * MILLISECOND,
                50 * MILLISECOND); // lets all servers store their evidence of the history
        int copier = victims.get(draws.nextInt(victims.size()));
        List<Integer> others = victims.stream().filter(id -> id != copier).toList();
        PipelineConfig narrow = new PipelineConfig(1, 1 + draws.nextInt(2));
        servers.node(survivor).ifPresent(node -> node.pipelining(narrow));
        others.forEach(id -> servers.node(id).ifPresent(node -> node.pipelining(narrow)));
        long whole = lastIndex(survivor);
        wipe(copier);
        int prefix = draws.nextInt(5);
        watchUntil(() -> mustRefuseBootstrap(copier) && lastIndex(copier) >= prefix, 3 * SECOND, MILLISECOND);
        if (draws.chance(0.8)) {
            servers.crash(survivor);
        }
        others.forEach(servers::crash);
        boolean isInformed = mustRefuseBootstrap(copier);
        watchUntil(() -> false, 300 * MILLISECOND, 50 * MILLISECOND);
        long copied = lastIndex(copier);
        if (draws.nextBoolean()) {
            servers.crash(copier);
            servers.start(copier);
        }
        if (isInformed && draws.chance(0.8)) {
            others.forEach(this::wipe);
            if (copied < whole) {
                servers.onMajorityWiped(/* duringCopy= */ copied > 0);
            }
        }
    }

    private void wipe(int id) {
        servers.crash(id);
        servers.wipe(id);
        servers.start(id);
    }

    private long lastIndex(int id) {
        return servers.node(id).map(node -> node.status().lastIndex()).orElse(0L);
    }

    private boolean mustRefuseBootstrap(int id) {
        return origin == Origin.EXPLICIT
                || lastIndex(id) > 0
                || (servers.node(id).isPresent() && servers.informedStores().hasHeard(servers.nodeId(id)));
    }

    /** Returns whether the condition came true in time. */
    private boolean watchUntil(BooleanSupplier condition, long maxNanos, long stepNanos) {
        for (long waited = 0; waited < maxNanos && !condition.getAsBoolean(); waited += stepNanos) {
            servers.advance(stepNanos);
            requireFirstHistory(survivor);
            victims.forEach(this::requireFirstHistory);
        }
        return condition.getAsBoolean();
    }

    private void requireFirstHistory(int id) {
        Optional<String> own = servers.node(id).flatMap(RaftNode::historyId);
        if (own.isPresent() && !own.equals(history)) {
            throw new Violation("H3", "server " + id + " has the history " + own + " instead of " + history);
        }
    }
}
