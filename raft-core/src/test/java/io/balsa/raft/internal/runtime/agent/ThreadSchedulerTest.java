package io.balsa.raft.internal.runtime.agent;

import static io.balsa.raft.internal.node.LocalCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.IdleStrategy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("ThreadSchedulerTest: An agent's thread")
class ThreadSchedulerTest {

    /** Runs what it is given. */
    private static final class Worker extends AbstractAgent {
        final Inbox<Runnable> tasks = new Inbox<>();
        volatile Runnable atDeadline = () -> {};
        volatile Runnable afterClockRead = () -> {};
        final AtomicInteger cycles = new AtomicInteger();
        final AtomicInteger stops = new AtomicInteger();
        final AtomicInteger atWork = new AtomicInteger();
        final AtomicInteger mostAtWork = new AtomicInteger();
        volatile @Nullable Thread thread;
        private long deadlineNanos = Long.MAX_VALUE;

        Worker() {
            super("worker");
        }

        void give(Runnable task) {
            tasks.put(task);
            wake();
        }

        /** Does the work on the calling thread, unless another thread is running the agent. */
        void lend(Runnable task) {
            tasks.put(task);
            runNow();
        }

        /** To be called by a task. */
        void setDeadline(long nanos) {
            deadlineNanos = System.nanoTime() + nanos;
        }

        @Override
        protected int runCycle() {
            mostAtWork.accumulateAndGet(atWork.incrementAndGet(), Math::max);
            try {
                thread = Thread.currentThread();
                cycles.incrementAndGet();
                if (nanosToDeadline() == 0) {
                    deadlineNanos = Long.MAX_VALUE;
                    tasks.put(atDeadline);
                }
                List<Runnable> batch = tasks.takeAll();
                batch.forEach(Runnable::run);
                return batch.size();
            } finally {
                atWork.decrementAndGet();
            }
        }

        @Override
        public long nanosToDeadline() {
            long nowNanos = System.nanoTime();
            afterClockRead.run();
            return deadlineNanos == Long.MAX_VALUE ? deadlineNanos : Math.max(0, deadlineNanos - nowNanos);
        }

        @Override
        public boolean hasWork() {
            return !tasks.isEmpty();
        }

        @Override
        protected void end() {
            stops.incrementAndGet();
        }
    }

    private final Worker worker = new Worker();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicReference<AgentScheduler.@Nullable Handle> started = new AtomicReference<>();

    private AgentScheduler.Handle start(IdleStrategy idleStrategy) {
        AgentScheduler.Handle handle =
                new ThreadScheduler("raft-test", idleStrategy).start(worker, (agent, failure) -> failures.add(failure));
        worker.runBy(handle);
        started.set(handle);
        return handle;
    }

    @AfterEach
    void stop() {
        AgentScheduler.Handle handle = started.get();
        if (handle != null) {
            handle.stop();
            assertThat(handle.awaitStopped(PATIENCE.toNanos())).isTrue();
        }
        assertThat(Thread.interrupted()).isFalse();
    }

    private Thread.State threadState() {
        Thread thread = worker.thread;
        return thread == null ? Thread.State.NEW : thread.getState();
    }

    private void awaitParked() {
        await().until(() -> threadState() == Thread.State.WAITING && !worker.hasWork());
    }

    @Test
    @DisplayName("lets a calling thread run the agent while it is parked")
    void lentThread() {
        start(IdleStrategy.PARK);
        awaitParked();
        List<Thread> workers = new ArrayList<>();

        worker.lend(() -> {
            worker.lend(() -> workers.add(Thread.currentThread())); // no cycle within a cycle
            assertThat(workers).isEmpty();
        });

        await().until(() -> !worker.hasWork());
        worker.lend(() -> workers.add(Thread.currentThread()));
        assertThat(workers).hasSize(2).contains(Thread.currentThread());
    }

