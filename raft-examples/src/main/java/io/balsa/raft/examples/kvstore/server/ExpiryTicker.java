package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.examples.kvstore.state.LogClock;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Proposes a tick on the leader when a key is due to expire, so that keys also expire while no client writes.
 *
 * <p>It checks every 50 ms. Expired keys are invisible at once, and each later command removes up to 1,000 of them.
 */
public final class ExpiryTicker implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofMillis(50);

    private final RaftNode node;
    private final KvState state;
    private final LogClock clock;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean tickPending = new AtomicBoolean();

    private ExpiryTicker(RaftNode node, KvState state) {
        this.node = node;
        this.state = state;
        this.clock = new LogClock(state::now);
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "kv-expiry"));
    }

    /** Starts checking this node's keys for expiry. */
    public static ExpiryTicker start(RaftNode node, KvState state) {
        ExpiryTicker ticker = new ExpiryTicker(node, state);
        var _ = ticker.timer.scheduleWithFixedDelay(
                ticker::tickIfDue, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return ticker;
    }

    private void tickIfDue() {
        long now = clock.now();
        if (state.nextDue() > now || !node.status().isLeader() || !tickPending.compareAndSet(false, true)) {
            return;
        }
        byte[] tick = KvCodec.encode(new KvCommand.Stamped(now, new KvCommand.Tick()));
        var _ = node.propose(tick).whenComplete((applied, failure) -> tickPending.set(false));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
