package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.RecordingSubscriber;
import io.balsa.raft.internal.shared.support.ContextLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("WatchPublisherTest: The publisher of a watch")
class WatchPublisherTest {

    private static final Protocol<String, String, String, String> TEXT =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8());

    private final NotLeaderException noLeader = new NotLeaderException(Optional.empty());

    private record Alarm(Duration time, CompletableFuture<Void> elapsed) {}

    private final Queue<Alarm> alarms = new PriorityQueue<>(Comparator.comparing(Alarm::time));
    private final List<String> calls = new ArrayList<>();
    private final RecordingSubscriber<Object> subscriber = new RecordingSubscriber<>();
    private final List<Throwable> errors = subscriber.errors;
    private Duration now = Duration.ZERO;
    private CompletableFuture<byte[]> call;
    private Consumer<CompletableFuture<byte[]>> server = future -> {};

    private final ServiceChannel channel = new ServiceChannel() {
        @Override
        public CompletableFuture<Applied> propose(byte[] command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
            return called(policy.name());
        }

        @Override
        public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
            return called(new String(known, UTF_8) + " " + maxWait);
        }
    };

    private CompletableFuture<byte[]> called(String description) {
        calls.add(description);
        call = new CompletableFuture<>();
        server.accept(call);
        return call;
    }

    private CompletableFuture<Void> after(Duration delay) {
        Alarm alarm = new Alarm(now.plus(delay), new CompletableFuture<>());
        alarms.add(alarm);
        return alarm.elapsed;
    }

    private void advance(long seconds) {
        Duration end = now.plusSeconds(seconds);
        while (!alarms.isEmpty() && alarms.peek().time.compareTo(end) <= 0) {
            now = alarms.peek().time;
            alarms.remove().elapsed.complete(null);
        }
        now = end;
    }

    private void subscribe(Executor executor) {
        TEXT.client(channel).watch("q", executor, this::after).subscribe(subscriber);
    }

    private void subscribeAndRequest(long count) {
        subscribe(Runnable::run);
        subscriber.subscription().request(count);
    }

    private void answer(String... answers) {
        for (String answer : answers) {
            assertThat(call.complete(answer.getBytes(UTF_8))).isTrue();
        }
    }

    @Test
    @DisplayName("emits the current answer and each change, and renews silently")
    void changes() {
        subscribeAndRequest(Long.MAX_VALUE);
        subscriber.subscription().request(Long.MAX_VALUE);

        answer("a", "a", "b", "a");

        assertThat(subscriber.items()).containsExactly("a", "b", "a");
        assertThat(calls).containsExactly("LINEARIZABLE", "a PT3S", "a PT3S", "b PT3S", "a PT3S");
    }

    @Test
    @DisplayName("does nothing without demand, and resumes from its last answer")
    void demand() {
        subscribeAndRequest(1);
        answer("a");
        advance(100);
        assertThat(calls).hasSize(1);
        assertThat(alarms).isEmpty();

        subscriber.subscription().request(1);
        answer("c");

        assertThat(subscriber.items()).containsExactly("a", "c");
        assertThat(errors).isEmpty();
    }

    @Test
    @DisplayName("does not recurse when a subscriber requests from onNext")
    void recursion() {
        server = future -> future.complete(Integer.toString(calls.size()).getBytes(UTF_8));
        AtomicInteger received = new AtomicInteger();
        subscriber.afterItem = () -> {
            if (received.incrementAndGet() < 50_000) {
                subscriber.subscription().request(1);
            }
        };

        subscribeAndRequest(1);

        assertThat(subscriber.items()).hasSize(50_000);
    }

    @Test
    @DisplayName("fails a request that is not positive")
    void invalidRequest() {
        subscribeAndRequest(1);

        subscriber.subscription().request(0);
        subscriber.subscription().request(-1);

        assertThat(errors).singleElement().isInstanceOf(IllegalArgumentException.class);
        assertThat(call).isCancelled();
    }

    @Test
    @DisplayName("rejects a null subscriber")
    void nullSubscriber() {
        Flow.Publisher<String> publisher = TEXT.client(channel).watch("q");

        assertThatNullPointerException().isThrownBy(() -> publisher.subscribe(null));
    }

    @Test
    @DisplayName("withdraws its call when cancelled, and signals nothing more")
    void cancel() {
        subscribeAndRequest(5);
        answer("a");

        subscriber.subscription().cancel();
        subscriber.subscription().request(0);
        advance(100);

        assertThat(call).isCancelled();
        assertThat(calls).hasSize(2);
        assertThat(errors).isEmpty();
    }

    @Test
    @DisplayName("ends when the subscriber throws")
    void subscriberThrows() {
        RuntimeException thrown = new IllegalStateException();
        subscriber.afterItem = () -> {
            throw thrown;
        };
        subscribeAndRequest(5);

        answer("a");

        assertThat(errors).containsExactly(thrown);
        assertThat(calls).hasSize(1);
    }

    @Test
    @DisplayName("survives failures that last less than 30 seconds, any number of times")
    void recovers() {
        subscribeAndRequest(5);

        for (String answer : List.of("a", "a", "b")) {
            server = future -> future.completeExceptionally(noLeader);
            call.completeExceptionally(noLeader);
            advance(28);
            server = future -> {};
            advance(1);
            answer(answer);
        }

        assertThat(subscriber.items()).containsExactly("a", "b");
        assertThat(errors).isEmpty();
    }

    @Test
    @DisplayName("gives up after 30 seconds of failures, and names the last")
    void givesUp() {
        server = future -> future.completeExceptionally(noLeader);
        subscribeAndRequest(1);

        advance(33);

        assertThat(errors).singleElement().isInstanceOfSatisfying(ProposalRefusedException.class, error -> {
            assertThat(error.reason()).isEqualTo(ProposalRefusedException.Reason.TIMED_OUT);
            assertThat(error).hasCause(noLeader);
        });
        assertThat(calls).hasSizeLessThan(120);
    }

    @Test
    @DisplayName("gives up on a call that never returns")
    void hangs() {
        subscribeAndRequest(5);
        answer("a");

        advance(33);

        assertThat(errors).singleElement().isInstanceOf(ProposalRefusedException.class);
        assertThat(call).isCancelled();
    }

    @Test
    @DisplayName("fails at once if a retry cannot help")
    void permanent() {
        List<Throwable> failures = List.of(
                new IllegalArgumentException("from the query"),
                new NodeStoppedException("closed"),
                new ProposalRefusedException(ProposalRefusedException.Reason.TOO_LARGE, "too large"));

        for (Throwable failure : failures) {
            subscribeAndRequest(1);
            call.completeExceptionally(failure);
        }

        assertThat(errors).isEqualTo(failures);
    }

    @Test
    @DisplayName("fails if an answer cannot be decoded")
    void undecodable() {
        new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.int64())
                .client(channel)
                .watch("q", Runnable::run, this::after)
                .subscribe(subscriber);
        subscriber.subscription().request(1);

        answer("abc");

        assertThat(errors).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    @DisplayName("fails after onSubscribe if the executor rejects it")
    void rejected() {
        subscribe(task -> {
            throw new RejectedExecutionException();
        });

        assertThat(subscriber.subscription()).isNotNull();
        assertThat(errors).singleElement().isInstanceOf(RejectedExecutionException.class);
    }

    @Nested
    @DisplayName("behind await and follow")
    class UntilAResult {

        private final List<String> seen = new ArrayList<>();
        private final CompletableFuture<String> result = WatchSubscription.until(
                new WatchSubscription.Source<>(
                        channel,
                        Codec.utf8()::decode,
                        Runnable::run,
                        WatchPublisherTest.this::after,
                        ContextLoader.current()),
                new byte[0],
                (answer, future) -> {
                    seen.add(answer);
                    if (answer.equals("last")) {
                        future.complete(answer);
                    }
                },
                errors::add);

        @Test
        @DisplayName("leaves neither a call nor a timer behind its result")
        void ends() {
            answer("a", "last");

            assertThat(result).isCompletedWithValue("last");
            assertThat(calls).containsExactly("LINEARIZABLE", "a PT3S");
            assertThat(alarms).isEmpty();
        }

        @Test
        @DisplayName("outlasts an hour of failures and an hour of silence, and repeats no answer")
        void outage() {
            answer("a");

            server = future -> future.completeExceptionally(noLeader);
            call.completeExceptionally(noLeader);
            advance(3_600);
            server = future -> {};
            advance(3_600);
            answer("a", "last");

            assertThat(seen).containsExactly("a", "last");
            assertThat(calls).hasSizeLessThan(4 * 3_600);
        }

        @Test
        @DisplayName("withdraws its call at a timeout")
        void timedOut() {
            answer("a");

            result.completeExceptionally(new TimeoutException());

            assertThat(call).isCancelled();
        }

        @Test
        @DisplayName("stops retrying when cancelled")
        void cancelledInAnOutage() {
            call.completeExceptionally(noLeader);

            result.cancel(false);
            advance(3);

            assertThat(calls).hasSize(1);
            assertThat(alarms).isEmpty();
        }
    }
}
