package io.balsa.raft.examples.kvstore.http;

import java.time.Duration;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The client API's thread pool. It interrupts overdue requests, closing their connections, so that slow clients cannot
 * hold every thread. The JDK's own limit is process-wide and would also end Raft's streams.
 */
final class RequestThreads extends ThreadPoolExecutor {

    private static final Duration IDLE_THREAD_LIVES = Duration.ofSeconds(30);
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final long limitNanos;
    private final Map<Thread, Long> begunNanos = new ConcurrentHashMap<>();
    private final Timer clock = new Timer("kv-http-clock", true);

    RequestThreads(int threads, Duration limit) {
        super(
                threads,
                threads,
                IDLE_THREAD_LIVES.toMillis(),
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                task -> new Thread(task, "kv-http-" + NUMBER.incrementAndGet()));
        allowCoreThreadTimeOut(true);
        limitNanos = limit.toNanos();
        long period = Math.max(1, limit.toMillis() / 4);
        clock.schedule(new Sweep(), period, period);
    }

    private final class Sweep extends TimerTask {
        @Override
        public void run() {
            long now = System.nanoTime();
            begunNanos.forEach((thread, begun) -> {
                if (now - begun > limitNanos && begunNanos.remove(thread, begun)) {
                    thread.interrupt();
                }
            });
        }
    }

    /** The request on this thread takes long for a good reason: its time begins anew. */
    void stillWorking() {
        begunNanos.put(Thread.currentThread(), System.nanoTime());
    }

    /** Stops timing this thread's request until {@link #stillWorking}. */
    void suspendLimit() {
        begunNanos.remove(Thread.currentThread());
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        begunNanos.put(thread, System.nanoTime());
        super.beforeExecute(thread, task);
    }

    @Override
    protected void afterExecute(Runnable task, Throwable failure) {
        super.afterExecute(task, failure);
        begunNanos.remove(Thread.currentThread());
    }

    @Override
    protected void terminated() {
        clock.cancel();
        super.terminated();
    }
}
