package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.client.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Follows the journal's last line through a remote client, with short and long waits. It also holds a watch that never changes. */
final class SimulatedWatcher {

    /** A successful call, and the commands that were acknowledged before it began. */
    private record Result(List<String> acknowledged, String answer, boolean isEarlyAndUnchanged) {}

    private final ClientCore client;
    private final Environment environment;
    private final Random random;
    private final Supplier<List<String>> acknowledged;
    private final List<Result> results = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final CompletableFuture<byte[]> idle;
    private CompletableFuture<byte[]> call = new CompletableFuture<>();
    private String known = "";
    private boolean isCancelled;

    SimulatedWatcher(ClientCore client, Environment environment, Random random, Supplier<List<String>> acknowledged) {
        this.client = client;
        this.environment = environment;
        this.random = random;
        this.acknowledged = acknowledged;
        idle = client.awaitChange(0, new byte[1], new byte[0], Duration.ofHours(1), Completion.ON_EXECUTOR);
        next();
    }

    private void next() {
        if (isCancelled) {
            return;
        }
        Duration wait = random.nextBoolean() ? Duration.ofHours(1) : Duration.ofMillis(random.nextInt(4000));
        long startNanos = environment.nanoTime();
        List<String> before = acknowledged.get();
        call = client.awaitChange(0, new byte[0], known.getBytes(UTF_8), wait, Completion.ON_EXECUTOR);
        var _ = call.whenComplete((bytes, failure) -> {
            if (failure == null) {
                String answer = new String(bytes, UTF_8);
                boolean isEarly = environment.nanoTime() - startNanos < wait.toNanos();
                results.add(new Result(before, answer, isEarly && answer.equals(known)));
                known = answer;
            } else if (!isCancelled) {
                failures.add(failure);
            }
            environment.schedule(random.nextBoolean() ? 0 : random.nextLong(200 * MILLISECOND), this::next);
        });
    }

    boolean knows(String line) {
        return known.equals(line);
    }

    /**
     * Checks that each result is committed, is no older than the previous result, and includes the writes that were acknowledged before its
     * call.
     */
    void check(List<String> journal) {
        int previous = -1;
        for (Result result : results) {
            int position = journal.indexOf(result.answer);
            assertThat(position >= 0 || result.answer.isEmpty())
                    .as("%s is committed", result.answer)
                    .isTrue();
            assertThat(position).as("the position of %s", result.answer).isGreaterThanOrEqualTo(previous);
            assertThat(journal.subList(position + 1, journal.size())).noneMatch(result.acknowledged::contains);
            assertThat(result.isEarlyAndUnchanged)
                    .as("%s ended early", result.answer)
                    .isFalse();
            previous = position;
        }
        assertThat(failures)
                .allMatch(failure -> failure instanceof ProposalRefusedException refused
                        && refused.reason() == ProposalRefusedException.Reason.TIMED_OUT);
        assertThat(idle.isDone() && !idle.isCompletedExceptionally())
                .as("the unchanging watch ended")
                .isFalse();
    }

    void cancel() {
        isCancelled = true;
        call.cancel(false);
        idle.cancel(false);
    }
}
