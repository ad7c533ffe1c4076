package io.balsa.raft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A driver program in a JVM of its own. It prints {@code ok} after each step; a failed step shows its log. */
final class Program implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int SHOWN_LOG_LINES = 60;

    private final Path log;
    private final Process process;
    private final BufferedReader replies;

    /** Starts the program. Its log and temporary files go to {@code directory}. */
    Program(Build build, Path directory, Class<?> main, List<String> arguments) throws IOException {
        log = Files.createDirectories(directory).resolve(build.name() + ".log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                build.classPath(),
                main.getName()));
        command.addAll(arguments);
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        replies = process.inputReader(UTF_8);
    }

    /** Sends a line and waits until the program has run it. */
    void run(String... words) throws IOException {
        process.getOutputStream().write((String.join("\t", words) + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        awaitOk();
    }

    void awaitOk() throws IOException {
        String reply = CompletableFuture.supplyAsync(this::readReply)
                .completeOnTimeout("no reply", PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (!"ok".equals(reply)) {
            List<String> lines = Files.readAllLines(log);
            throw new AssertionError((reply == null ? "the program exited" : reply) + "; " + log + " ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LOG_LINES), lines.size())));
        }
    }

    private String readReply() {
        try {
            return replies.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGTERM and waits for the exit. */
    void terminate() {
        assertThat(process.isAlive()).as("the program of %s still runs", log).isTrue();
        process.toHandle().destroy(); // Process.destroy also closes standard input, which would kill a server
        assertThat(process.onExit()).succeedsWithin(PATIENCE);
    }

    /** Sends SIGKILL and waits for the exit. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
