package io.balsa.raft.examples.groups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.ExampleProcess;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Controls one {@link RegisterHost} across restarts. One thread starts and signals it; any thread sends requests. */
final class HostProcess {

    record Status(int leaders, int leaderless, int quiescent) {}

    private final int id;
    private final Path data;
    private final ProcessBuilder command;
    private final Map<Long, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
    private Process process;
    private Thread reader;
    private long requests;

    HostProcess(int id, Path directory, List<String> addresses, List<String> routes) {
        this.id = id;
        data = directory.resolve("host-" + id);
        command = ExampleProcess.jvm(
                "-ea",
                "-Xmx256m",
                "-Dlogback.configurationFile=logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                RegisterHost.class.getName(),
                Integer.toString(id),
                data.toString(),
                String.join(",", addresses),
                String.join(",", routes));
    }

    synchronized void start() throws IOException {
        process = command.redirectError(
                        ProcessBuilder.Redirect.appendTo(Path.of(data + ".log").toFile()))
                .start();
        BufferedReader replies = process.inputReader(UTF_8);
        reader = new Thread(() -> replies.lines().forEach(this::onLine), "replies-" + id);
        reader.start();
    }

    private void onLine(String line) {
        String[] parts = line.split(" ", 2);
        if (parts[0].matches("\\d+")) {
            pending.remove(Long.valueOf(parts[0])).complete(parts[1]);
        } else {
            System.err.println(this + ": " + line);
        }
    }

    /** A paused host finds the request when it resumes. Keep few pending, because a full pipe blocks. */
    synchronized CompletableFuture<String> send(String request) {
        if (process == null) {
            return CompletableFuture.completedFuture(RegisterHost.NOT_APPLIED + "the host is down");
        }
        CompletableFuture<String> reply = new CompletableFuture<>();
        pending.put(++requests, reply);
        try {
            process.getOutputStream().write((requests + " " + request + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            reply.complete(RegisterHost.ERROR + this + " has exited: " + e);
        }
        return reply;
    }

    String ask(String request) {
        CompletableFuture<String> reply = send(request);
        assertThat(reply)
                .as("%s at %s", request, this)
                .succeedsWithin(ManyGroupsIT.PATIENCE)
                .asString()
                .doesNotStartWith(RegisterHost.ERROR);
        return reply.join();
    }

    Status status() {
        int[] counts =
                Stream.of(ask("status").split(" ")).mapToInt(Integer::parseInt).toArray();
        return new Status(counts[0], counts[1], counts[2]);
    }

    int pending() {
        return pending.size();
    }

    /** The size of all files but snapshots. A file that is deleted meanwhile counts as empty. */
    long logBytes() {
        return logBytes(data.toFile());
    }

    private static long logBytes(File file) {
        if (file.getName().startsWith("group-")) {
            return 0;
        }
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(child -> logBytes(child)).sum();
    }

    void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .as("kill -%s of %s", name, this)
                .isZero();
    }

    /** Ends the process as {@code kill -9} does. The replies that it has printed still count. */
    synchronized void kill() throws InterruptedException {
        if (process != null) {
            process.toHandle().destroyForcibly();
            process.waitFor();
            reader.join();
            process = null;
            pending.values().forEach(reply -> reply.complete(RegisterHost.UNKNOWN + "the host was killed"));
            pending.clear();
        }
    }

    @Override
    public String toString() {
        return "host " + id;
    }
}
