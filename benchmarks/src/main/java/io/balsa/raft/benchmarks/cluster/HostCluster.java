package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.node.Counters;
import io.balsa.raft.benchmarks.node.Memory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Three host processes that replicate the same groups, and the measurements on them. Not thread-safe. */
final class HostCluster {

    static final String CPU = "% of a core";
    static final String HEAP = "heap KiB/replica";
    static final String ELECTED = "all have leaders ms";

    private static final long POLL_MILLIS = 50;

    private static final int MAX_TRIES = 5;

    private record Status(int leaders, int leaderless, int quiescent, int stopped) {

        static Status ofLine(String line) {
            double[] numbers = LoadResult.Line.numbers(line, 4);
            return new Status((int) numbers[0], (int) numbers[1], (int) numbers[2], (int) numbers[3]);
        }
    }

    private final ProcessGroup hosts;
    private int groups = 1;

    HostCluster(ProcessGroup hosts) {
        this.hosts = hosts;
    }

    String label() {
        return hosts.label();
    }

    /** Creates groups up to this count, and balances their leaders. */
    void grow(int count) throws IOException, InterruptedException {
        long start = System.nanoTime();
        askAll("grow " + count);
        groups = count;
        double created = millisSince(start);
        balance();
        System.out.printf(
                Locale.ROOT,
                "%s: %d created after %.0f ms, balanced after %.0f ms%n",
                label(),
                count,
                created,
                millisSince(start));
    }

    /** Creates the groups on empty hosts. All creations are requested at once. */
    Map<String, Double> create(int count) throws IOException, InterruptedException {
        if (groups > 1) {
            hosts.startAfresh(); // a disturbed measurement is being repeated
        }
        askAll("leads"); // a host replies once it has started
        Map<String, Double> values = new LinkedHashMap<>();
        long start = System.nanoTime();
        askAll("grow " + count);
        groups = count;
        values.put("all created ms", millisSince(start));
        awaitLeaders(hosts.processes());
        values.put(ELECTED, millisSince(start));
        awaitQuiescence();
        values.put("all quiescent ms", millisSince(start));
        return values;
    }

    private void balance() throws IOException, InterruptedException {
        for (int tries = 0; ; tries++) {
            List<Status> all = awaitLeaders(hosts.processes());
            int share = (groups + all.size() - 1) / all.size();
            if (all.stream().allMatch(status -> status.leaders() <= share)) {
                return;
            }
            if (tries == MAX_TRIES) {
                throw new IllegalStateException("the leaders stay unbalanced: " + all);
            }
            TimeUnit.SECONDS.sleep(tries);
            askAll("balance");
        }
    }

    /** Commits at least this many commands in each group, one at a time. */
    void fill(int entries, int payloadBytes) throws IOException, InterruptedException {
        int failures = 0;
        for (int pass = 0; pass < entries + failures; pass++) {
            awaitLeaders(hosts.processes());
            try {
                if (askAll("commit-once " + payloadBytes).stream()
                                .mapToInt(Integer::parseInt)
                                .sum()
                        != groups) {
                    throw new IllegalStateException("leaders changed");
                }
            } catch (IllegalStateException e) {
                if (++failures == MAX_TRIES) {
                    throw e;
                }
                System.err.println("repeating a command in every group: " + e.getMessage());
            }
        }
        awaitQuiescence();
    }

    /** Loads each busy group at its leader. */
    Map<String, Double> measure(GroupLoad load, double warmupSeconds, double seconds)
            throws IOException, InterruptedException {
        balance();
        askAll("busy " + load.busyGroups());
        Map<String, Double> values = hosts.measure(hosts.processes(), load.order(), warmupSeconds, seconds);
        awaitQuiescence(); // leftover work would slow the next subject
        hosts.awaitIdle();
        return values;
    }

    /** The worst host's usage without traffic. While it settles, the JIT compiler works off its queue and spare threads end. */
    Map<String, Double> idle(int settleSeconds, int seconds) throws IOException, InterruptedException {
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(CPU + ", settling", cpuPercent(settleSeconds));
        values.put(CPU, cpuPercent(seconds));
        for (String threads : askAll("threads")) {
            double[] counts = LoadResult.Line.numbers(threads, 2);
            values.merge("Java threads", counts[0], Math::max);
            values.merge("threads, with the JVM's", counts[1], Math::max);
        }
        addMemory(values);
        return values;
    }

