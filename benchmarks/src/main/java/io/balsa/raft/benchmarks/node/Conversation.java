package io.balsa.raft.benchmarks.node;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.Arrivals;
import io.balsa.raft.benchmarks.load.BulkLoad;
import io.balsa.raft.benchmarks.load.ClosedLoop;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.Retries;
import io.balsa.raft.benchmarks.measure.Allocations;
import io.balsa.raft.benchmarks.measure.Machine;
import io.balsa.raft.benchmarks.measure.SyncMeter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The child's side of the line-based control protocol. It ends when the parent closes the pipe. */
public final class Conversation {

    /** Begins each answer; whatever else a process prints is not meant for its parent. */
    public static final String ANSWER = "> ";

    private static final int FILLING_CONCURRENCY = 1024;
    private static final int OFFERED_BYTES = 256;
    private static final long LOOK_AGAIN_MILLIS = 10;
    private static final long CATCH_UP_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Server server;
    private final SyncMeter meter;
    private final Allocations allocations = new Allocations();
    private final Map<String, CompletableFuture<String>> offered = new HashMap<>();
    private @Nullable Load load;
    private @Nullable FirstCommit firstCommit;

    Conversation(Server server, SyncMeter meter) {
        this.server = server;
        this.meter = meter;
    }

    /** Answers until there is nothing more to read. */
    void hold(BufferedReader in, PrintStream out) throws IOException, InterruptedException {
        for (String line = in.readLine(); line != null && !line.equals("quit"); line = in.readLine()) {
            String answer;
            try {
                answer = "ok " + answer(line.split(" ", -1));
            } catch (IllegalStateException e) {
                answer = "failed " + e.getMessage();
            }
            out.println(ANSWER + answer);
            out.flush();
        }
    }

    private String answer(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "leads" -> Boolean.toString(server.leads());
            case "endpoint" -> server.openEndpoint();
            case "facts" -> Machine.facts();
            case "counters" -> Counters.ofThisProcess(meter, allocations).toLine();
            case "memory" -> Memory.sample().toLine();
            case "end" -> load().end().toLine();
            case "outcomes" -> Objects.requireNonNull(offered.remove(words[1])).join();
            case "bulk-load" ->
                BulkLoad.run(Integer.parseInt(words[1]), Duration.parse(words[2]), this::write, this::read)
                        .toLine();
            case "first-commit" -> firstCommit == null ? "" : firstCommit.answer();
            default -> carryOut(words);
        };
    }

    private String carryOut(String[] words) throws IOException, InterruptedException {
        switch (words[0]) {
            case "commits", "load", "reads", "start" -> {
                load = loadOf(words);
                load.start();
            }
            case "saturate" -> {
                load = LoadKind.ASYNC.create(Integer.parseInt(words[1]), () -> Retries.untilSuccess(this::write));
                load.start();
            }
            case "commit" -> write().join();
            case "offer" -> offer(words[1], Long.parseLong(words[2]), Arrivals.ofWord(words[3]));
            case "begin" -> load().begin();
            case "stop" -> load().stop();
            case "fill" -> fill(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "catch-up" -> catchUp();
            case "await-commit" -> firstCommit = FirstCommit.await(server);
            case "await-no-commit" -> {
                if (firstCommit != null) {
                    firstCommit.stop();
                }
            }
            default -> {
                return server.reply(words);
            }
        }
        return "";
    }

    /** {@code commits CONCURRENCY BYTES}, {@code load SIZE BYTES KIND}, {@code reads CONCURRENCY POLICY} or {@code start WORDS}. */
    private Load loadOf(String[] words) {
        if (words[0].equals("start")) {
            return server.load(List.of(words).subList(1, words.length));
        }
        int number = Integer.parseInt(words[1]);
        if (words[0].equals("reads")) {
            ReadPolicy policy = ReadPolicy.valueOf(words[2]);
            return LoadKind.ASYNC.create(number, () -> server.read(policy));
        }
        byte[] command = command(Integer.parseInt(words[2]));
        LoadKind kind = words[0].equals("commits") ? LoadKind.CALLBACKS : LoadKind.valueOf(words[3]);
        if (kind.isRead()) {
            return kind.create(number, () -> server.read(ReadPolicy.LINEARIZABLE));
        }
        return kind.isOpenLoop()
                ? kind.create(number, () -> server.propose(command.clone()))
                : kind.create(server.clients(number, command));
    }

    /** Plays a schedule of {@code reads} or {@code writes} in the background, and skips what is due while another process leads. */
    private void offer(String kind, long startEpochMillis, Arrivals arrivals) {
        CompletableFuture<?> skipped = CompletableFuture.failedFuture(new IllegalStateException("not the leader"));
        Supplier<CompletableFuture<?>> request = kind.equals("reads") ? this::read : this::write;
        offered.put(
                kind,
                CompletableFuture.supplyAsync(
                        () -> arrivals.play(startEpochMillis, () -> server.isLeader() ? request.get() : skipped),
                        task -> new Thread(task, kind).start()));
    }

    private CompletableFuture<?> write() {
        return server.propose(command(OFFERED_BYTES));
    }

    private CompletableFuture<?> read() {
        return server.read(ReadPolicy.LINEARIZABLE);
    }

    /** Commits at least this many commands. */
    private void fill(int commands, int bytes) throws InterruptedException {
        byte[] command = command(bytes);
        ClosedLoop loop = new ClosedLoop(FILLING_CONCURRENCY, () -> server.propose(command.clone()));
        loop.start();
        for (double done = 0;
                done < commands && !loop.hasFailed();
                done += loop.end().operations()) {
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
        }
        loop.stop();
    }

    /** Waits until this server has applied what was acknowledged before. */
    private void catchUp() throws InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            try {
                server.read(ReadPolicy.LINEARIZABLE).get();
                return;
            } catch (ExecutionException e) {
                if (System.nanoTime() - begin > CATCH_UP_NANOS) {
                    throw new IllegalStateException("a follower did not catch up: " + e.getCause(), e);
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS); // no leader is known yet
            }
        }
    }

    static byte[] command(int bytes) {
        byte[] command = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            command[i] = (byte) (i * 31);
        }
        return command;
    }

    private Load load() {
        if (load == null) {
            throw new IllegalStateException("there is no load");
        }
        return load;
    }
}
