package io.balsa.raft.coordination;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to the answers of a query. It asks for the next answer only while there is demand and no signal is being
 * delivered, so it buffers nothing. Its state belongs to its serial executor, and signals run on the callback executor.
 */
final class Watch<T> implements Flow.Subscription {

    private final Connection connection;
    private final Query query;
    private final Function<byte[], T> decoder;
    private final Flow.Subscriber<? super T> subscriber;
    private final Serial serial = new Serial();
    private final Runnable onClose;
    private volatile boolean cancelled;

    private long demand;
    private byte @Nullable [] known;
    private @Nullable CompletableFuture<byte[]> exchange;
    private boolean isSignalling = true; // onSubscribe comes first
    private boolean isFinished;
    private @Nullable Runnable lastSignal;

    private Watch(
            Connection connection, Query query, Function<byte[], T> decoder, Flow.Subscriber<? super T> subscriber) {
        this.connection = connection;
        this.query = query;
        this.decoder = decoder;
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
        onClose = () -> serial.execute(() -> finish(subscriber::onComplete));
    }

    static <T> Flow.Publisher<T> publisher(Connection connection, Query query, Function<byte[], T> decoder) {
        return subscriber -> new Watch<>(connection, query, decoder, subscriber).begin();
    }

    /** Names a watch in messages. */
    static String subjectOf(Query query) {
        return query instanceof Query.Scan scan
                ? "watch of prefix \"" + scan.prefix() + '"'
                : "watch of lock \"" + ((Query.HolderOf) query).name() + '"';
    }

    private void begin() {
        CoordinationException refusal = connection.admit(onClose);
        if (refusal != null) {
            fail(refusal);
        }
        signal(() -> subscriber.onSubscribe(this));
    }

    @Override
    public void request(long count) {
        if (count <= 0) {
            fail(new IllegalArgumentException("the demand must be positive (rule 3.9), but is " + count));
            return;
        }
        serial.execute(() -> {
            demand += Math.min(count, Long.MAX_VALUE - demand);
            proceed();
        });
    }

    @Override
    public void cancel() {
        cancelled = true;
        serial.execute(() -> finish(null));
    }

    private void fail(Throwable failure) {
        serial.execute(() -> {
            if (!isFinished && !connection.isClosed()) {
                connection.health().onWatchFailed(subjectOf(query), failure);
                connection
                        .environment()
                        .warn(
                                "The " + subjectOf(query)
                                        + " has ended, and does not resume as Coordinator.follow would",
                                failure);
            }
            finish(() -> subscriber.onError(failure));
        });
    }

    private void finish(@Nullable Runnable signal) {
        if (isFinished) {
            return;
        }
        isFinished = true;
        lastSignal = signal;
        connection.dismiss(onClose);
        if (exchange != null) {
            exchange.cancel(false);
        }
        proceed();
    }

    private void proceed() {
        if (isSignalling) {
            return;
        }
        Runnable last = lastSignal;
        if (last != null) {
            lastSignal = null;
            connection.dispatch(() -> signal(last));
        } else if (!isFinished && demand > 0 && exchange == null) {
            CompletableFuture<byte[]> next = known == null
                    ? connection.read(query)
                    : connection.awaitChange(query, known, connection.timeoutNanos());
            exchange = next;
            Futures.whenDone(next, (answer, failure) -> {
                if (failure == null) {
                    serial.execute(() -> onAnswer(answer));
                } else {
                    fail(failure);
                }
            });
        }
    }

    private void onAnswer(byte[] answer) {
        exchange = null;
        if (isFinished || Arrays.equals(answer, known)) {
            proceed();
            return;
        }
        if (known == null) {
            connection.health().onWatchStarted(subjectOf(query));
        }
        known = answer;
        demand--;
        isSignalling = true;
        connection.dispatch(() -> signal(() -> subscriber.onNext(decoder.apply(answer))));
    }

    private void signal(Runnable signal) {
        try {
            if (!cancelled) {
                signal.run();
            }
        } catch (Throwable e) { // from the decoder or the subscriber, which must hear that the watch has ended
            fail(e);
        }
        serial.execute(() -> {
            isSignalling = false;
            proceed();
        });
    }
}
