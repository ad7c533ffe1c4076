package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code large}: what one large command does to a cluster. */
@Command(
        name = "large",
        description =
                "Commits single large commands on three nodes with default timeouts. Under benchmarks/network/run,"
                        + " the followers share the leader's bandwidth.")
public final class LargeCommand implements Callable<Integer> {

    private static final String SECONDS = "s until applied everywhere";
    private static final String ELECTIONS = "elections";
    private static final String UNREADY = "% of checks with an unready leader";
    private static final String RECEIVED = "bytes received per command byte";
    private static final List<String> FIGURES = List.of(SECONDS, ELECTIONS, UNREADY, RECEIVED);
    private static final int MAX_TRIES = 2;
    private static final long POLL_MILLIS = 50;

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = NodeOption.LARGEST_COMMAND_BYTES;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Commands, one after the other.")
    private int count = 3;

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rounds rounds = new Rounds(FIGURES, MAX_TRIES, processes.calibrator());
        try (Workplace workplace = new Workplace(processes)) {
            ProcessGroup group = workplace.open(Subject.BALSA, Set.of(NodeOption.LARGE_COMMANDS));
            Map<String, Object> facts = processes.state(group, count + " rounds of one command, in new processes");
            for (int round = 1; round <= count; round++) {
                rounds.add(round, group.label(), Setting.of("payloadBytes", payloadBytes), () -> measure(group));
            }
            new Report(List.of(group.label()), Optional.empty(), FIGURES, rounds.measurements())
                    .publish(processes.json(), facts);
        }
        return 0;
    }

    private Map<String, Double> measure(ProcessGroup group) throws IOException, InterruptedException {
        ChildProcess leader = group.awaitLeader();
        List<ChildProcess> followers = new ArrayList<>(group.processes());
        followers.remove(leader);
        Optional<Network> network = Network.current();
        if (network.isPresent()) {
            network.get().limit(followers.stream().map(group::portOf).toList());
        }
        long terms = sum(group.processes(), "term");
        long received = sum(followers, "received");
        long began = System.nanoTime();
        List<Boolean> readiness = new ArrayList<>();

        leader.ask("submit " + payloadBytes);
        Polling.until("the command", POLL_MILLIS, () -> {
            readiness.add(Boolean.parseBoolean(leader.ask("ready")));
            return isAppliedEverywhere(Long.parseLong(leader.ask("submitted")), followers);
        });

        Map<String, Double> values = new LinkedHashMap<>();
        values.put(SECONDS, (double) (System.nanoTime() - began) / TimeUnit.SECONDS.toNanos(1));
        values.put(
                ELECTIONS,
                (double) (sum(group.processes(), "term") - terms)
                        / group.processes().size());
        values.put(UNREADY, 100.0 * readiness.stream().filter(ready -> !ready).count() / readiness.size());
        values.put(RECEIVED, (double) (sum(followers, "received") - received) / followers.size() / payloadBytes);
        return values;
    }

    /** @param index 0 while the command is pending */
    private static boolean isAppliedEverywhere(long index, List<ChildProcess> followers) throws IOException {
        boolean applied = index > 0;
        for (ChildProcess follower : followers) {
            applied = applied && Long.parseLong(follower.ask("applied")) >= index;
        }
        return applied;
    }

    private static long sum(List<ChildProcess> asked, String question) throws IOException {
        long sum = 0;
        for (ChildProcess process : asked) {
            sum += Long.parseLong(process.ask(question));
        }
        return sum;
    }
}
