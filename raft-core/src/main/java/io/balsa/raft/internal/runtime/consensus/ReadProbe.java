package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether this replica's reads get their read index. A node that is not ready gets no reads, so the probe then sends its own,
 * to learn when they work again. Consensus thread only, unless noted.
 */
public final class ReadProbe implements FeatureTask {

    private final RaftCore core;
    private final Requests requests;
    private final Clock clock;
    private final long thresholdNanos;
    private final IndexAges unanswered = new IndexAges();
    private boolean timedOut; // the last request for a read index
    private long term;
    private boolean reading;
    private long cycleNanos;
    private long waitNanos;
    private long ownRead;
    private volatile boolean failing;

    /** @param thresholdNanos the wait that health reports */
    public ReadProbe(RaftCore core, Requests requests, Clock clock, long thresholdNanos) {
        this.core = core;
        this.requests = requests;
        this.clock = clock;
        this.thresholdNanos = thresholdNanos;
    }

    /** Learns from the outcome of a read. */
    public void onCoreEvent(CoreEvent coreEvent) {
        if (coreEvent instanceof CoreEvent.ReadReady) {
            timedOut = false;
            reading = false;
            waitNanos = 0;
        } else if (coreEvent instanceof CoreEvent.ReadFailed failed) {
            timedOut = failed.reason() == CoreEvent.Refusal.TIMED_OUT;
        }
    }

    @Override
    public void poll(FeatureContext context) {
        unanswered.update(requests.lastRead(), requests.answeredRead(), context.nowNanos());
        onCycle(core.currentTerm(), requests.answeredRead() < requests.lastRead(), context.nowNanos());
        // Health reports a missing leader or a full disk separately, and a retry would fail again at once.
        failing = timedOut || (waitNanos >= thresholdNanos && core.leader().isPresent() && !core.isDiskFull());
        if (failing && !requests.isReading(ownRead)) {
            ownRead = context.read(List.of());
            context.dispatch();
        }
    }

    /** Notes whether any read waits for its read index at the end of a cycle. */
    void onCycle(long currentTerm, boolean readsWait, long nowNanos) {
        waitNanos = currentTerm != term ? 0 : waitNanos + (reading ? nowNanos - cycleNanos : 0);
        term = currentTerm;
        reading = readsWait;
        cycleNanos = nowNanos;
    }

    /**
     * How long reads have waited in this term since one was confirmed. The waits add up, because a flapping link can abort every read
     * before its timeout.
     */
    long waitNanos() {
        return waitNanos;
    }

    /** Why reads are not confirmed; empty if they are. Called by any thread. */
    Optional<String> problem() {
        if (unanswered.nanosSincePassed(requests.answeredRead(), clock.nanoTime()) >= thresholdNanos) {
            return Optional.of("this server's reads wait too long for a quorum; check the leader's links");
        }
        return failing
                ? Optional.of("the leader does not confirm this server's reads; check the link to the leader")
                : Optional.empty();
    }

    @Override
    public boolean isSteady() {
        return true;
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
