package io.balsa.raft.typed;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats the job of {@link Protocol#whileLeading}, on one virtual thread for each term. */
final class LeaderLoop<C, R, Q, A> implements LeadershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
    private static final AtomicLong JOBS = new AtomicLong();
    private static final Duration CLEAN_UP = Duration.ofSeconds(2);
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 5_000;

    private final Protocol<C, R, Q, A> protocol;
    private final RaftNode node;
    private final ClientAddresses health;
    private final Protocol.LeaderJob<C, R, Q, A> job;
    private final String name = "balsa-leader-job-" + JOBS.incrementAndGet();
    private final Semaphore turn = new Semaphore(1);
    private Runnable stop = () -> {};

    LeaderLoop(Protocol<C, R, Q, A> protocol, RaftNode node, Protocol.LeaderJob<C, R, Q, A> job) {
        this.protocol = protocol;
        this.node = node;
        health = node.clientAddresses();
        this.job = job;
    }

    @Override
    public void leadershipGained(long term) {
        CountDownLatch ended = new CountDownLatch(1); // the job may swallow an interrupt
        Thread thread = Thread.ofVirtual().name(name).start(() -> {
            try {
                turn.acquire();
            } catch (InterruptedException _) {
                return; // this term has ended before the job of an earlier one
            }
            try {
                repeat(term, ended);
            } finally {
                turn.release();
            }
        });
        stop = () -> {
            ended.countDown();
            thread.interrupt();
            report(ended, List.of());
            try {
                var _ = thread.join(CLEAN_UP); // a closing node waits for its listeners
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        };
    }

    @Override
    public void leadershipLost(long term) {
        stop.run();
    }

    @SuppressWarnings("ThreadPriorityCheck") // a virtual thread that never blocks would keep its carrier
    private void repeat(long term, CountDownLatch ended) {
        var client = protocol.client(new NodeChannel(node, command -> node.proposeInTerm(term, command), node::query));
        for (long failures = 0; ended.getCount() > 0; Thread.yield()) {
            try {
                job.runOnce(client, term);
                if (Thread.interrupted()) { // the next run would return at once, too
                    throw new InterruptedException();
                }
                if (failures > 1) {
                    report(ended, List.of());
                }
                failures = 0;
            } catch (Throwable failure) {
                onFailure(term, ended, ++failures, failure);
            }
        }
    }

    /** The pause comes first, because the end of the leadership often fails a request before it is reported. */
    private void onFailure(long term, CountDownLatch ended, long failures, Throwable failure) {
        long pauseMillis = Math.min(FIRST_PAUSE_MILLIS << Math.min(failures - 1, 6), LONGEST_PAUSE_MILLIS);
        var _ = Thread.interrupted(); // the job's own interrupt must not shorten the pause
        try {
            if (ended.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException _) {
            return;
        }
        LOG.warn(
                "node={} term={} the leader's job has failed, and runs again",
                node.identity().node().value(),
                term,
                failure);
        if (failures > 1) {
            report(ended, List.of("the leader's job has failed " + failures + " times in a row: " + failure));
        }
    }

    /** The lock keeps a late report from outlasting its term. */
    private synchronized void report(CountDownLatch ended, List<String> problems) {
        health.reportFailingTasks(name, ended.getCount() > 0 ? problems : List.of());
    }
}
