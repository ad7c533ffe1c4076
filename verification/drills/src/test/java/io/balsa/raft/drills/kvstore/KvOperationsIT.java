package io.balsa.raft.drills.kvstore;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Numbers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs rounds of operations on real processes under load. A round performs every {@link Step} once, in random order, and
 * ends with a linearizability check.
 *
 * <p>{@code -Doperations.duration=15m} starts further rounds for that long. {@code -Doperations.seed=N} fixes the order
 * and the choices, but not timing or who wins an election. Odd seeds forward writes; even seeds redirect clients. A failed
 * run keeps its logs, data and history.
 */
@Tag("soak")
@DisplayName("KvOperationsIT: A cluster of real processes under mixed operations")
class KvOperationsIT {

    private static final long SEED = Numbers.parseLong(System.getProperty("operations.seed", "1"));
    private static final Duration DURATION = Durations.parse(System.getProperty("operations.duration", "0"));
    private static final int PUTS_PER_STEP = 20;

    private enum Step {
        ADD,
        REMOVE,
        REPLACE,
        READDRESS,
        WIPE,
        TRANSFER,
        KILL
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Random random = new Random(SEED);
    private final Map<String, String> written = new TreeMap<>();
    private OperatedCluster cluster;
    private RecordedLoad load;

    @Test
    @DisplayName("stays linearizable, and commits whenever a majority runs")
    void staysLinearizable() throws IOException {
        try (LocalCluster processes = new LocalCluster(directory, Jar.path().toString(), options())) {
            cluster = new OperatedCluster(processes);
            long start = System.nanoTime();
            int round = 0;
            try {
                cluster.start(List.of(1L, 2L, 3L));
                do {
                    runRound(++round);
                } while (System.nanoTime() - start < DURATION.toNanos());
                new Operator(processes).assertNothingMissing(cluster.running(), written);
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "round %d of -Doperations.seed=%d: %s%nlogs, data and history.txt: %s%n%s"
                                .formatted(round, SEED, e.getMessage(), directory, cluster.diagnosis()),
                        e);
            }
        }
    }

    private static LocalCluster.Options options() {
        LocalCluster.Options options = LocalCluster.Options.of(3, Duration.ofMillis(800))
                .withExtras("--snapshot-every", "100", "--snapshot-trailing", "20");
        return SEED % 2 == 0 ? options : options.withExtras("--forward");
    }

    private void runRound(int round) throws IOException {
        List<Step> steps = shuffled(List.of(Step.values()));
        if (steps.indexOf(Step.REMOVE) < steps.indexOf(Step.ADD)) { // two voters would tolerate no failure
            Collections.swap(steps, steps.indexOf(Step.REMOVE), steps.indexOf(Step.ADD));
        }
        load = new RecordedLoad("round-" + round + "-", cluster.clients(), random);
        try {
            awaitProgress();
            for (Step step : steps) {
                long leader = cluster.leader();
                cluster.note(step + " with leader " + leader + " of " + cluster.running());
                perform(step, leader);
                awaitProgress();
            }
            written.putAll(load.verify(OperatedCluster.PATIENCE));
            System.out.println("seed " + SEED + ", round " + round + " " + steps + ": " + load);
        } finally {
            load.close();
            load.writeHistory(directory.resolve("history.txt"));
        }
    }

    private void perform(Step step, long leader) throws IOException {
        List<Long> nodes = shuffled(cluster.running());
        long follower = nodes.get(nodes.get(0) == leader ? 1 : 0);
        switch (step) {
            case ADD -> cluster.add(follower);
            case REMOVE -> cluster.remove(nodes.get(0));
            case REPLACE -> replaceWhileAbsent(nodes.get(0), nodes.get(1), nodes.get(2));
            case READDRESS -> readdress(nodes.get(0));
            case WIPE -> cluster.wipe(nodes.get(0), nodes.get(1));
            case TRANSFER -> cluster.transfer(follower);
            case KILL -> restart(random.nextInt(3) == 0 ? nodes : List.of(leader));
        }
    }

    /**
     * One node misses a replacement. Afterwards the majority needs both that node and the new member, which the node
     * does not know.
     */
    private void replaceWhileAbsent(long absent, long replaced, long witness) throws IOException {
        cluster.kill(absent);
        cluster.transfer(cluster.replace(replaced, witness));
        cluster.kill(witness);
        cluster.start(List.of(absent));
        awaitProgress();
        cluster.start(List.of(witness));
    }

    private void readdress(long id) throws IOException {
        cluster.kill(id);
        cluster.move(id);
        if (random.nextBoolean()) {
            cluster.readdress(id);
            cluster.start(List.of(id));
        } else {
            cluster.start(List.of(id));
            cluster.readdress(id);
        }
    }

    private void restart(List<Long> ids) throws IOException {
        ids.forEach(cluster::kill);
        if (!cluster.running().isEmpty()) {
            awaitProgress();
        }
        cluster.start(ids);
    }

    private void awaitProgress() {
        load.target(cluster.clients());
        long goal = load.acknowledged() + PUTS_PER_STEP;
        cluster.await("writes to commit", () -> load.acknowledged() >= goal ? "" : load.toString());
        cluster.awaitAgreement();
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> shuffled = new ArrayList<>(items);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
