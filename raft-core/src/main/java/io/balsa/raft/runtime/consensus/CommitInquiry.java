package io.balsa.raft.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Asks the leader for a read index when a local read waits for an index that this follower does not know to be committed, or when
 * it has watches and such entries. The reply advances the commit index, which a quiet group would announce only with the next
 * heartbeat. No read depends on the reply, so none fails with it. Runs on the consensus thread; any thread may call {@link #await}.
 */
final class CommitInquiry {

    /** In a busy group, new entries bring the commit index within this time, and nothing is asked. */
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final RaftCore core;
    private final Requests requests;
    private final BooleanSupplier watched;
    private final AtomicLong queuedIndex = new AtomicLong(); // the highest that is not timed yet; 0 if none
    private long timedIndex; // 0 if none
    private long dueNanos;
    private long lastRead; // at most one is outstanding
    private long watchedCommitIndex = -1; // when an inquiry for the watches was last timed,
    private long watchedDelayNanos; // and its delay

    CommitInquiry(RaftCore core, Requests requests, BooleanSupplier watched) {
        this.watched = watched;
        this.core = core;
        this.requests = requests;
    }

    /** Returns whether the caller must request a full cycle. */
    boolean await(long index) {
        return queuedIndex.getAndAccumulate(index, Math::max) == 0;
    }

    /** The request to step, if one is due. */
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

    /** The entries may commit only after the reply, so this asks again, at doubling intervals while nothing commits. */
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

    /** False on a follower with watches, where any new entry may need an inquiry. */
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
