package io.balsa.raft.coordination;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Most tests stand in for the pool's threads, and run what it was given. */
final class RelayTest {

    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Relay relay = new Relay(threads::add);
    private final List<String> ran = new ArrayList<>();

    @Test
    void aBurstWakesTwoThreads() {
        for (int i = 0; i < 1000; i++) {
            relay.execute(() -> ran.add("task"));
        }

        threads.remove().run();

        assertThat(ran).hasSize(1000);
        assertThat(threads).hasSize(1);
    }

    @Test
    void noCallbackWaitsBehindThoseThatBlock() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(50);
        CompletableFuture<Void> unblocked = new CompletableFuture<>();

        for (int i = 0; i < 50; i++) {
            SystemEnvironment.INSTANCE.callbacks().execute(() -> {
                started.countDown();
                unblocked.join();
            });
        }

        try {
            assertThat(started.await(30, SECONDS)).isTrue();
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    void aTaskThatThrowsLeavesTheRestToTheNextThread() {
        relay.execute(() -> {
            throw new IllegalStateException("from the application");
        });
        relay.execute(() -> ran.add("second"));

        assertThatThrownBy(threads.remove()::run).hasMessage("from the application");
        threads.remove().run();

        assertThat(ran).containsExactly("second");
    }

    @Test
    void aTaskDoesNotInheritAnInterrupt() {
        relay.execute(() -> Thread.currentThread().interrupt());
        relay.execute(() -> ran.add("interrupted: " + Thread.interrupted()));

        threads.remove().run();

        assertThat(ran).containsExactly("interrupted: false");
    }

    @Test
    void aThreadThatCannotStartLosesNoTask() {
        AtomicBoolean isExhausted = new AtomicBoolean(true);
        Relay recovering = new Relay(thread -> {
            if (isExhausted.getAndSet(false)) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            threads.add(thread);
        });

        assertThatThrownBy(() -> recovering.execute(() -> ran.add("first"))).isInstanceOf(OutOfMemoryError.class);
        recovering.execute(() -> ran.add("second"));
        threads.remove().run();

        assertThat(ran).containsExactly("first", "second");
    }
}
