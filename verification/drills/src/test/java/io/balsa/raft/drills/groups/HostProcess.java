package io.balsa.raft.drills.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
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
    private final Launcher launcher;
    private final Map<Long, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
    private ChildProcess process;
    private long requests;

    HostProcess(int id, Path directory, List<String> addresses, List<String> routes) {
        this.id = id;
        data = directory.resolve("host-" + id);
        launcher = Launcher.java("-ea", "-Xmx256m", "-Dlogback.configurationFile=logback.xml")
                .mainClass(RegisterHost.class, Integer.toString(id), data.toString())
                .with(String.join(",", addresses), String.join(",", routes));
    }

    synchronized void start() throws IOException {
        process = launcher.start(data.getParent(), "host-" + id, (sender, line) -> onLine(line));
    }

    private void onLine(String line) {
        String[] parts = line.split(" ", 2);
        if (parts[0].matches("\\d+")) {
            pending.remove(Long.valueOf(parts[0])).complete(parts[1]);
        } else {
            System.err.println(this + ": " + line);
        }
    }

    /**
     * A paused host reads the request when it resumes. Keep few requests pending, because writing to a full pipe
     * blocks.
     */
    synchronized CompletableFuture<String> send(String request) {
        if (process == null) {
            return CompletableFuture.completedFuture(RegisterHost.NOT_APPLIED + "the host is down");
        }
        CompletableFuture<String> reply = new CompletableFuture<>();
        pending.put(++requests, reply);
        try {
            process.send(requests + " " + request);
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

    void signal(String name) throws IOException {
        process.signal(name);
    }

    /** Sends SIGKILL. The replies that the process has printed still count. */
    synchronized void kill() {
        if (process != null) {
            process.kill();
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
