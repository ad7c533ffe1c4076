package io.balsa.raft.testkit.mutants;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Searches for a seed that kills a mutant. The seeds run in a {@link MutantWorker}, which is replaced when it hangs.
 * Not thread-safe.
 */
final class Search implements Closeable {

    /**
     * A detected mutant.
     *
     * @param seed the seed whose run detected it
     * @param invariant the violated invariant; {@link #HUNG} if the run did not end
     */
    record Kill(long seed, String invariant, String message) {}

    /** How a worker gets a mutant's classes. A hot swap falls back to a new class loader if the JVM refuses it. */
    enum Loading {
        HOT_SWAP,
        NEW_LOADER
    }

    /** Reported instead of an invariant if a run does not end within {@link #SEED_TIMEOUT_SECONDS}. */
    static final String HUNG = "hung";

    /** How long a seed may take before it counts as hung. A normal run takes about a second. */
    static final int SEED_TIMEOUT_SECONDS = Integer.getInteger("mutants.hung", 60);

    private static final String END_OF_REPLIES = "";

    private final Path errors;

    private Optional<Process> worker = Optional.empty();
    private LinkedBlockingQueue<String> replies = new LinkedBlockingQueue<>();

    /** A search whose workers write their errors to this file. */
    Search(Path errors) {
        this.errors = errors;
    }

    /** The first of these seeds that kills the mutant with these classes. */
    Optional<Kill> search(Path classes, Loading loading, List<Long> seeds) {
        try {
            Process process = worker();
            Writer requests = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
            String request = seeds.stream().map(String::valueOf).collect(Collectors.joining(" "));
            requests.write(classes.toAbsolutePath() + "\t" + loading + "\t" + request + "\n");
            requests.flush();
            for (long seed : seeds) {
                String reply = replies.poll(SEED_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (reply == null || reply.equals(END_OF_REPLIES)) {
                    close();
                    if (reply != null) { // the worker catches a mutant's errors, so its death is not a kill
                        throw new IllegalStateException(
                                "the worker died at seed " + seed + " of " + classes + "; see " + errors);
                    }
                    return Optional.of(new Kill(seed, HUNG, "no end after " + SEED_TIMEOUT_SECONDS + " s"));
                }
                String[] parts = reply.split("\t", 3);
                if (parts.length == 3) {
                    return Optional.of(new Kill(seed, parts[1], parts[2]));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private Process worker() throws IOException {
        Optional<Process> running = worker.filter(Process::isAlive);
        if (running.isPresent()) {
            return running.get();
        }
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of("-XX:+UseSerialGC", "-Xmx768m", "-Xmn128m"));
        // Less inlining: the JIT warms up sooner, and a swapped class invalidates less compiled code.
        command.addAll(List.of("-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6"));
        Files.createDirectories(errors.resolveSibling("."));
        command.add("-javaagent:" + HotSwap.writeAgent(Path.of(errors + ".jar")));
        command.add(MutantRunner.ASSERTIONS ? "-ea" : "-da");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), MutantWorker.class.getName()));
        Process started = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                .start();
        LinkedBlockingQueue<String> newReplies = new LinkedBlockingQueue<>();
        Thread reader = new Thread(() -> read(started, newReplies), "mutant-worker-reader");
        reader.setDaemon(true);
        reader.start();
        replies = newReplies;
        worker = Optional.of(started);
        return started;
    }

    private static void read(Process process, LinkedBlockingQueue<String> replies) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            in.lines().forEach(replies::add);
        } catch (IOException | UncheckedIOException e) {
            // The worker was killed while writing, which also ends its replies.
        }
        replies.add(END_OF_REPLIES);
    }

    @Override
    public void close() {
        worker.ifPresent(Process::destroyForcibly);
        worker = Optional.empty();
    }
}
