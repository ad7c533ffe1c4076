package io.balsa.raft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A driver program in a JVM of its own. It prints {@code ok} after each step; a failed step shows its log. */
final class Program implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(10); // one reply can take a whole request script
    private static final int SHOWN_LOG_LINES = 60;

    private final Path log;
    private final ChildProcess process;
    private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();

    /** Starts the program. Its log and temporary files go to {@code directory}. */
    Program(Build build, Path directory, Class<?> main, List<String> arguments) throws IOException {
        log = directory.resolve(build.name() + ".log");
        process = Launcher.java("-ea", "-Xmx256m", "-Djava.io.tmpdir=" + directory)
                .with("-cp", build.classPath(), main.getName())
                .with(arguments)
                .start(directory, build.name(), (child, line) -> replies.add(line));
        var _ = process.lastLineRead().thenRun(() -> replies.add("the program exited"));
    }

    /** Sends a line and waits until the program has run it. */
    void run(String... words) throws IOException {
        process.send(String.join("\t", words));
        awaitOk();
    }

    void awaitOk() throws IOException {
        String reply;
        try {
            reply = replies.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reply = "interrupted";
        }
        if (!"ok".equals(reply)) {
            List<String> lines = Files.readAllLines(log);
            throw new AssertionError((reply == null ? "no reply" : reply) + "; " + log + " ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LOG_LINES), lines.size())));
        }
    }

    /** Sends SIGTERM and waits for the exit. */
    void terminate() {
        assertThat(process.isAlive()).as("the program of %s still runs", log).isTrue();
        process.terminate();
        process.result(PATIENCE);
    }

    /** Sends SIGKILL and waits for the exit. */
    @Override
    public void close() {
        process.kill();
    }
}
