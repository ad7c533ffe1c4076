package io.balsa.raft.testkit.cluster;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Follows one register through the library's publisher, and subscribes again after an error. */
final class Subscriber implements Flow.Subscriber<String> {

    private static final Protocol<String, String, String, String> TEXT =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8());
    private static final long MIN_SILENCE_NANOS = 30_000_000_000L;
    static final long MAX_SILENCE_NANOS = 34_000_000_000L;
    private static final long MAX_DELAY_NANOS = 1_000_000_000L;

    private final ClusterRun run;
    private final Draws draws;
    private final String key;
    private final WatchConnection connection;
    private final Executor executor;
    private Flow.@Nullable Subscription subscription;
    private String value = ""; // empty before the first of a subscription
    private long demand;
    private long demandSinceNanos;
    private boolean stopped;

    Subscriber(ClusterRun run, Draws draws, String key, WatchConnection connection) {
        this.run = run;
        this.draws = draws;
        this.key = key;
        this.connection = connection;
        executor = draws.nextBoolean() ? Runnable::run : task -> run.world().in(draws.between(1_000, 2_000_000), task);
    }

    void subscribe() {
        if (!stopped) {
            TEXT.client(connection).watch(key, executor, this::after).subscribe(this);
        }
    }

    private CompletableFuture<Void> after(Duration delay) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        run.world().in(delay.toNanos(), () -> elapsed.complete(null));
        return elapsed;
    }

    void stop() {
        stopped = true;
        if (subscription != null) {
            subscription.cancel();
            subscription = null;
        }
    }

    String key() {
        return key;
    }

    String value() {
        return value;
    }

    /** A watch must fail once no call has succeeded for about 30 seconds (W3). */
    void checkSilence() {
        if (subscription != null && demand > 0 && silentNanos() > MAX_SILENCE_NANOS) {
            throw new Violation("W3", "the watch of " + key + " has been silent for " + silentNanos() / 1e9 + " s");
        }
    }

    private long silentNanos() {
        return run.world().nowNanos() - Math.max(demandSinceNanos, connection.lastAnswerNanos());
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        value = "";
        demand = 0;
        if (stopped) {
            stop();
        } else {
            request(started);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a subscription has no other identity
    private void request(Flow.Subscription from) {
        if (from == subscription) {
            demand = draws.between(1, 20);
            demandSinceNanos = run.world().nowNanos();
            from.request(demand);
        }
    }

    @Override
    public void onNext(String next) {
        Flow.Subscription current = subscription;
        check(current != null && demand-- > 0, "W1", "got " + next + " without demand");
        check(!next.equals(value), "W1", "got " + next + " twice");
        check(next.equals(connection.lastAnswer()), "W1", "got " + next + ", not " + connection.lastAnswer());
        value = next;
        if (current != null && demand == 0) {
            run.world().in(draws.logUniform(1_000, MAX_DELAY_NANOS), () -> request(current));
        }
    }

    @Override
    public void onError(Throwable failure) {
        run.world().log("watchers", () -> "the watch of " + key + " fails: " + failure);
        if (failure instanceof ProposalRefusedException refused
                && refused.reason() == ProposalRefusedException.Reason.TIMED_OUT) {
            check(silentNanos() >= MIN_SILENCE_NANOS, "W3", "gave up after " + silentNanos() / 1e9 + " s");
            run.coverage().count(Counter.WATCHES_TIMED_OUT);
        } else {
            boolean isFinal = failure instanceof NodeStoppedException || failure instanceof StateDivergedException;
            check(isFinal, "W3", "failed with " + failure);
        }
        subscription = null;
        run.world().in(draws.between(1, MAX_DELAY_NANOS), this::subscribe);
    }

    @Override
    public void onComplete() {
        check(false, "W2", "has completed");
    }

    private void check(boolean holds, String invariant, String problem) {
        run.workload().ledger().runRecordingViolation(() -> {
            if (!holds) {
                throw new Violation(invariant, "the watch of " + key + " " + problem);
            }
        });
    }
}