    private double cpuPercent(int seconds) throws IOException, InterruptedException {
        List<String> before = askAll("counters");
        TimeUnit.SECONDS.sleep(seconds);
        List<String> after = askAll("counters");
        double worst = 0;
        for (int i = 0; i < after.size(); i++) {
            worst = Math.max(
                    worst,
                    Counters.ofLine(after.get(i))
                            .minus(Counters.ofLine(before.get(i)))
                            .cpuSeconds());
        }
        return 100 * worst / seconds;
    }

    /** Kills all hosts and starts them again. */
    Map<String, Double> restart() throws IOException, InterruptedException {
        for (ChildProcess host : hosts.processes()) {
            host.kill();
        }
        Map<String, Double> values = new LinkedHashMap<>();
        long start = System.nanoTime();
        hosts.start();
        askAll("leads"); // a host replies once it has started
        values.put("all open ms", millisSince(start));
        awaitLeaders(hosts.processes());
        values.put(ELECTED, millisSince(start));
        awaitQuiescence();
        values.put("all quiescent ms", millisSince(start));
        addMemory(values);
        return values;
    }

    private void addMemory(Map<String, Double> values) throws IOException {
        for (ChildProcess host : hosts.processes()) {
            Memory memory = host.memory();
            values.merge(HEAP, memory.liveHeap() * 1024 / groups, Math::max);
            values.merge("live heap MiB", memory.liveHeap(), Math::max);
            values.merge("direct MiB", memory.direct(), Math::max);
            values.merge("peak resident MiB", memory.peakResident(), Math::max);
        }
    }

    /** Fails a host while all groups are quiescent, waits until the others lead them all, and restarts it. */
    Map<String, Double> failOver(int trial, Signal signal) throws IOException, InterruptedException {
        awaitQuiescence();
        balance();
        List<ChildProcess> survivors = new ArrayList<>(hosts.processes());
        int index = trial % survivors.size();
        Map<String, Double> values = new LinkedHashMap<>();
        values.put("leaders lost", (double) awaitQuiescence().get(index).leaders());
        ChildProcess victim = survivors.remove(index);
        long start = System.nanoTime();
        try {
            victim.signal(signal.name());
            awaitLeaders(survivors);
            double millis = millisSince(start);
            values.put(ELECTED, millis);
            values.put(
                    "election timeouts",
                    millis / RaftConfig.defaults().electionTimeout().toMillis());
        } finally {
            hosts.replace(victim);
        }
        return values;
    }

    private List<Status> awaitLeaders(List<ChildProcess> among) throws IOException, InterruptedException {
        return await(among, "have a leader", status -> status.leaderless() == 0);
    }

    private List<Status> awaitQuiescence() throws IOException, InterruptedException {
        return await(hosts.processes(), "are quiescent", status -> status.quiescent() == groups);
    }

    /** Waits until these hosts lead all groups and each meets the condition. */
    private List<Status> await(List<ChildProcess> among, String goal, Predicate<Status> condition)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            List<Status> all = ChildProcess.askAll(among, "status").stream()
                    .map(Status::ofLine)
                    .toList();
            if (all.stream().anyMatch(status -> status.stopped() > 0)) {
                throw new IllegalStateException("replicas have stopped: " + all);
            }
            if (all.stream().mapToInt(Status::leaders).sum() == groups
                    && all.stream().allMatch(condition)) {
                return all;
            }
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(Polling.TIMEOUT_SECONDS)) {
                throw new IllegalStateException(String.format(
                        Locale.ROOT,
                        "not all %d groups %s after %d s: %s",
                        groups,
                        goal,
                        Polling.TIMEOUT_SECONDS,
                        all));
            }
            // A status visits every group, so long waits poll less often. That adds at most 2% to the measured time.
            TimeUnit.MILLISECONDS.sleep(Math.max(POLL_MILLIS, (long) millisSince(start) / 50));
        }
    }

    private List<String> askAll(String request) throws IOException {
        return ChildProcess.askAll(hosts.processes(), request);
    }

    private static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
