package io.balsa.raft.spring;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftNode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task that repeats while this node leads. Declare it as a bean, or pass it to one node's {@link RaftNode#onLeadership}.
 *
 * <p>The task runs on the job's own thread, first when the leader has caught up, and is interrupted when leadership is lost.
 * Runs on one node never overlap; runs on two nodes can, so fence them with the term. A failed run is logged and does not
 * affect the next one.
 */
public final class LeaderJob implements LeadershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderJob.class);

    private final long delayNanos;
    private final LongConsumer task;
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, LeaderJob::newThread);
    private volatile @Nullable Future<?> schedule;

    private LeaderJob(long delayNanos, LongConsumer task) {
        this.delayNanos = delayNanos;
        this.task = task;
        // The thread ends soon after leadership does, so the job needs no closing.
        executor.setRemoveOnCancelPolicy(true);
        executor.setKeepAliveTime(1, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Creates a job.
     *
     * @param delay the pause between two runs; must be positive
     * @param task receives the term, for {@link RaftNode#proposeInTerm}
     */
    public static LeaderJob every(Duration delay, LongConsumer task) {
        if (delay.isNegative() || delay.isZero()) {
            throw new IllegalArgumentException("delay must be positive, not " + delay);
        }
        return new LeaderJob(TimeUnit.NANOSECONDS.convert(delay), Objects.requireNonNull(task, "task"));
    }

    @Override
    public void leadershipGained(long term) {
        schedule = executor.scheduleWithFixedDelay(() -> run(term), 0, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void leadershipLost(long term) {
        Future<?> current = schedule;
        if (current != null) {
            current.cancel(true);
        }
    }

    private void run(long term) {
        try {
            task.accept(term);
        } catch (Throwable e) { // the executor would silently cancel all later runs
            LOG.warn("A leader job failed in term {}; it runs again while this node leads", term, e);
        }
    }

    private static Thread newThread(Runnable worker) {
        Thread thread = new Thread(worker, "raft-leader-job");
        thread.setDaemon(true);
        return thread;
    }
}
