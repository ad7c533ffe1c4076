package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.Arrivals;
import io.balsa.raft.benchmarks.load.Arrivals.Outcomes;
import io.balsa.raft.benchmarks.load.Arrivals.Phase;
import io.balsa.raft.benchmarks.load.BulkLoad;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** One cluster and its load. Every node gets the schedule and sends requests only while it leads, so the load follows the leader. */
final class OverloadTurn {

    static final String USEFUL = "useful commits/s";
    static final String CAPACITY = "capacity, commits/s";
    static final String SHARE = "% of capacity in time";
    static final String SLOWEST_READ = "slowest read ms";
    static final String COMMITS = "commits/s";
    static final int NORMAL_RATE = 50;

    private static final int SLOW_COST_MILLIS = 50;
    private static final int READ_RATE = 10;
    private static final int CLIENT_MAX_PENDING = 16_384; // the client's default
    private static final int SCHEDULE_DELIVERY_MILLIS = 300;
    private static final double NORMAL_SECONDS = 2;
    private static final double RECOVERY_SECONDS = 5;
    private static final double SLOW_SECONDS = 18;
    private static final double FULL_SERVICE_LATENCY_SECONDS = 0.5;
    private static final double CAPACITY_WARMUP_SECONDS = 5;
    private static final double CAPACITY_SECONDS = 6;
    private static final int BULK_COMMANDS = 25_000;
    private static final LoadOrder SATURATION =
            new LoadOrder(Setting.of("concurrency", 512), Operation.COMMIT, "saturate 512", Set.of());

    private final ProcessGroup group;
    private final List<ChildProcess> nodes;
    private final List<ChildProcess> writers;
    private final ChildProcess firstLeader;
    private long startEpochMillis;

    OverloadTurn(Workplace workplace, ProcessGroup group, OverloadSetup setup)
            throws IOException, InterruptedException {
        this.group = group;
        nodes = group.processes();
        group.askAll("cost " + setup.costMillis());
        firstLeader = group.awaitLeader();
        if (setup == OverloadSetup.BALSA_REMOTE) {
            writers = List.of(workplace.startClient(group, CLIENT_MAX_PENDING, Arrivals.DEADLINE));
            writers.get(0).ask("commit");
        } else {
            writers = nodes;
            firstLeader.ask("commit");
        }
    }

    /** The first half of a burst only fills the queues, so the rate and the health are those of the second. */
    Map<String, Double> burst(long seed, int rate, int seconds) throws IOException, InterruptedException {
        double middle = NORMAL_SECONDS + seconds / 2.0;
        double end = NORMAL_SECONDS + seconds;
        double recovered = end + RECOVERY_SECONDS;
        Arrivals commands = Arrivals.poisson(
                seed,
                new Phase(NORMAL_RATE, NORMAL_SECONDS),
                new Phase(rate, end),
                new Phase(NORMAL_RATE, recovered + 1));
        Arrivals queries = Arrivals.poisson(-seed, new Phase(READ_RATE, end));
        begin(commands);
        offer(nodes, "reads", queries);
        Map<String, Double> health = group.isOtherLibrary() ? Map.of() : pollHealth(middle, end);
        Outcomes writes = commands.outcomes(ChildProcess.askAll(writers, "outcomes writes"));
        Outcomes reads = queries.outcomes(ChildProcess.askAll(nodes, "outcomes reads"));
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(USEFUL, writes.usefulPerSecond(middle, end));
        values.put("p50 5 s after ms", writes.millis(0.5, recovered, recovered + 1));
        values.put(SLOWEST_READ, reads.millis(1, NORMAL_SECONDS, end));
        values.putAll(health);
        return values;
    }

