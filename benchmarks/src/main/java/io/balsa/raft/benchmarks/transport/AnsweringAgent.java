package io.balsa.raft.benchmarks.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The receiving end of a path. Like a node's agent, it drains its queue, replies, then flushes once. */
final class AnsweringAgent implements AutoCloseable {

    private static final long LOOK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Runnable answer;
    private final Runnable flush;
    private final AtomicLong unanswered = new AtomicLong();
    private final Doorbell bell = new Doorbell(() -> unanswered.get() > 0);
    private volatile boolean closed;

    /** Answers a message by {@code answer}, and some of them at once before {@code flush}. */
    AnsweringAgent(Runnable answer, Runnable flush) {
        this.answer = answer;
        this.flush = flush;
    }

    void start() {
        Thread agent = new Thread(this::work, "far-agent");
        agent.setDaemon(true);
        agent.start();
    }

    /** Counts a message that must be acknowledged. Called by any thread. */
    void arrived() {
        unanswered.incrementAndGet();
        bell.ring();
    }

    private void work() {
        while (!closed) {
            long count = unanswered.getAndSet(0);
            for (long i = 0; i < count; i++) {
                answer.run();
            }
            if (count > 0) {
                flush.run();
            } else {
                bell.await(LOOK_AGAIN_NANOS);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        bell.ring();
    }
}
