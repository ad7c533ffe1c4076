package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures what snapshots cost one cluster of the order service, which holds {@code rows} orders. */
record ServiceSnapshots(ProcessGroup group, int rows) {

    static final String CAPTURE = "slowest capture ms";
    static final String FAILED = "failed requests";
    static final String RESTORED = "rows restored";

    private static final long MAX_LOAD_MINUTES = 15;

    /** Loads all nodes until each has completed a snapshot that began under this load. The nodes decide when. */
    Map<String, Double> underLoad(int rate) throws IOException, InterruptedException {
        List<ChildProcess> nodes = group.processes();
        group.askAll("catch-up");
        group.askAll("slowest-capture");
        double term = numbers("term").getMax();
        double applied = numbers("applied").getMax();
        ChildProcess.askAll(nodes, "start mixed " + Math.max(1, rate / nodes.size()) + " " + rows);
        long start = System.nanoTime();
        while (numbers("snapshot-index").getMin() <= applied) {
            if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(MAX_LOAD_MINUTES)) {
                throw new IOException("a node of " + group.label() + " took no snapshot in " + MAX_LOAD_MINUTES
                        + " minutes; raise --rate");
            }
            Seconds.sleep(1);
        }
        LoadResult result = ProcessGroup.endLoad(nodes);
        ChildProcess.askAll(nodes, "stop");
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(CAPTURE, numbers("slowest-capture").getMax());
        values.put(FAILED, numbers("failures").getSum());
        values.put("elections", numbers("term").getMax() - term);
        values.put("requests", result.operations());
        values.put("seconds", result.seconds());
        values.put(ClusterUsage.P50, result.p50());
        values.put(ClusterUsage.P99, result.p99());
        values.put("max us", result.max());
        return values;
    }

    /** Restarts a follower from a snapshot of all rows, in a limited heap. If it exits, it has restored no rows. */
    Map<String, Double> restore(int heapMegabytes) throws IOException, InterruptedException {
        ChildProcess follower = group.awaitFollower();
        follower.ask("catch-up");
        follower.ask("cover");
        ChildProcess restarted = group.replace(
                follower, List.of("-Xmx" + heapMegabytes * 1_000_000L / 1024 + "k", "-XX:+ExitOnOutOfMemoryError"));
        try {
            restarted.ask("catch-up");
            Map<String, Double> values = new LinkedHashMap<>();
            values.put(RESTORED, Double.parseDouble(restarted.ask("rows")));
            values.put("restore ms", Double.parseDouble(restarted.ask("restore-time")));
            values.put("live heap MiB", restarted.memory().liveHeap());
            return Collections.unmodifiableMap(values);
        } catch (IOException exited) {
            System.err.println(exited.getMessage());
            return Map.of(RESTORED, 0.0);
        }
    }

    private DoubleSummaryStatistics numbers(String question) throws IOException {
        return ChildProcess.askAll(group.processes(), question).stream()
                .mapToDouble(Double::parseDouble)
                .summaryStatistics();
    }
}
