package io.balsa.raft.testkit.mutants;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Searches for a seed that kills a mutant. The seeds run in a {@link MutantWorker}, which is killed when it hangs.
 * Not thread-safe.
 */
final class Search implements Closeable {

    /**
     * A detected mutant.
     *
     * @param seed the seed whose run detected it
     * @param invariant the violated invariant
     */
    record Kill(long seed, String invariant, String message) {}

    /** How a worker gets a mutant's classes. A hot swap falls back to a new class loader if the JVM refuses it. */
    enum Loading {
        HOT_SWAP,
        NEW_LOADER
    }

    /** How long a seed may take before the search fails. A normal run takes about a second. */
    static final int SEED_TIMEOUT_SECONDS = Integer.getInteger("mutants.hung", 60);

    private static final String END_OF_REPLIES = "";

    private final Path directory;
    private final String name;

    private Optional<ChildProcess> worker = Optional.empty();
    private LinkedBlockingQueue<String> replies = new LinkedBlockingQueue<>();

    /** A search whose workers write their errors to {@code NAME.log} in this directory. */
    Search(Path directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    /** The first of these seeds that kills the mutant with these classes. Throws if a run does not end. */
    Optional<Kill> search(Path classes, Loading loading, List<Long> seeds) {
        try {

            String request = seeds.stream().map(String::valueOf).collect(Collectors.joining(" "));
            worker().send(classes.toAbsolutePath() + "\t" + loading + "\t" + request);
            for (long seed : seeds) {
                String reply = replies.poll(SEED_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (reply == null || reply.equals(END_OF_REPLIES)) {
                    close();
                    // Neither is a kill: a slow machine also times out, and the worker catches a mutant's errors.
                    String fate = reply == null ? "timed out" : "died";
                    throw new IllegalStateException("the worker " + fate + " at seed " + seed + " of " + classes
                            + "; see " + directory.resolve(name + ".log"));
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

    private ChildProcess worker() throws IOException {
        Optional<ChildProcess> running = worker.filter(ChildProcess::isAlive);
        if (running.isPresent()) {
            return running.get();
        }
        Path agent = Files.createDirectories(directory).resolve(name + ".jar");
        LinkedBlockingQueue<String> newReplies = new LinkedBlockingQueue<>();
        ChildProcess started = Launcher.jdkTool("java", "-XX:+UseSerialGC", "-Xmx768m", "-Xmn128m")
                // Less inlining: the JIT warms up sooner, and a swapped class invalidates less compiled code.
                .with("-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6")
                .with("-javaagent:" + HotSwap.writeAgent(agent), MutantRunner.ASSERTIONS ? "-ea" : "-da")
                .mainClass(MutantWorker.class)
                .start(directory, name, (process, line) -> newReplies.add(line));
        var _ = started.lastLineRead().whenComplete((done, failure) -> newReplies.add(END_OF_REPLIES));
        replies = newReplies;
        worker = Optional.of(started);
        return started;
    }

    @Override
    public void close() {
        worker.ifPresent(ChildProcess::kill);
        worker = Optional.empty();
    }
}
