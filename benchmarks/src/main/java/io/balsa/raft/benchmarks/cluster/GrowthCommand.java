package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.File;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code growth}: what a large state costs in snapshots, catch-up, restart time and disk space. */
@Command(
        name = "growth",
        description =
                "Writes cheap commands to three nodes with a large state and default settings. Needs twelve times the state in disk space.")
public final class GrowthCommand implements Callable<Integer> {

    private static final String WRITTEN = "snapshot bytes per command byte";
    private static final String SENT = "bytes received per missed byte";
    private static final String RESTORE = "restart without replay s";
    private static final String RESTART = "restart with longest replay s";
    private static final String DISK = "peak disk per state byte";
    private static final List<String> FIGURES = List.of(WRITTEN, SENT, RESTORE, RESTART, DISK);
    private static final int MIB = 1 << 20;
    private static final int STEPS_PER_STATE = 200;
    private static final long POLL_MILLIS = 20;

    @Option(names = "--state-mib", split = ",", converter = Numbers.Positive.class, description = "Snapshot sizes.")
    private List<Integer> statesMib = List.of(200, 2000);

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = 100;

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rounds rounds = new Rounds(FIGURES, 1);
        Map<String, Object> facts = Map.of();
        String label = "";
        for (int stateMib : statesMib) {
            try (Workplace workplace = new Workplace(processes)) {
                ProcessGroup group = workplace.open(Subject.BALSA, Set.of());
                label = group.label();
                facts = processes.state(group, "commands of " + payloadBytes + " bytes");
                rounds.addOnce(label, Setting.of("state MiB", stateMib), new Run(group, stateMib)::measure);
            }
        }
        new Report(List.of(label), Optional.empty(), FIGURES, rounds.measurements()).publish(processes.json(), facts);
        return 0;
    }

    private static long number(ChildProcess process, String question) throws IOException {
        return Long.parseLong(process.ask(question));
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long sizeOf(File file) {
        File[] children = file.listFiles();
        long bytes = children == null ? file.length() : 0;
        for (int i = 0; children != null && i < children.length; i++) {
            bytes += sizeOf(children[i]);
        }
        return bytes;
    }

    /** The measurements at one size. They follow one follower. */
    private final class Run {
        private final ProcessGroup group;
        private final int stateMib;
        private final double stateBytes;
        private ChildProcess follower;

        Run(ProcessGroup group, int stateMib) throws IOException, InterruptedException {
            this.group = group;
            this.stateMib = stateMib;
            stateBytes = (double) stateMib * MIB;
            follower = group.awaitFollower();
        }

        Map<String, Double> measure() throws IOException, InterruptedException {
            LongAccumulator peakBytes = new LongAccumulator(Math::max, 0);
            List<File> directories = group.processes().stream()
                    .map(process -> group.directoryOf(process).toFile())
                    .toList();
            Timer sampler = new Timer("disk", true);
            sampler.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            directories.forEach(directory -> peakBytes.accumulate(sizeOf(directory)));
                        }
                    },
                    0,
                    POLL_MILLIS);
            try {
                Map<String, Double> values = new LinkedHashMap<>();
                group.askAll("pad " + stateMib);
                writeStep();
                group.askAll("cover");
                long first = number(follower, "snapshot-index");
                writeUntilSnapshot();
                long interval = (writeUntilSnapshot() - first) / 2;
                values.put(WRITTEN, stateBytes / interval / payloadBytes);
                values.put(SENT, absence());
                follower.ask("cover");
                values.put(RESTORE, restart());
                writeUpTo(number(follower, "snapshot-index") + interval * 95 / 100);
                values.put(RESTART, restart());
                values.put(DISK, peakBytes.get() / stateBytes);
                return values;
            } finally {
                sampler.cancel();
            }
        }

        /** Returns the leader's applied index. */
        private long writeStep() throws IOException, InterruptedException {
            ChildProcess leader = group.awaitLeader();
            leader.ask("fill " + (long) (stateBytes / STEPS_PER_STATE / payloadBytes) + " " + payloadBytes);
            return number(leader, "applied");
        }

        private void writeUpTo(long index) throws IOException, InterruptedException {
            long applied = writeStep();
            while (applied < index) {
                applied = writeStep();
            }
        }

        /** Returns the index of the follower's next snapshot. */
        private long writeUntilSnapshot() throws IOException, InterruptedException {
            long before = number(follower, "snapshot-index");
            while (number(follower, "snapshot-index") == before) {
                writeStep();
            }
            return number(follower, "snapshot-index");
        }

        /** The follower misses almost a tenth of the state, and the leader then takes a snapshot. */
        private double absence() throws IOException, InterruptedException {
            follower.ask("catch-up");
            long before = number(follower, "applied");
            ChildProcess leader = group.awaitLeader();
            follower.kill();
            leader.ask("fill " + (long) (0.09 * stateBytes / payloadBytes) + " " + payloadBytes);
            long missed = number(leader, "cover") - before;
            restart();
            return (double) number(follower, "received") / missed / payloadBytes;
        }

        /** Returns the seconds from the start of the follower's JVM until it is ready and has applied everything. */
        private double restart() throws IOException, InterruptedException {
            follower.kill();
            group.awaitIdle();
            long began = System.nanoTime();
            follower = group.replace(follower);
            follower.ask("pad " + stateMib);
            follower.ask("catch-up");
            Polling.until("readiness", POLL_MILLIS, () -> Boolean.parseBoolean(follower.ask("ready")));
            return (double) (System.nanoTime() - began) / TimeUnit.SECONDS.toNanos(1);
        }
    }
}
