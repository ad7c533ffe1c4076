package io.balsa.raft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.compatibility.driver.LateFailures;
import io.balsa.raft.remote.RemoteGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client of {@link LateFailures}, with a model of the rows. Each round sends a command that fails between two that succeed, whose results
 * must match the model. The rounds run on a thread of their own, and only inside {@link #during}.
 */
final class FailingLoad {

    /** What the test does to the cluster. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    private static final int ROUNDS_AROUND_A_STEP = 10;

    private final RemoteGroup group;
    private final Map<String, Long> rows = new TreeMap<>();
    private final AtomicLong rounds = new AtomicLong();
    private long lastNumber;

    FailingLoad(RemoteGroup group) {
        this.group = group;
    }

    /** Sends commands before, during and after the step. */
    void during(Step step) throws IOException {
        AtomicBoolean running = new AtomicBoolean(true);
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (running.get()) {
                        runRound();
                    }
                },
                task -> new Thread(task, "failing-load").start());
        try {
            awaitRounds(load);
            step.run();
            awaitRounds(load);
        } finally {
            running.set(false);
        }
        load.join();
    }

    /** The lines that {@link LateFailures#ROWS} must return. */
    List<String> rows() {
        return rows.entrySet().stream()
                .map(row -> row.getKey() + "=" + row.getValue())
                .toList();
    }

    /** The number of commands that have failed. */
    long failures() {
        return rounds.get();
    }

    private void awaitRounds(CompletableFuture<Void> load) {
        long target = rounds.get() + ROUNDS_AROUND_A_STEP;
        MixedCluster.eventually(() -> assertThat(load.isDone() || rounds.get() >= target)
                .as("the load has reached round %d", target)
                .isTrue());
        load.getNow(null); // throws the load's failure
    }

    private void runRound() {
        long target = ++lastNumber;
        String opened = propose("open " + target);
        write(target);
        assertThat(opened).isEqualTo(result());

        assertThatThrownBy(() -> propose("fail " + target))
                .cause()
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ProposalRefusedException.Reason.INVALID));

        long probe = ++lastNumber;
        String probed = propose("open " + probe);
        write(probe);
        assertThat(probed).as("the count and the sum after 'fail %d'", target).isEqualTo(result());
        rounds.incrementAndGet();
    }

    private void write(long number) {
        rows.put("open-" + number, number);
        rows.merge("count", 1L, Long::sum);
        rows.merge("sum", number, Long::sum);
    }

    private String result() {
        return rows.get("count") + " " + rows.get("sum");
    }

    private String propose(String command) {
        return new String(group.propose(command.getBytes(UTF_8)).join().result(), UTF_8);
    }
}