    @ParameterizedTest
    @EnumSource(IdleStrategy.class)
    @DisplayName("never runs the agent at the same time as a calling thread, and loses no task")
    void turns(IdleStrategy idleStrategy) throws Exception {
        start(idleStrategy);
        int lenders = 3;
        int rounds = 5_000;
        AtomicInteger done = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < lenders; i++) {
            boolean lends = i > 0;
            Thread thread = new Thread(() -> {
                for (int round = 0; round < rounds; round++) {
                    CountDownLatch own = new CountDownLatch(1);
                    Runnable task = () -> {
                        done.incrementAndGet();
                        own.countDown();
                    };
                    if (lends) {
                        worker.lend(task);
                    } else {
                        worker.give(task);
                    }
                    try {
                        if (!own.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                            return; // lost: the count says so
                        }
                    } catch (InterruptedException e) {
                        return;
                    }
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(done).hasValue(lenders * rounds);
        assertThat(worker.mostAtWork).hasValue(1);
    }

    @Test
    @DisplayName("wakes for a deadline that was set while a calling thread ran the agent")
    void deadlineOfLentThread() {
        start(IdleStrategy.PARK);
        awaitParked();
        AtomicReference<@Nullable Thread> inTime = new AtomicReference<>();
        worker.atDeadline = () -> inTime.set(Thread.currentThread());

        worker.lend(() -> worker.setDeadline(TimeUnit.MILLISECONDS.toNanos(1)));

        await().until(() -> inTime.get() != null);
        assertThat(inTime.get()).isNotEqualTo(Thread.currentThread());
    }

    @Test
    @DisplayName("stays parked if a calling thread runs the agent without changing the deadline")
    void unchangedDeadline() {
        Thread lender = Thread.currentThread();
        AtomicInteger ownReads = new AtomicInteger();
        worker.afterClockRead = () -> {
            if (!Thread.currentThread().equals(lender)) {
                ownReads.incrementAndGet();
                for (long begin = System.nanoTime(); System.nanoTime() - begin < 200_000; ) {
                    Thread.onSpinWait(); // a slow return must not make the deadline look later
                }
            }
        };
        worker.setDeadline(TimeUnit.HOURS.toNanos(1));
        start(IdleStrategy.PARK);
        await().until(() -> threadState() == Thread.State.TIMED_WAITING);
        Thread own = worker.thread;
        ownReads.set(0);

        for (int i = 0; i < 20; i++) {
            worker.lend(() -> {});
            await().pollInterval(Duration.ofMillis(2)).until(() -> own.getState() == Thread.State.TIMED_WAITING);
        }

        assertThat(ownReads).as("parking may end spuriously, but not each time").hasValueLessThan(10);
    }

    @Test
    @DisplayName("reports what the agent throws on a calling thread, and that thread continues")
    void failureOnLentThread() {
        AgentScheduler.Handle handle = start(IdleStrategy.PARK);
        awaitParked();
        Error error = new AssertionError("a broken invariant");

        worker.lend(() -> {
            throw error;
        });
        worker.lend(() -> failures.add(new AssertionError("it still runs")));

        assertThat(handle.awaitStopped(PATIENCE.toNanos())).isTrue();
        assertThat(failures).containsExactly(error);
        assertThat(worker.stops.get()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(IdleStrategy.class)
    @DisplayName("never misses a wake-up")
    @Tag("long")
    void wakeIsNeverLost(IdleStrategy idleStrategy) throws Exception {
        start(idleStrategy);
        int rounds = 20_000;
        for (int i = 0; i < rounds; i++) {
            // One task at a time, so that the thread is about to park whenever the next one comes.
            CountDownLatch done = new CountDownLatch(1);
            worker.give(done::countDown);
            assertThat(done.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                    .as("round %d", i)
                    .isTrue();
        }
    }

    @Test
    @DisplayName("is a daemon named after its agent, and parks when idle")
    void parks() {
        start(IdleStrategy.PARK);
        awaitParked();

        Thread thread = Objects.requireNonNull(worker.thread);
        assertThat(thread.getName()).isEqualTo("raft-test-worker");
        assertThat(thread.isDaemon()).isTrue();
    }

    @Test
    @DisplayName("sleeps even though a callback has left its thread interrupted")
    void parksThoughInterrupted() {
        start(IdleStrategy.PARK);
        worker.give(() -> Thread.currentThread().interrupt());
        awaitParked();
        int cycles = worker.cycles.get();

        CountDownLatch done = new CountDownLatch(1);
        worker.give(done::countDown);
        await().until(() -> done.getCount() == 0);
        awaitParked();

        assertThat(worker.cycles.get()).isLessThan(cycles + 20);
    }

    @Test
    @DisplayName("runs work that was queued before it started")
    void workBefore() {
        CountDownLatch done = new CountDownLatch(1);
        worker.give(done::countDown);

        start(IdleStrategy.PARK);

        await().until(() -> done.getCount() == 0);
    }

    @Test
    @DisplayName("finishes queued work before it stops, and then calls the agent's stop hook once")
    void lastCycle() {
        AgentScheduler.Handle handle = start(IdleStrategy.PARK);
        List<String> done = new ArrayList<>();
        worker.give(() -> {
            handle.stop();
            worker.give(() -> done.add("last"));
        });

        assertThat(handle.awaitStopped(PATIENCE.toNanos())).isTrue();
        handle.stop();

        assertThat(done).containsExactly("last");
        assertThat(worker.stops.get()).isEqualTo(1);
        assertThat(failures).isEmpty();
    }

    @Test
    @DisplayName("reports an exception or error of its agent, and stops the agent")
    void failure() {
        AgentScheduler.Handle handle = start(IdleStrategy.PARK);
        Error error = new AssertionError("a broken invariant");
        worker.give(() -> {
            throw error;
        });

        assertThat(handle.awaitStopped(PATIENCE.toNanos())).isTrue();

        assertThat(failures).containsExactly(error);
        assertThat(worker.stops.get()).isEqualTo(1);
    }

    @Test
    @DisplayName("does not block when it awaits its own stop")
    void awaitsItself() {
        AgentScheduler.Handle handle = start(IdleStrategy.PARK);
        List<Boolean> answers = new ArrayList<>();
        worker.give(() -> {
            handle.stop();
            answers.add(handle.awaitStopped(Long.MAX_VALUE));
        });

        assertThat(handle.awaitStopped(PATIENCE.toNanos())).isTrue();
        assertThat(answers).containsExactly(true);
    }

    @Test
    @DisplayName("can be awaited by an interrupted thread, which stays interrupted")
    void awaitedThoughInterrupted() {
        AgentScheduler.Handle handle = start(IdleStrategy.PARK);
        CountDownLatch holding = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        List<Boolean> interrupted = new ArrayList<>();
        worker.give(() -> {
            holding.countDown();
            boolean released = false;
            while (!released) {
                try {
                    release.await();
                    released = true;
                } catch (InterruptedException e) {
                    interrupted.add(true); // a disk would break off here
                }
            }
        });
        await().until(() -> holding.getCount() == 0);
        Thread waiting = Thread.currentThread();
        Thread releaser = new Thread(() -> {
            await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
            release.countDown();
        });

        handle.stop();
        waiting.interrupt();
        releaser.start();
        boolean stopped = handle.awaitStopped(PATIENCE.toNanos());

        assertThat(Thread.interrupted()).isTrue();
        assertThat(stopped).isTrue();
        assertThat(interrupted).isEmpty();
    }

    @Test
    @DisplayName("repeats a failure report that ran out of memory")
    void reportsAfterTheHeapWasFull() {
        AtomicInteger reports = new AtomicInteger();
        OutOfMemoryError full = new OutOfMemoryError("test");
        worker.give(() -> {
            throw full;
        });

        AgentScheduler.Handle handle = new ThreadScheduler("raft-test", IdleStrategy.PARK)
                .start(worker, (agent, failure) -> {
                    if (reports.incrementAndGet() == 1) {
                        throw full;
                    }
                    failures.add(failure);
                });

        assertThat(handle.awaitStopped(PATIENCE.toNanos())).isTrue();
        assertThat(failures).containsExactly(full);
        assertThat(worker.stops).hasValue(1);
    }
}
