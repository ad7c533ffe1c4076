package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Three {@link LedgerServer} processes. Any thread may send requests; the test's thread starts and kills them. */
final class LedgerCluster implements AutoCloseable {

    static final List<Integer> ALL = List.of(1, 2, 3);
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("crash.patienceSeconds", 60));

    private final LedgerServer.Database database;
    private final Path directory;
    private final List<String> ports = new ArrayList<>();
    private final Map<Integer, Child> children = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();

    LedgerCluster(LedgerServer.Database database, Path directory) throws IOException {
        this.database = database;
        this.directory = directory;
        while (ports.size() < ALL.size()) {
            ports.add(Integer.toString(Ports.free(1).get(0)));
        }
    }

    void start(List<Integer> ids, LedgerServer.Pause pause) throws IOException {
        for (int id : ids) {
            Path home = Files.createDirectories(directory.resolve("node-" + id));
            Launcher launcher = Launcher.java("-ea", "-Xmx256m", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + home)
                    .with("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
                    .mainClass(LedgerServer.class, database.name(), pause.name(), Integer.toString(id))
                    .with(ports)
                    .workingDirectory(home)
                    .environment(Map.of("ROCKSDB_SHAREDLIB_DIR", home.toString())); // restarts reuse one library copy
            children.put(id, new Child(launcher, directory, "node-" + id));
        }
    }

    /** Signals all nodes before waiting for any, and checks that the signal is what ended each. */
    void kill(List<Integer> ids) {
        ids.forEach(id -> children.get(id).process.handle().destroyForcibly());
        for (int id : ids) {
            assertThat(children.get(id).process.exitCode())
                    .as("exit code of node %d", id)
                    .isEqualTo(ChildProcess.KILLED);
        }
    }

    /** Makes the kernel refuse the node's writes beyond this offset of any file. */
    void limitFileSize(int id, int bytes) throws IOException {
        Launcher.program("prlimit", "--pid=" + children.get(id).process.handle().pid(), "--fsize=" + bytes)
                .run(directory)
                .succeeded();
    }

    /** Completes with the line that the node's current process sends under this id without a request. */
    CompletableFuture<String> notice(int id, String name) {
        return children.get(id).reply(name);
    }

    String ask(int id, String request) {
        return ask(() -> id, request);
    }

    /** Repeats a request until one of the chosen nodes reports success. */
    String ask(Supplier<Integer> nodes, String request) {
        long start = System.nanoTime();
        while (true) {
            String reply = children.get(nodes.get()).send(Long.toString(requests.incrementAndGet()), request);
            if (reply.startsWith("ok ")) {
                return reply.substring("ok ".length());
            }
            if (System.nanoTime() - start > PATIENCE.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new AssertionError(request + ": " + reply);
            }
            LockSupport.parkNanos(
                    Duration.ofMillis(reply.equals(Child.EXITED) ? 1 : 20).toNanos());
        }
    }

    String logTails() throws IOException {
        StringBuilder tails = new StringBuilder();
        for (int id : children.keySet()) {
            String log = Files.readString(log(id));
            tails.append("\nnode ").append(id).append(":\n").append(log.substring(Math.max(0, log.length() - 4000)));
        }
        return tails.toString();
    }

    private Path log(int id) {
        return directory.resolve("node-" + id + ".log");
    }

    @Override
    public void close() {
        children.values().forEach(child -> child.process.kill());
    }

    private static final class Child {

        static final String EXITED = "exited";

        final ChildProcess process;
        private final Map<String, CompletableFuture<String>> replies = new ConcurrentHashMap<>();

        Child(Launcher launcher, Path directory, String name) throws IOException {
            process = launcher.start(directory, name, (child, line) -> {
                String[] words = line.split(" ", 2);
                reply(words[0]).complete(words[words.length - 1]);
            });
            var _ = process.lastLineRead().thenRun(() -> replies.values().forEach(reply -> reply.complete(EXITED)));
        }

        CompletableFuture<String> reply(String id) {
            return replies.computeIfAbsent(id, absent -> new CompletableFuture<>());
        }

        String send(String id, String request) {
            CompletableFuture<String> reply = reply(id);
            try {
                process.send(id + " " + request);
                return reply.completeOnTimeout("timed out", 500, TimeUnit.MILLISECONDS)
                        .join();
            } catch (IOException e) {
                return EXITED;
            } finally {
                replies.remove(id);
            }
        }
    }
}
