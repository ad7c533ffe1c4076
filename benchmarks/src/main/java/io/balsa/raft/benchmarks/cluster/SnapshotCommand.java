package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code snapshot}: a snapshot transfer that shares the leader's link with writes. */
@Command(
        name = "snapshot",
        description =
                "Sends a snapshot to a restarted follower, under benchmarks/network/run. The baseline sends as many"
                        + " bytes over one TCP connection.")
public final class SnapshotCommand implements Callable<Integer> {

    private static final String TCP = "tcp";
    private static final String RATE = "Mbit/s";
    private static final String RESENT = "% resent";
    private static final String P50 = "write p50 ms";
    private static final String P99 = "write p99 ms";
    private static final int MIB = 1 << 20;
    private static final long POLL_MILLIS = 20;

    /** More than handshakes and probes take, and less than TCP's first window. */
    private static final int FIRST_BYTES = 8 << 10;

    @Option(
            names = "--state-mib",
            converter = Numbers.Positive.class,
            description = "Snapshot size. A transfer may take 60 s.")
    private int stateMib = 4;

    @Option(names = "--rate", converter = Numbers.Positive.class, description = "Writes per second meanwhile.")
    private int rate = 20;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int count = 3;

    @Option(
            names = "--tries",
            converter = Numbers.Positive.class,
            description = "Maximum consecutive attempts at a round.")
    private int maxTries = 2;

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private interface Transfer {

        /** Starts the transfer, and returns the condition for its end. */
        Polling.Condition start() throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Network network = Network.current()
                .orElseThrow(() ->
                        new ParameterException(spec.commandLine(), "snapshot runs only under benchmarks/network/run"));
        Setting setting = Setting.of("state MiB", stateMib);
        Rounds rounds = new Rounds(List.of(RATE, RESENT, P50, P99), maxTries, processes.calibrator());
        try (Workplace workplace = new Workplace(processes)) {
            List<ProcessGroup> groups = workplace.open(builds.contenders(List.of(Subject.BALSA)), Set.of());
            Map<String, Object> facts =
                    processes.state(groups.get(0), count + " rounds beside " + rate + " writes a second");
            for (int round = 1; round <= count; round++) {
                for (ProcessGroup group : groups) {
                    rounds.add(round, group.label(), setting, () -> sendSnapshot(network, group));
                }
                rounds.add(round, TCP, setting, () -> sendOverTcp(network, groups.get(0)));
            }
            rounds.repeatDisturbed();
            List<String> labels = new ArrayList<>(List.of(TCP));
            groups.forEach(group -> labels.add(group.label()));
            new Report(labels, Optional.of(TCP), List.of(RATE, P50, P99), rounds.measurements())
                    .publish(processes.json(), facts);
        }
        return 0;
    }

    private Map<String, Double> sendSnapshot(Network network, ProcessGroup group)
            throws IOException, InterruptedException {
        ChildProcess leader = group.awaitLeader();
        ChildProcess follower = group.awaitFollower();
        follower.kill();
        leader.ask("fill " + (SnapshotConfig.defaults().trailingEntries() + 1) + " 1");
        long index = Long.parseLong(leader.ask("applied"));
        leader.ask("snapshot " + stateMib);
        return measure(network, group, leader, group.portOf(follower), () -> {
            ChildProcess restarted = group.replace(follower);
            return () -> Long.parseLong(restarted.ask("applied")) >= index;
        });
    }

    private Map<String, Double> sendOverTcp(Network network, ProcessGroup group)
            throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket sender = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket receiver = server.accept()) {
            return measure(network, group, group.awaitLeader(), server.getLocalPort(), () -> {
                Future<?> received =
                        inBackground(() -> receiver.getInputStream().transferTo(OutputStream.nullOutputStream()));
                Future<?> sent = inBackground(() -> {
                    byte[] block = new byte[MIB];
                    for (int i = 0; i < stateMib; i++) {
                        sender.getOutputStream().write(block);
                    }
                    sender.shutdownOutput();
                    return stateMib;
                });
                return () -> sent.isDone() && received.isDone();
            });
        }
    }

    private static <T> Future<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, TCP).start();
        return task;
    }

    /** Times a transfer to this port from its first bytes, while all that the leader sends shares its bandwidth. */
    private Map<String, Double> measure(
            Network network, ProcessGroup group, ChildProcess leader, int port, Transfer transfer)
            throws IOException, InterruptedException {
        List<Integer> limited = new ArrayList<>(List.of(port));
        group.processes().stream()
                .filter(process -> process != leader)
                .map(group::portOf)
                .forEach(limited::add);
        network.setLimited(limited, true);
        leader.ask(LoadOrder.of(LoadKind.POISSON, rate, 256).words());
        try {
            Seconds.sleep(1);
            LoadResult before = LoadResult.ofLine(leader.ask("end"));
            long bytesBefore = network.bytesTo(port);
            Polling.Condition done = transfer.start();
            Polling.until(
                    "the transfer to begin", POLL_MILLIS, () -> network.bytesTo(port) - bytesBefore > FIRST_BYTES);
            long began = System.nanoTime();
            leader.ask("begin");
            Polling.until("the transfer to end", POLL_MILLIS, done);
            double seconds = (System.nanoTime() - began) / 1e9;
            LoadResult during = LoadResult.ofLine(leader.ask("end"));
            return values(seconds, (double) (network.bytesTo(port) - bytesBefore), before, during);
        } finally {
            network.setLimited(limited, false);
            leader.ask("stop");
        }
    }

    private Map<String, Double> values(double seconds, double carried, LoadResult before, LoadResult during) {
        double bytes = (double) stateMib * MIB;
        if (carried < bytes) {
            throw new IllegalStateException("the link carried less than the snapshot");
        }
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(RATE, bytes * 8 / 1e6 / seconds);
        values.put(RESENT, 100 * (carried / bytes - 1));
        values.put(P50, during.p50() / 1e3);
        values.put(P99, during.p99() / 1e3);
        values.put("write p50 before ms", before.p50() / 1e3);
        return values;
    }
}
