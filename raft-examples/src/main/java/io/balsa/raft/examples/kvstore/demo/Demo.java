package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.examples.kvstore.client.KvClient;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** The scenario of {@code kvstore demo}, with a check after each step. */
final class Demo {

    private static final int SERVERS = 3;
    private static final int WRITERS = 4;
    private static final int WRITES = 500;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Path directory;
    private final Consumer<String> out;
    private int failedChecks;

    /**
     * The servers keep their files below {@code directory}. {@code out} receives lines with picocli's colour markup.
     */
    Demo(Path directory, Consumer<String> out) {
        this.directory = directory;
        this.out = out;
    }

    /** Runs the scenario, and returns whether all checks passed. */
    boolean run() throws IOException {
        out.accept("@|bold Balsa: three nodes, three processes, real files, HTTP on loopback|@");
        out.accept("election timeout " + ELECTION_TIMEOUT.toMillis() + " ms, files in " + directory);
        String classPath = System.getProperty("java.class.path");
        try (LocalCluster cluster = new LocalCluster(directory, classPath, SERVERS, ELECTION_TIMEOUT)) {
            Thread atExit = new Thread(cluster::close, "kv-demo-shutdown");
            Runtime.getRuntime().addShutdownHook(atExit);
            runScenario(cluster);
            Runtime.getRuntime().removeShutdownHook(atExit);
        }
        out.accept("");
        out.accept(
                failedChecks == 0
                        ? "@|bold,green All checks passed: no acknowledged write was lost.|@"
                        : "@|bold,red " + failedChecks + " checks FAILED.|@");
        return failedChecks == 0;
    }

    private void runScenario(LocalCluster cluster) throws IOException {
        heading("Start");
        long startNanos = System.nanoTime();
        cluster.startAll();
        boolean hasLeader = LocalCluster.await(PATIENCE, () -> cluster.leader() != 0);
        long leader = cluster.leader();
        check(hasLeader, "the nodes are up and node " + leader + " leads, " + since(startNanos) + " after the start");
        if (!hasLeader) {
            return;
        }
        printStatus(cluster);
        Map<String, String> acknowledged = failOver(cluster, leader);
        readFromSurvivors(cluster, leader, acknowledged);
        restartKilledServer(cluster, leader, acknowledged);
    }

    /** Kills the leader during writes. Returns all writes that were acknowledged, before and after the kill. */
    private Map<String, String> failOver(LocalCluster cluster, long leader) {
        heading("Kill the leader under write load");
        try (WriteLoad load = WriteLoad.start(cluster.clients(), WRITERS)) {
            long startNanos = System.nanoTime();
            boolean written = load.awaitMore(WRITES, PATIENCE);
            check(
                    written,
                    load.acknowledgedCount() + " writes acknowledged to " + WRITERS + " clients in "
                            + since(startNanos));
            out.accept("   @|bold,red kill -9|@ node " + leader + ", the leader, while the clients keep writing");
            load.watch();
            cluster.kill(leader);
            Optional<Duration> gap = load.awaitFirst(PATIENCE);
            String after =
                    gap.map(time -> time.toMillis() + " ms after the kill").orElse("never");
            check(gap.isPresent(), "failover: the next write was acknowledged " + after);
            long successor = cluster.leader();
            check(successor != leader && successor != 0, "node " + successor + " leads now");
            check(load.awaitMore(WRITES, PATIENCE), "writes continue on two of three nodes");
            return load.finish();
        }
    }

    private void readFromSurvivors(LocalCluster cluster, long dead, Map<String, String> acknowledged) {
        heading("Read everything back");
        for (long id = 1; id <= SERVERS; id++) {
            if (id != dead) {
                readAll(cluster.client(id), acknowledged, KvClient::get, "linearizable, from node " + id);
            }
        }
    }

    private void restartKilledServer(LocalCluster cluster, long dead, Map<String, String> acknowledged)
            throws IOException {
        heading("Restart node " + dead);
        long committed = cluster.allStats().values().stream()
                .mapToLong(stats -> stats.path("commitIndex").asLong(0))
                .max()
                .orElse(0);
        long startNanos = System.nanoTime();
        cluster.start(dead);
        cluster.awaitUp(dead);
        boolean caughtUp = LocalCluster.await(
                PATIENCE, () -> cluster.stats(dead).path("appliedIndex").asLong(0) >= committed);
        check(
                caughtUp,
                "it caught up with index " + committed + ", " + since(startNanos) + " after the start of its process");
        readAll(cluster.client(dead), acknowledged, KvClient::getLocal, "from its own copy");
        printStatus(cluster);
    }

    private void readAll(
            URI server,
            Map<String, String> acknowledged,
            BiFunction<KvClient, String, Optional<byte[]>> read,
            String how) {
        KvClient client = new KvClient(List.of(server), PATIENCE, KvClient.UnknownOutcome.FAIL);
        long startNanos = System.nanoTime();
        long found = acknowledged.entrySet().stream()
                .filter(entry -> read.apply(client, entry.getKey())
                        .map(value -> new String(value, StandardCharsets.UTF_8))
                        .equals(Optional.of(entry.getValue())))
                .count();
        check(
                found == acknowledged.size(),
                found + " of " + acknowledged.size() + " acknowledged values read back, " + how + ", in "
                        + since(startNanos));
    }

    private void printStatus(LocalCluster cluster) {
        Map<Long, JsonNode> all = cluster.allStats();
        all.forEach((id, stats) -> out.accept(String.format(
                Locale.ROOT,
                "   @|faint node %d: %-9s term %s, committed %s, applied %s|@",
                id,
                stats.path("role").asString(""),
                stats.path("term").asString(""),
                stats.path("commitIndex").asString(""),
                stats.path("appliedIndex").asString(""))));
    }

    private void heading(String title) {
        out.accept("");
        out.accept("@|bold " + title + "|@");
    }

    private void check(boolean passed, String sentence) {
        out.accept((passed ? "   @|green ok|@      " : "   @|bold,red FAILED|@  ") + sentence);
        if (!passed) {
            failedChecks++;
        }
    }

    private static String since(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + " ms";
    }
}
