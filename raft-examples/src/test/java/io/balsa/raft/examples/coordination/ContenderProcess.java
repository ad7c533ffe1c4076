package io.balsa.raft.examples.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.ExampleProcess;
import io.balsa.raft.examples.coordination.FencedResource.Grant;
import io.balsa.raft.examples.kvstore.Relay;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Controls one {@link Contender} across restarts. The test's thread calls it, and a reader thread serves the process's writes. */
final class ContenderProcess {

    private final Path log;
    private final FencedResource resource;
    private final ProcessBuilder command;
    private final List<Relay> links = new ArrayList<>();
    private final AtomicLong writes = new AtomicLong();
    private volatile boolean keeping;
    private volatile long lastTermLed;
    private Process process;
    private Thread reader;
    private boolean killed = true;

    /** The process resolves host names with the file {@code hosts}. */
    ContenderProcess(Path log, Path hosts, FencedResource resource, String... arguments) {
        this.log = log;
        this.resource = resource;
        command = ExampleProcess.jvm(
                "-ea",
                "-Xmx128m",
                "-Djdk.net.hosts.file=" + hosts,
                "-Dlogback.configurationFile=logback.xml",
                "-Dkvstore.log.level=INFO",
                "-cp",
                System.getProperty("java.class.path"),
                Contender.class.getName());
        command.command().addAll(List.of(arguments));
        command.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    void start() throws IOException {
        Process started = command.start();
        process = started;
        killed = false;
        reader = new Thread(() -> serve(started), "writes of " + this);
        reader.start();
    }

    private void serve(Process started) {
        PrintStream replies = new PrintStream(started.getOutputStream(), true, UTF_8);
        started.inputReader(UTF_8).lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case "leads" -> lastTermLed = Long.parseLong(words[1]);
                case "write" -> {
                    Grant grant = new Grant(started.pid(), Long.parseLong(words[1]), Long.parseLong(words[2]));
                    resource.write(grant, Long.parseLong(words[3]));
                    replies.println(keeping ? Contender.KEEP : Contender.RELEASE);
                    writes.incrementAndGet();
                }
                default -> System.err.println(this + ": " + line);
            }
        });
    }

    /** While set, the process keeps the lock for as long as its hold is valid. Otherwise it releases it after one write. */
    void keeping(boolean keeps) {
        keeping = keeps;
    }

    /** The writes that it has attempted, accepted or not. */
    long writes() {
        return writes.get();
    }

    long lastTermLed() {
        return lastTermLed;
    }

    long pid() {
        return process.pid();
    }

    /** The relays of all its connections, in both directions. */
    List<Relay> links() {
        return links;
    }

    void assertNotCrashed() {
        assertThat(killed || process.isAlive()).as("%s is still running", this).isTrue();
    }

    void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
        assertThat(kill.waitFor()).as("kill -%s of %s", name, this).isZero();
    }

    /** Ends the process as {@code kill -9} does. The writes that it has printed still count. */
    void kill() throws InterruptedException {
        if (!killed) {
            killed = true;
            process.toHandle().destroyForcibly();
            process.waitFor();
            reader.join();
        }
    }

    @Override
    public String toString() {
        return log.getFileName().toString().replace(".log", "");
    }
}
