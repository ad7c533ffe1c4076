package io.balsa.raft.drills.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.drills.coordination.FencedResource.Grant;
import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Controls one {@link Contender} across restarts. The test's thread calls it, and a reader thread serves the process's writes. */
final class ContenderProcess {

    private final Path directory;
    private final String name;
    private final FencedResource resource;
    private final Launcher launcher;
    private final List<Relay> links = new ArrayList<>();
    private final AtomicLong writes = new AtomicLong();
    private volatile boolean keeping;
    private volatile long lastTermLed;
    private ChildProcess process;
    private boolean killed = true;

    /** The process resolves host names with the file {@code hosts}. */
    ContenderProcess(Path directory, String name, Path hosts, FencedResource resource, String... arguments) {
        this.directory = directory;
        this.name = name;
        this.resource = resource;
        launcher = Launcher.java("-ea", "-Xmx128m", "-Djdk.net.hosts.file=" + hosts)
                .with("-Dlogback.configurationFile=logback.xml", "-Dkvstore.log.level=INFO")
                .mainClass(Contender.class, arguments);
    }

    void start() throws IOException {
        process = launcher.start(directory, name, this::onLine);
        killed = false;
    }

    private void onLine(ChildProcess sender, String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "leads" -> lastTermLed = Long.parseLong(words[1]);
            case "write" -> {
                Grant grant = new Grant(sender.handle().pid(), Long.parseLong(words[1]), Long.parseLong(words[2]));
                resource.write(grant, Long.parseLong(words[3]));
                try {
                    sender.send(keeping ? Contender.KEEP : Contender.RELEASE);
                } catch (IOException e) {
                    // The process was killed after it had printed the write.
                }
                writes.incrementAndGet();
            }
            default -> System.err.println(this + ": " + line);
        }
    }

    /**
     * While set, the process keeps the lock for as long as its hold is valid. Otherwise it releases the lock after one
     * write.
     */
    void keeping(boolean keeps) {
        keeping = keeps;
    }

    /** Returns the number of writes that the process has attempted, whether or not they were accepted. */
    long writes() {
        return writes.get();
    }

    long lastTermLed() {
        return lastTermLed;
    }

    long pid() {
        return process.handle().pid();
    }

    /** Returns the relays of all of the process's connections, in both directions. */
    List<Relay> links() {
        return links;
    }

    void assertNotCrashed() {
        assertThat(killed || process.isAlive()).as("%s is still running", this).isTrue();
    }

    void signal(String signal) throws IOException {
        process.signal(signal);
    }

    /** Sends SIGKILL. The writes that the process has printed still count. */
    void kill() {
        if (!killed) {
            killed = true;
            process.kill();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
