package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.AgentGroup;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

final class AgentPoolTest {

    private static final PooledAgent.Owner FAIL = (agent, cause) -> {
        throw new AssertionError(cause);
    };

    private final AtomicLong now = new AtomicLong();
    private final List<String> woken = new ArrayList<>();
    private final AgentPool pool = new AgentPool("apply", 2, now::get);

    @Test
    @DisplayName("a timer that expires while a worker is blocked wakes an idle one")
    void overdueTimer() {
        new AgentGroup(now::get, pool.workers())
                .run((agent, onFailure) -> new Recording(agent.name(), woken), (agent, cause) -> {}, ended -> {});
        runOnFirstWorker(() -> 100);
        List<String> wokenWhileBlocked = new ArrayList<>();

        runOnFirstWorker(() -> {
            woken.clear();
            pool.sampleStall(now.addAndGet(200));
            wokenWhileBlocked.addAll(woken);
            return 100;
        });

        assertThat(wokenWhileBlocked).containsExactly("apply-2");
    }

    @Test
    @DisplayName("an agent that goes to sleep gets no cycle from its earlier timer")
    void sleepingAgent() {
        long day = TimeUnit.DAYS.toNanos(1);
        AtomicLong delay = new AtomicLong(100);
        AtomicLong cycles = new AtomicLong();
        PooledAgent agent = add(cycles::incrementAndGet, delay::get);
        agent.wake();
        runUntilIdle();
        delay.set(day);
        agent.wake();
        runUntilIdle();

        now.addAndGet(day / 2);
        pool.workers().get(0).doWork();
        long whileAsleep = cycles.get();
        now.addAndGet(day);
        pool.workers().get(0).doWork();

        assertThat(whileAsleep).isEqualTo(2);
        assertThat(cycles).hasValue(3);
    }

    @Test
    @DisplayName("a borrowed thread keeps its interrupt, and a pool's own thread loses it")
    void interrupts() {
        Thread.currentThread().interrupt();
        runOnFirstWorker(() -> 100);
        boolean own = Thread.interrupted();

        pool.borrowThreads();
        Thread.currentThread().interrupt();
        runOnFirstWorker(() -> 100);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(own).isFalse();
    }

    @Test
    @DisplayName("an error in a stopping agent reaches its owner and spares the worker")
    void errorOnStop() {
        Error error = new UnsatisfiedLinkError("close");
        List<Throwable> reported = new ArrayList<>();
        AgentGroup group = new AgentGroup(now::get, List.of(new PeriodicAgent("step", now::get, () -> 100)));
        group.run(
                (agent, handler) -> pool.add(agent, handler::onFailure),
                (agent, cause) -> reported.add(cause),
                ended -> {
                    throw error;
                });

        group.stop();
        pool.workers().get(0).doWork();

        assertThat(reported).containsExactly(error);
    }

    @Test
    @DisplayName("a batch larger than a pass runs each of its agents once, in order")
    void largeBatch() {
        List<Integer> ran = new ArrayList<>();
        List<PooledAgent> agents =
                IntStream.range(0, 600).mapToObj(id -> add(() -> ran.add(id))).toList();

        pool.batch(
                () -> {
                    agents.forEach(PooledAgent::wake);
                    agents.forEach(PooledAgent::wake);
                },
                false);
        runUntilIdle();

        assertThat(ran).isEqualTo(IntStream.range(0, 600).boxed().toList());
    }

    @Test
    @DisplayName("another worker takes the rest of a batch while its first agent blocks")
    void blockedAgent() {
        List<String> ran = new ArrayList<>();
        PooledAgent blocking = add(() -> {
            pool.workers().get(1).doWork();
            ran.add("first");
        });
        PooledAgent second = add(() -> ran.add("second"));

        pool.batch(() -> List.of(blocking, second).forEach(PooledAgent::wake), false);
        pool.workers().get(0).doWork();

        assertThat(ran).containsExactly("second", "first");
    }

    @Test
    @DisplayName("a sample queues the agents that a blocked thread has collected")
    void blockedCollector() {
        PooledAgent agent = add(() -> {});
        List<Boolean> queued = new ArrayList<>();

        pool.batch(
                () -> {
                    agent.wake();
                    queued.add(pool.hasQueued());
                    CompletableFuture.runAsync(() -> pool.sampleStall(0)).join();
                    queued.add(pool.hasQueued());
                },
                false);

        assertThat(queued).containsExactly(false, true);
    }

    @Test
    @DisplayName("an agent that is stopped while it is queued ends once")
    void stoppedWhileQueued() {
        List<String> ends = new ArrayList<>();
        AgentGroup group = new AgentGroup(now::get, List.of(new PeriodicAgent("step", now::get, () -> 100)));
        group.run((agent, handler) -> pool.add(agent, handler::onFailure), FAIL, ended -> ends.add(ended.name()));

        group.stop();
        runUntilIdle();

        assertThat(ends).containsExactly("step");
    }

    @Test
    @DisplayName("threads that add and take batches at once take each agent exactly once")
    void concurrentBatches() {
        ReadyQueue queue = new ReadyQueue();
        List<PooledAgent> agents =
                Stream.generate(() -> add(() -> {})).limit(60_000).toList();
        Queue<PooledAgent> taken = new ConcurrentLinkedQueue<>();

        IntStream.range(0, agents.size() / 3).parallel().forEach(batch -> {
            queue.add(agents.subList(3 * batch, 3 * batch + 3).toArray(PooledAgent[]::new), 0);
            Stream.generate(queue::poll).takeWhile(Objects::nonNull).forEach(taken::add);
        });

        assertThat(taken.stream().mapToLong(agent -> agent.number).sorted().toArray())
                .isEqualTo(LongStream.rangeClosed(1, agents.size()).toArray());
        assertThat(queue.isEmpty()).isTrue();
    }

    /** An agent that runs the action in every cycle. */
    private PooledAgent add(Runnable action) {
        return add(action, () -> Long.MAX_VALUE);
    }

    private PooledAgent add(Runnable action, LongSupplier nanosToDeadline) {
        AbstractAgent agent = new AbstractAgent("step") {
            @Override
            protected int runCycle() {
                action.run();
                return 1;
            }

            @Override
            public boolean hasWork() {
                return false;
            }

            @Override
            public long nanosToDeadline() {
                return nanosToDeadline.getAsLong();
            }
        };
        return pool.add(agent, FAIL);
    }

    private void runUntilIdle() {
        while (pool.hasQueued()) {
            pool.workers().get(0).doWork();
        }
    }

    private void runOnFirstWorker(LongSupplier step) {
        pool.add(new PeriodicAgent("step", now::get, step), FAIL).wake();
        pool.workers().get(0).doWork();
    }

    private record Recording(String name, List<String> woken) implements AgentScheduler.Handle {
        @Override
        public void wake() {
            woken.add(name);
        }

        @Override
        public void stop() {}

        @Override
        public boolean awaitStopped(long nanos) {
            return true;
        }
    }
}
