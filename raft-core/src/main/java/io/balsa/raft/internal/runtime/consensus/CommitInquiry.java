package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Lets a follower learn the commit index early, by asking the leader for a read index. The reply advances the commit
 * index, which a quiet group would announce only with the next heartbeat.
 *
 * <p>The follower asks if a local read waits for an index that is not known to be committed. It also asks if it has
 * watches and its log has entries that are not known to be committed. No read depends on the reply, so a failed inquiry
 * fails no read. Runs on the consensus thread; any thread may call {@link #await}.
 */
final class CommitInquiry {

    /**
     * The delay before an inquiry. In a busy group, new entries bring the commit index within this time, so no inquiry
     * is sent.
     */
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final RaftCore core;
    private final Requests requests;
    private final BooleanSupplier watched;
    /** The highest awaited index for which no inquiry is scheduled yet; 0 if none. */
    private final AtomicLong queuedIndex = new AtomicLong();

    private long timedIndex; // the index for which an inquiry is scheduled; 0 if none
    private long dueNanos;
    private long lastRead; // the number of the last inquiry's read; at most one inquiry is outstanding
    private long watchedCommitIndex = -1; // the commit index when the last inquiry for watches was scheduled
    private long watchedDelayNanos; // the delay of the last inquiry for watches

    CommitInquiry(RaftCore core, Requests requests, BooleanSupplier watched) {
        this.watched = watched;
        this.core = core;
        this.requests = requests;
    }

    /** Notes that a local read waits for this index. Returns whether the caller must request a full cycle. */
    boolean await(long index) {
        return queuedIndex.getAndAccumulate(index, Math::max) == 0;
    }

    /** The read request to give to the core, if an inquiry is due. */
    Optional<Input> poll(long nowNanos) {
        Optional<Input> request = Optional.empty();
        if (!isWorthAsking(timedIndex)) {
            timedIndex = 0;
        } else if (nowNanos - dueNanos >= 0 && !requests.isReading(lastRead)) {
            timedIndex = 0;
            lastRead = requests.read(List.of());
            request = Optional.of(new Input.ReadRequested(lastRead));
        }
        if (timedIndex == 0 && queuedIndex.get() != 0) {
            long index = queuedIndex.getAndSet(0);
            timedIndex = isWorthAsking(index) ? index : 0;
            dueNanos = nowNanos + DELAY_NANOS;
        }
        if (timedIndex == 0 && isWorthAsking(core.lastIndex()) && watched.getAsBoolean()) {
            timeForWatches(nowNanos);
        }
        return request;
    }

    /**
     * Schedules an inquiry for the watches. The entries may commit only after the leader has replied, so the inquiry is
     * repeated. The interval doubles while the commit index stays the same.
     */
    private void timeForWatches(long nowNanos) {
        watchedDelayNanos = core.commitIndex() == watchedCommitIndex
                ? Math.min(2 * watchedDelayNanos, core.heartbeatIntervalNanos())
                : DELAY_NANOS;
        watchedCommitIndex = core.commitIndex();
        timedIndex = core.lastIndex();
        dueNanos = nowNanos + watchedDelayNanos;
    }

    private boolean isWorthAsking(long index) {
        return index > core.commitIndex()
                && core.role() != RaftRole.LEADER
                && core.leader().isPresent();
    }

    /**
     * Whether routine cycles may skip this class. Always false on a follower with watches, where any new entry may need
     * an inquiry.
     */
    boolean isIdle() {
        return timedIndex == 0 && (core.role() == RaftRole.LEADER || !watched.getAsBoolean());
    }

    boolean hasWork() {
        return timedIndex == 0 && queuedIndex.get() != 0;
    }

    long earlierDeadline(long deadlineNanos) {
        return timedIndex != 0 && dueNanos - deadlineNanos < 0 && !requests.isReading(lastRead)
                ? dueNanos
                : deadlineNanos;
    }
}
