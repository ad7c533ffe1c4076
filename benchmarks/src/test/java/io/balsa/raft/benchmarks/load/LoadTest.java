package io.balsa.raft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("LoadTest: A load")
final class LoadTest {

    private final Queue<CompletableFuture<Object>> asked = new ConcurrentLinkedQueue<>();

    private final Set<Thread> callers = ConcurrentHashMap.newKeySet();

    private CompletableFuture<?> ask() {
        callers.add(Thread.currentThread());
        CompletableFuture<Object> answer = new CompletableFuture<>();
        asked.add(answer);
        return answer;
    }

    private void answerAll() {
        for (int waiting = asked.size(); waiting > 0; waiting--) {
            asked.remove().complete("done");
        }
    }

    /** Replies until no request is pending. */
    private void stop(Load load) {
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> {
            try {
                load.stop();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        await().until(() -> {
            answerAll();
            return stopped.isDone();
        });
        stopped.join();
    }

    @Test
    @DisplayName("in a closed loop has as many requests outstanding as there are users")
    void closedLoop() {
        ClosedLoop loop = new ClosedLoop(3, this::ask);
        loop.start();
        loop.begin();
        answerAll();
        answerAll();

        assertThat(asked).hasSize(3);
        assertThat(loop.end().operations()).isEqualTo(6);

        stop(loop);
        assertThat(asked).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("applicationLoads")
    @DisplayName("over several groups gives each its share of the outstanding requests")
    void shares(LoadKind kind) {
        Queue<String> groups = new ConcurrentLinkedQueue<>();
        Load load = kind.create(Stream.of("a", "b", "a")
                .<Supplier<CompletableFuture<?>>>map(group -> () -> {
                    groups.add(group);
                    return ask();
                })
                .toList());

        load.start();
        await().until(() -> asked.size() == 3);

        assertThat(groups).containsExactlyInAnyOrder("a", "a", "b");
        stop(load);
    }

    @ParameterizedTest
    @MethodSource("applicationLoads")
    @DisplayName("on a host that leads no group does nothing, and stops")
    void noShare(LoadKind kind) {
        Load load = kind.create(List.of());

        load.start();
        load.begin();
        stop(load);

        assertThat(load.end().operations()).isZero();
    }

    static Stream<LoadKind> applicationLoads() {
        return Stream.of(LoadKind.ASYNC, LoadKind.BLOCKING, LoadKind.VIRTUAL);
    }

    @ParameterizedTest
    @MethodSource("applicationLoads")
    @DisplayName("from application threads refills its window, but never on the completing thread")
    void applicationThreads(LoadKind kind) {
        Load load = kind.create(3, this::ask);
        load.start();
        await().until(() -> asked.size() == 3);

        answerAll();

        await().until(() -> asked.size() == 3);
        assertThat(load.end().operations()).isEqualTo(3);
        assertThat(callers).hasSize(kind == LoadKind.ASYNC ? 1 : 3).doesNotContain(Thread.currentThread());
        stop(load);
        assertThat(asked).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("applicationLoads")
    @DisplayName("from application threads reports a failed request")
    void applicationFailure(LoadKind kind) {
        Load load = kind.create(1, this::ask);
        load.start();
        await().until(() -> asked.size() == 1);

        asked.remove().completeExceptionally(new IllegalStateException("refused"));

        assertThatThrownBy(load::stop).isInstanceOf(IllegalStateException.class).hasMessageContaining("refused");
    }

    @Test
    @DisplayName("reports a failed request")
    void failure() {
        ClosedLoop loop = new ClosedLoop(1, this::ask);
        loop.start();
        asked.remove().completeExceptionally(new IllegalStateException("refused"));

        assertThat(loop.hasFailed()).isTrue();
        assertThatThrownBy(loop::stop).isInstanceOf(IllegalStateException.class).hasMessageContaining("refused");
    }

    @Test
    @DisplayName("with Poisson arrivals has exponential gaps at the given rate")
    void poisson() {
        double[] gaps = DoubleStream.generate(OpenLoop.poissonGapNanos(1000))
                .limit(100_000)
                .toArray();

        assertThat(DoubleStream.of(gaps).average().orElseThrow()).isBetween(0.98e6, 1.02e6);
        assertThat(DoubleStream.of(gaps).filter(gap -> gap > 1e6).count())
                .as("one in e exceeds the mean")
                .isBetween(36_000L, 37_600L);
    }

    @Test
    @DisplayName("in an open loop keeps sending while no reply arrives, and counts the whole wait of each request")
    void openLoop() {
        OpenLoop loop = new OpenLoop(1000, this::ask);
        loop.start();
        await().until(() -> asked.size() > 50);
        loop.begin();
        CompletableFuture<LoadResult> ending = CompletableFuture.supplyAsync(loop::end);
        int waiting = asked.size();
        await().until(() -> asked.size() > waiting + 50);
        assertThat(ending).as("the window stays open during a stall").isNotDone();
        await().until(() -> {
            answerAll();
            return ending.isDone();
        });

        LoadResult result = ending.join();

        assertThat(result.operations()).isGreaterThanOrEqualTo(50);
        assertThat(result.max()).as("the first was due 50 ms before the last").isGreaterThanOrEqualTo(50_000);
        stop(loop);
    }
}
