package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.measure.Compilations;
import io.balsa.raft.benchmarks.measure.Machine;
import io.balsa.raft.benchmarks.node.Counters;
import io.balsa.raft.benchmarks.node.Memory;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.NodeProcess;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The processes of one subject. For one thread. */
final class ProcessGroup implements AutoCloseable {

    private static final long ASK_MILLIS = 100;
    private static final long LOOK_MILLIS = 10;
    private static final long IDLE_CPU_MILLIS = ASK_MILLIS / 5;
    private static final int MAX_IDLE_POLLS = 100;

    private final String label;
    private final Subject subject;
    private final String classPath;
    private final Path dir;
    private final ProcessOptions options;
    private final Set<NodeOption> nodeOptions;
    private final List<Integer> ports;
    private final Map<Integer, ChildProcess> processes = new TreeMap<>(); // by id, those that can be talked to

    /** A group that does not run yet. */
    ProcessGroup(Contender contender, Path dir, ProcessOptions options, Set<NodeOption> nodeOptions)
            throws IOException {
        label = contender.label();
        subject = contender.subject();
        classPath = ClassPaths.of(contender, dir);
        this.dir = dir;
        this.options = options;
        this.nodeOptions = nodeOptions;
        ports = freePorts(subject.processes());
    }

    /** Another program may take a port before our process binds it. Our process then reports that and exits. */
    static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                sockets.add(socket);
                ports.add(socket.getLocalPort());
            }
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
        return ports;
    }

    /** Starts all processes, which find what earlier ones left. */
    void start() throws IOException {
        for (int id = 1; id <= subject.processes(); id++) {
            start(id, List.of());
        }
    }

    /** Kills all processes, sets their files aside, and starts them on empty directories. */
    void startAfresh() throws IOException, InterruptedException {
        Path aside = Files.createTempDirectory(dir, "discarded");
        for (Map.Entry<Integer, ChildProcess> process : processes.entrySet()) {
            process.getValue().kill();
            String name = label + "-" + process.getKey();
            Files.move(dir.resolve(name), aside.resolve(name));
        }
        start();
    }

    private ChildProcess start(int id, List<String> moreFlags) throws IOException {
        String name = label + "-" + id;
        NodeProcess.ServerFiles files = new NodeProcess.ServerFiles(dir.resolve(name), options.syncDelay());
        List<String> arguments = NodeProcess.arguments(subject, id, ports, files, nodeOptions);
        List<String> flags = new ArrayList<>(options.jvm());
        flags.addAll(moreFlags);
        if (nodeOptions.contains(NodeOption.COMPILATION_LOG)) {
            flags.add(Compilations.logFlag(compilationLog(id)));
        }
        ChildProcess process = ChildProcess.start(name, flags, classPath, NodeProcess.class, arguments);
        processes.put(id, process);
        return process;
    }

    /** The file of {@link NodeOption#COMPILATION_LOG}. */
    Path compilationLog(int id) {
        return dir.resolve(label + "-" + id + ".compilations");
    }

    /** The running processes, by id. */
    List<ChildProcess> processes() {
        return List.copyOf(processes.values());
    }

    /** Kills a process if it still runs, and starts another on its files. */
    ChildProcess replace(ChildProcess process) throws IOException, InterruptedException {
        return replace(process, List.of());
    }

    /** Like {@link #replace(ChildProcess)}, with further JVM flags. */
    ChildProcess replace(ChildProcess process, List<String> flags) throws IOException, InterruptedException {
        process.kill();
        return start(idOf(process), flags);
    }

    Path directoryOf(ChildProcess process) {
        return dir.resolve(label + "-" + idOf(process));
    }

    int portOf(ChildProcess process) {
        return ports.get(idOf(process) - 1);
    }

    String label() {
        return label;
    }

    Subject subject() {
        return subject;
    }

    boolean isOtherLibrary() {
        return subject.isOtherLibrary();
    }

    String classPath() {
        return classPath;
    }

    /** The machine and the JVM, as a process under test sees them. */
    String facts() throws IOException {
        return processes.values().iterator().next().ask("facts");
    }

    /**
     * Loads the group, and measures after the warm-up.
     *
     * @throws IllegalStateException if a request failed: then there is nothing to be learned from this round
     */
    Map<String, Double> measure(LoadOrder order, double warmupSeconds, double seconds)
            throws IOException, InterruptedException {
        return measure(List.of(awaitLoaded(order)), order, warmupSeconds, seconds);
    }

    /** The process that runs this load. The followers of null replication take no requests. */
    private ChildProcess awaitLoaded(LoadOrder order) throws IOException, InterruptedException {
        return order.runsAtFollower() && (subject.isBalsa() || subject.isOtherLibrary())
                ? awaitFollower()
                : awaitLeader();
    }

    /** Measures, then waits for the group's background work, so that another subject can follow. */
    Map<String, Double> takeTurn(LoadOrder order, double warmupSeconds, double seconds)
            throws IOException, InterruptedException {
        Map<String, Double> values = measure(order, warmupSeconds, seconds);
        awaitIdle();
        return values;
    }

    /** Measures with a load in each of these processes. The first counts as the leader. */
    Map<String, Double> measure(List<ChildProcess> loaded, LoadOrder order, double warmupSeconds, double seconds)
            throws IOException, InterruptedException {
        List<ChildProcess> all = Stream.concat(loaded.stream(), processes.values().stream())
                .distinct()
                .toList();
        ChildProcess.askAll(loaded, order.words());
        Seconds.sleep(warmupSeconds);
        double compilerBefore = ChildProcess.compilerSeconds(all);
        Machine before = Machine.sample();
        List<Counters> countersBefore = counters(all);
        ChildProcess.askAll(loaded, "begin");
        Seconds.sleep(seconds);
        LoadResult result = endLoad(loaded);
        List<Counters> counters = new ArrayList<>(counters(all));
        for (int i = 0; i < all.size(); i++) {
            counters.set(i, counters.get(i).minus(countersBefore.get(i)).scaledTo(result.seconds()));
        }
        Machine used = Machine.sample().since(before);
        double compilerSeconds = ChildProcess.compilerSeconds(all) - compilerBefore;
        ChildProcess.askAll(loaded, "stop");
        if (result.operations() == 0) {
            throw new IllegalStateException("no request completed in " + Seconds.format(seconds));
        }
        Map<String, Double> values = new ClusterUsage(counters.get(0), counters.subList(1, all.size()))
                .valuesWith(result, order.operation());
        List<Long> pids = new ArrayList<>(all.stream().map(ChildProcess::pid).toList());
        values.put(Rounds.JIT_PERCENT, 100 * compilerSeconds / used.cpuSecondsOf(pids));
        Network.current().map(Network::linkPid).ifPresent(link -> {
            values.put("cores used by the link", used.cpuSecondsOf(List.of(link)) / result.seconds());
            pids.add(link); // it works for the measured subject
        });
        values.put(Machine.CORES_OF_IDLE_SUBJECTS, used.coresOfIdleSubjects(pids));
        values.putAll(used.readings());
        if (subject.isOtherLibrary()) {
            values.keySet().removeIf(name -> name.contains("sync")); // its syncs bypass the meter
        }
        return values;
    }

    /** Ends the measurement of these processes' loads, which keep running. */
    static LoadResult endLoad(List<ChildProcess> loaded) throws IOException {
        return ChildProcess.askAll(loaded, "end").stream()
                .map(LoadResult::ofLine)
                .reduce(LoadResult::plus)
                .orElseThrow();
    }

    /** Waits a limited time for compaction and JIT compilation to end, which would slow the next subject. */
    void awaitIdle() throws InterruptedException {
        for (int poll = 0; poll < MAX_IDLE_POLLS; poll++) {
            long before = cpuMillis();
            TimeUnit.MILLISECONDS.sleep(ASK_MILLIS);
            if (cpuMillis() - before <= IDLE_CPU_MILLIS) {
                return;
            }
        }
        System.err.println(label + " is still busy without load, and may disturb the next turn");
    }

    private long cpuMillis() {
        return ChildProcess.cpuTime(processes.values()).toMillis();
    }

    private static List<Counters> counters(List<ChildProcess> processes) throws IOException {
        return ChildProcess.askAll(processes, "counters").stream()
                .map(Counters::ofLine)
                .toList();
    }

    /** Measures the leader's memory under this load, and the sum of all processes' peak resident memory, in MiB. */
    Map<String, Double> measureMemory(LoadOrder order, double warmupSeconds) throws IOException, InterruptedException {
        ChildProcess leader = awaitLoaded(order);
        leader.ask(order.words());
        Seconds.sleep(warmupSeconds);
        double peak = 0;
        for (ChildProcess process : processes.values()) {
            peak += process.memory().peakResident();
        }
        Memory ofLeader = leader.memory();
        leader.ask("stop");
        return ofLeader.values(peak);
    }

    /**
     * Kills or stops the leader under load. After the failover, restarts that process and waits until it has caught up.
     *
     * @return the time from the signal to the first commit after it
     */
    Duration failOver(Signal signal, LoadOrder order, double warmupSeconds) throws IOException, InterruptedException {
        ChildProcess leader = awaitLeader();
        leader.ask(order.words());
        Seconds.sleep(warmupSeconds);
        int id = idOf(leader);
        processes.remove(id);
        askAll("await-commit");
        Instant failed = Instant.now();
        Duration passed;
        try {
            if (signal == Signal.KILL) {
                leader.destroy();
            } else {
                leader.signal(signal.name());
            }
            passed = Duration.between(failed, awaitFirstCommit());
        } finally {
            leader.kill();
        }
        start(id, List.of());
        askAll("catch-up");
        if (passed.isNegative()) {
            throw new IllegalStateException("another leader was elected before the first failed");
        }
        return passed;
    }

    private Instant awaitFirstCommit() throws IOException, InterruptedException {
        Instant first = Polling.await("a commit of " + label, LOOK_MILLIS, () -> {
            for (ChildProcess process : processes.values()) {
                String at = process.ask("first-commit");
                if (!at.isEmpty()) {
                    return Optional.of(Instant.parse(at));
                }
            }
            return Optional.empty();
        });
        askAll("await-no-commit");
        return first;
    }

    private int idOf(ChildProcess process) {
        return processes.entrySet().stream()
                .filter(entry -> entry.getValue() == process)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Asks all, one after the other. */
    void askAll(String question) throws IOException {
        for (ChildProcess process : processes.values()) {
            process.ask(question);
        }
    }

    /** Waits for a process that leads. */
    ChildProcess awaitLeader() throws IOException, InterruptedException {
        return Polling.await("a leader of " + label, ASK_MILLIS, () -> {
            for (ChildProcess process : processes.values()) {
                if (Boolean.parseBoolean(process.ask("leads"))) {
                    return Optional.of(process);
                }
            }
            return Optional.empty();
        });
    }

    /** Waits for a leader, and returns another process. */
    ChildProcess awaitFollower() throws IOException, InterruptedException {
        ChildProcess leader = awaitLeader();
        return processes.values().stream()
                .filter(process -> process != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Ends all processes; what they have written stays. */
    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
        processes.clear();
    }
}
