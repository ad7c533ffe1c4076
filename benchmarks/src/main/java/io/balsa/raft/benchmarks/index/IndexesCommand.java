package io.balsa.raft.benchmarks.index;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.index.TicketOrders.Indexes;
import io.balsa.raft.benchmarks.index.TicketOrders.Write;
import io.balsa.raft.benchmarks.index.TicketOrders.Writes;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Directories;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.OutputFile;
import io.balsa.raft.benchmarks.support.SoleNode;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Option;

/** {@code indexes}: the apply thread's CPU time and the heap of a table with two indexes, on one node in this process. */
@Command(name = "indexes", description = "Declared indexes beside hand-kept index tables.")
public final class IndexesCommand implements Callable<Integer> {

    private static final String INSERT = "CPU us/insert";
    private static final String ONE_KEY = "CPU us/update of one key";
    private static final String NO_KEY = "CPU us/update of no key";
    private static final String REMOVE = "CPU us/removal";
    private static final String HEAP = "heap MiB";
    private static final String RESTORE = "restore CPU s";
    private static final List<String> COMPARED = List.of(INSERT, ONE_KEY, NO_KEY, REMOVE, HEAP, RESTORE);
    private static final int WRITES_PER_COMMAND = 200;
    private static final int WARM_UP_ROWS = 100_000;

    @Option(names = "--rows", converter = Numbers.Positive.class, description = "Size of the table.")
    private int rows = 1_000_000;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int rounds = 3;

    @Option(
            names = "--json",
            converter = OutputFile.class,
            paramLabel = "FILE",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Write every round, medians and ratios.")
    private Optional<Path> json = Optional.empty();

    private final Set<Long> answers = new HashSet<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (Indexes indexes : Indexes.values()) {
            var _ = measure(indexes, Math.min(rows, WARM_UP_ROWS));
        }
        answers.clear();
        Rounds results = new Rounds(COMPARED, 1);
        for (int round = 1; round <= rounds; round++) {
            for (Indexes indexes : Indexes.values()) {
                results.add(round, indexes.toString(), Setting.of("rows", rows), () -> measure(indexes, rows));
            }
        }
        if (answers.size() != 1) {
            throw new IllegalStateException("the subjects find different numbers of orders: " + answers);
        }
        List<String> subjects =
                Stream.of(Indexes.values()).map(Indexes::toString).toList();
        new Report(subjects, Optional.of(Indexes.HAND_KEPT.toString()), COMPARED, results.measurements())
                .publish(json, Map.of("command", "indexes"));
        return 0;
    }

    private Map<String, Double> measure(Indexes indexes, int size) throws IOException {
        Path dir = Files.createTempDirectory("balsa-benchmark-");
        try {
            Map<String, Double> values = new LinkedHashMap<>();
            List<Long> ids = new ArrayList<>(LongStream.range(0, size).boxed().toList());
            fill(indexes, dir, ids, values);
            TicketOrders restored = new TicketOrders(indexes);
            try (LocalNetwork network = new LocalNetwork(1);
                    RaftNode node = SoleNode.start(restored, dir, network)) {
                answers.add(TicketOrders.PROTOCOL
                        .client(node)
                        .read(ReadPolicy.LINEARIZABLE, TicketOrders.eventOf(0))
                        .join());
                values.put(RESTORE, restored.restoreNanos() / 1e9);
                values.put(REMOVE, write(node, Write.REMOVE, someOf(ids)));
            }
            return values;
        } finally {
            Directories.delete(dir);
        }
    }

    private static void fill(Indexes indexes, Path dir, List<Long> ids, Map<String, Double> values) {
        long heapBefore = liveHeap();
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = SoleNode.start(new TicketOrders(indexes), dir, network)) {
            values.put(INSERT, write(node, Write.INSERT, ids));
            Collections.shuffle(ids, new Random(1));
            values.put(ONE_KEY, write(node, Write.UPDATE_ONE_KEY, someOf(ids)));
            values.put(NO_KEY, write(node, Write.UPDATE_NO_KEY, someOf(ids)));
            var _ = node.snapshots().trigger().join();
            values.put(HEAP, (liveHeap() - heapBefore) / (double) (1 << 20));
        }
    }

    private static List<Long> someOf(List<Long> ids) {
        return ids.subList(0, (ids.size() + 4) / 5);
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Returns the CPU time of one write, in microseconds. */
    private static double write(RaftNode node, Write write, List<Long> ids) {
        long nanos = 0;
        for (int from = 0; from < ids.size(); from += WRITES_PER_COMMAND) {
            List<Long> some = ids.subList(from, Math.min(from + WRITES_PER_COMMAND, ids.size()));
            nanos += TicketOrders.PROTOCOL
                    .client(node)
                    .propose(new Writes(write, List.copyOf(some)))
                    .join();
        }
        return nanos / 1e3 / ids.size();
    }
}
