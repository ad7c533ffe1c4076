package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.ClientProcess;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.support.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Launches the processes under test, and owns them and their temporary directory until closed. */
final class Workplace implements AutoCloseable {

    private final ProcessOptions options;
    private final Path dir;
    private final List<ProcessGroup> groups = new ArrayList<>();
    private final List<ChildProcess> others = new ArrayList<>();

    Workplace(ProcessOptions options) throws IOException {
        this.options = options;
        Files.createDirectories(options.dir());
        dir = Files.createTempDirectory(options.dir(), "balsa-benchmark-");
        // Also after Ctrl-C: the files may be many gigabytes.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /**
     * Starts the processes of a subject.
     *
     * @param nodeOptions additional options for every process
     */
    synchronized ProcessGroup open(Subject subject, Set<NodeOption> nodeOptions) throws IOException {
        return open(Contender.of(subject), nodeOptions);
    }

    synchronized ProcessGroup open(Contender contender, Set<NodeOption> nodeOptions) throws IOException {
        ProcessGroup group = new ProcessGroup(contender, dir, options, nodeOptions);
        groups.add(group);
        group.start();
        return group;
    }

    List<ProcessGroup> open(List<Contender> contenders, Set<NodeOption> nodeOptions) throws IOException {
        List<ProcessGroup> opened = new ArrayList<>();
        for (Contender contender : contenders) {
            opened.add(open(contender, nodeOptions));
        }
        return opened;
    }

    /** Starts a remote client of a group, on the same build. */
    synchronized ChildProcess startClient(ProcessGroup group, int maxPending, Duration timeout)
            throws IOException, InterruptedException {
        group.askAll("endpoint");
        List<String> arguments =
                List.of(group.awaitLeader().ask("endpoint"), String.valueOf(maxPending), timeout.toString());
        return own(ChildProcess.start(
                group.label() + "-client", options.jvm(), group.classPath(), ClientProcess.class, arguments));
    }

    /** Starts a program that ends when its standard input closes. */
    synchronized ChildProcess startJar(String name, Path jar, List<String> arguments) throws IOException {
        List<String> program = new ArrayList<>(List.of("-jar", jar.toString()));
        program.addAll(arguments);
        return own(new ChildProcess(name, options.jvm(), program, Optional.of(dir.resolve(others.size() + ".log"))));
    }

    private ChildProcess own(ChildProcess process) {
        others.add(process);
        return process;
    }

    Path dir() {
        return dir;
    }

    @Override
    public synchronized void close() {
        others.forEach(ChildProcess::close);
        others.clear();
        groups.forEach(ProcessGroup::close);
        groups.clear();
        if (Files.exists(dir)) {
            Directories.delete(dir);
        }
    }
}
