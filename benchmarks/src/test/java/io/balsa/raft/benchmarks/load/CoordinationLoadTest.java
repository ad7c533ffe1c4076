package io.balsa.raft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("CoordinationLoadTest: A coordination load")
final class CoordinationLoadTest {

    private final CountDownLatch requests = new CountDownLatch(50);
    private final AtomicLong tokens = new AtomicLong();
    private final Lock shared = new ReentrantLock(true);

    /** A service in memory, whose watch reports each value twice. */
    private final class Client implements CoordinationClient {

        private final Lock lock;
        private final LongSupplier token;
        private volatile Consumer<String> watcher = value -> {};

        Client(Lock lock, LongSupplier token) {
            this.lock = lock;
            this.token = token;
        }

        @Override
        @SuppressWarnings("LockNotBeforeTry") // the load releases it
        public Held lock() {
            lock.lock();
            requests.countDown();
            return new Held(token.getAsLong(), lock::unlock);
        }

        @Override
        public void write(String value) {
            tokens.incrementAndGet();
            watcher.accept(value);
            watcher.accept(value);
            requests.countDown();
        }

        @Override
        public Runnable watch(Consumer<String> onValue) {
            watcher = onValue;
            onValue.accept("an earlier value");
            return () -> {};
        }

        @Override
        public void close() {}
    }

    private LoadResult run(Load load) throws InterruptedException {
        load.start();
        assertThat(requests.await(30, TimeUnit.SECONDS)).isTrue();
        load.stop();
        return load.end();
    }

    @Test
    @DisplayName("counts a handover when the lock passes to another client")
    void handovers() throws InterruptedException {
        Client client = new Client(shared, tokens::incrementAndGet);

        LoadResult result = run(new LockLoad(List.of(client, client)));

        assertThat(result.operations()).isPositive().isLessThan((double) tokens.get());
    }

    @Test
    @DisplayName("counts none when a client takes the lock again")
    void sameHolder() throws InterruptedException {
        LoadResult result = run(new LockLoad(List.of(new Client(shared, tokens::incrementAndGet))));

        assertThat(result.operations()).isZero();
    }

    @Test
    @DisplayName("ends the run if two clients hold the lock at once")
    void overlap() {
        Load load = new LockLoad(List.of(
                new Client(new ReentrantLock(), tokens::incrementAndGet),
                new Client(new ReentrantLock(), tokens::incrementAndGet)));

        assertThatThrownBy(() -> run(load)).isInstanceOf(AssertionError.class).hasMessageContaining("at once");
    }

    @Test
    @DisplayName("ends the run if a token does not grow")
    void staleToken() {
        Load load = new LockLoad(List.of(new Client(shared, () -> 7)));

        assertThatThrownBy(() -> run(load)).isInstanceOf(AssertionError.class).hasMessage("token 7 followed token 7");
    }

    @Test
    @DisplayName("counts one notification for each write, and none for a repeated or earlier value")
    void notifications() throws InterruptedException {
        Client client = new Client(shared, tokens::get);

        LoadResult result = run(new NotificationLoad(client, client, Duration.ZERO));

        assertThat(result.operations()).isEqualTo((double) tokens.get());
    }
}