    Map<String, Double> slowLeader(long seed) throws IOException, InterruptedException {
        double end = NORMAL_SECONDS + SLOW_SECONDS;
        double lastSeconds = end - 3;
        Arrivals commands = Arrivals.poisson(seed, new Phase(NORMAL_RATE, end));
        begin(commands);
        sleepUntil(NORMAL_SECONDS);
        firstLeader.ask("cost " + SLOW_COST_MILLIS);
        Outcomes writes = commands.outcomes(ChildProcess.askAll(writers, "outcomes writes"));
        double restored = Math.max(NORMAL_SECONDS, writes.lastSlowerThan(FULL_SERVICE_LATENCY_SECONDS));
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(USEFUL, writes.usefulPerSecond(lastSeconds, end));
        values.put("seconds to full service", restored < lastSeconds ? restored - NORMAL_SECONDS : Double.NaN);
        return values;
    }

    /** Measures the capacity with a closed loop, and then offers twice as much. As in a burst, the second half counts. */
    Map<String, Double> twiceCapacity(long seed, int seconds) throws IOException, InterruptedException {
        double capacity = Objects.requireNonNull(group.measure(SATURATION, CAPACITY_WARMUP_SECONDS, CAPACITY_SECONDS)
                .get(COMMITS));
        Arrivals commands = Arrivals.poisson(seed, new Phase((int) Math.ceil(2 * capacity), seconds));
        Arrivals queries = Arrivals.poisson(-seed, new Phase(READ_RATE, seconds));
        begin(commands);
        offer(nodes, "reads", queries);
        double useful = commands.outcomes(ChildProcess.askAll(writers, "outcomes writes"))
                .usefulPerSecond(seconds / 2.0, seconds);
        Outcomes reads = queries.outcomes(ChildProcess.askAll(nodes, "outcomes reads"));
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(SHARE, 100 * useful / capacity);
        values.put(CAPACITY, capacity);
        values.put(USEFUL, useful);
        values.put(SLOWEST_READ, reads.millis(1, seconds / 2.0, seconds));
        return values;
    }

    Map<String, Double> bulkLoad(int seconds) throws IOException {
        BulkLoad load =
                BulkLoad.ofLine(firstLeader.ask("bulk-load " + BULK_COMMANDS + " " + Duration.ofSeconds(seconds)));
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(SLOWEST_READ, load.slowestReadMillis());
        values.put(COMMITS, load.commitsPerSecond());
        values.put("failed commands", load.failedCommands());
        return values;
    }

    /** Starts the clock that all schedules of this turn share. */
    private void begin(Arrivals commands) throws IOException {
        startEpochMillis = System.currentTimeMillis() + SCHEDULE_DELIVERY_MILLIS;
        offer(writers, "writes", commands);
    }

    private void offer(List<ChildProcess> senders, String kind, Arrivals arrivals) throws IOException {
        ChildProcess.askAll(senders, "offer " + kind + " " + startEpochMillis + " " + arrivals.toWord());
    }

    private Map<String, Double> pollHealth(double from, double to) throws IOException, InterruptedException {
        int polls = 20;
        int overloaded = 0;
        int ready = 0;
        for (int poll = 0; poll < polls; poll++) {
            sleepUntil(from + (to - from) * poll / polls);
            overloaded += ChildProcess.askAll(nodes, "overloaded").contains("true") ? 1 : 0;
            ready += ChildProcess.askAll(nodes, "ready").contains("false") ? 0 : 1;
        }
        return Map.of("% of time OVERLOADED", 100.0 * overloaded / polls, "% of time all ready", 100.0 * ready / polls);
    }

    private void sleepUntil(double second) throws InterruptedException {
        Seconds.sleep(second - (System.currentTimeMillis() - startEpochMillis) / 1e3);
    }

    long term() throws IOException {
        return ChildProcess.askAll(nodes, "term").stream()
                .mapToLong(Long::parseLong)
                .reduce(0, Math::max);
    }

    /** An orderly close would wait for the backlog. */
    void kill() throws InterruptedException {
        nodes.forEach(ChildProcess::destroy); // at once, or the others would log the loss of each
        for (List<ChildProcess> processes : List.of(writers, nodes)) {
            for (ChildProcess process : processes) {
                process.kill();
            }
        }
    }
}
