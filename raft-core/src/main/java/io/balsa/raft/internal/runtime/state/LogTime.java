package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated clock (ADR 108), and the state machine's next deadline, at which the leader must append a time entry.
 * Owned by the apply thread unless noted.
 */
public final class LogTime {

    /**
     * The state machine's next deadline, in a form that a leader can use without knowing the log time.
     *
     * @param term the term of the last applied entry
     * @param millis the deadline minus the log time at the start of that term; or {@link TimedStateMachine#NO_DEADLINE}
     * @param timeIndex the last applied time entry, or a later entry that a snapshot or a resume skipped to
     * @param pauseMillis the least time between time entries, which grows while they change nothing
     */
    public record Deadline(long term, long millis, long timeIndex, long pauseMillis) {

        static final Deadline NONE = new Deadline(0, TimedStateMachine.NO_DEADLINE, 0, 1);

        public boolean isPending() {
            return millis != TimedStateMachine.NO_DEADLINE;
        }
    }

    /**
     * A deadline is reported when this many consecutive calls of {@code advance} leave it due, whatever they write. The calls take at
     * least one millisecond each.
     */
    private static final int STUCK_CALLS = 5000;

    /** Or when this many are known to change nothing. The pause doubles with each of them, up to about a second. */
    private static final int IDLE_CALLS = 10;

    private final Application application;
    private final boolean isUsed;
    private Consumer<String> warnings = _ -> {};
    private LongConsumer listener = _ -> {};
    private long now;
    private long term;
    /** The log time at the start of the term. The value is too high if a snapshot or a resume skipped that start. */
    private long termStart;

    private long timeIndex;
    private long leftDueCalls; // consecutive calls of advance that left a deadline due
    private int idleCalls; // the last of those, up to IDLE_CALLS, that have changed nothing
    private long leftDue; // the deadline that the last call left
    private volatile @Nullable String stuck;
    private boolean changed = true; // whether the state may have changed since the deadline was published
    private volatile Deadline deadline = Deadline.NONE;
    private volatile boolean inactive;
    private long lastRunIndex; // the last time entry whose timers have run
    private volatile long failedIndex; // a later time entry that has failed; otherwise 0
    private volatile long failedTerm;

    LogTime(Application application) {
        this.application = application;
        isUsed = application.usesTime();
    }

    /** Whether the state machine uses time. Called by any thread. */
    public boolean isUsed() {
        return isUsed;
    }

    /**
     * Sets the listener that is called when the leader may have to append a time entry sooner. The listener receives
     * the term of the last applied entry. Called before the agents start.
     */
    public void whenSooner(LongConsumer onSooner) {
        listener = onSooner;
    }

    /** Sets where warnings about the state machine go. Called before the agents start. */
    public void warnTo(Consumer<String> log) {
        warnings = log;
    }

    /** Called by any thread. */
    public Deadline deadline() {
        return deadline;
    }

    public long now() {
        return now;
    }

    /** Entries of this term are about to be applied. */
    void enter(long entryTerm) {
        changed = true;
        if (entryTerm != term) {
            term = entryTerm;
            termStart = now;
        }
    }

    /** Adopts the time of a snapshot or a database. */
    void jump(long time, LogPosition last) {
        now = time;
        // A leader that rebuilds its database may be waiting for a time entry that this jump skips.
        timeIndex = last.index();
        enter(last.term());
    }

    /** Adds a time entry's interval. {@link #runTimers} or {@link #onFailed} must follow. */
    void pass(long index, long elapsedMillis) {
        now = Math.max(1, Math.addExact(now, elapsedMillis)); // 0 means that time is not active
        timeIndex = index;
    }

    /** The result is the next deadline, so that the divergence check covers it. */
    byte[] runTimers() {
        long next = TimedStateMachine.NO_DEADLINE;
        if (isUsed) {
            next = application.advance(timeIndex, now);
            noteIfDue(next);
        }
        lastRunIndex = Math.max(lastRunIndex, timeIndex);
        if (failedIndex != 0 && failedIndex <= lastRunIndex) {
            failedIndex = 0;
        }
        return ByteBuffer.allocate(Long.BYTES).putLong(next).array();
    }

    /** The timers of this time entry have thrown, or a verdict has failed it. A rebuild can come here again. */
    void onFailed() {
        failedTerm = Math.max(term, failedTerm());
        if (timeIndex > Math.max(lastRunIndex, failedIndex)) {
            failedIndex = timeIndex;
        }
    }

    /** The last term in which a time entry has failed. Its leader appends no further one. Called by any thread. */
    public long failedTerm() {
        return failedTerm;
    }

    /** Reports a deadline that stays due. This is not an error, because a very long backlog of timers looks the same. */
    private void noteIfDue(long next) {
        boolean worksOffBacklog = leftDue < next && next < now;
        leftDue = next;
        leftDueCalls = next > now ? 0 : worksOffBacklog ? 1 : leftDueCalls + 1;
        idleCalls = next <= now && application.wereTimersIdle() ? Math.min(IDLE_CALLS, idleCalls + 1) : 0;
        if (leftDueCalls < STUCK_CALLS && idleCalls < IDLE_CALLS) {
            stuck = null;
        } else if (stuck == null) {
            String sentence = "the state machine's deadline " + next + " is still due at log time " + now + ", after "
                    + leftDueCalls
                    + " calls of advance, and each call costs a log entry. Unless advance is working off a backlog,"
                    + " nextDeadline is wrong: it must return NO_DEADLINE, not 0 or the current time, if nothing is scheduled";
            stuck = sentence;
            warnings.accept(sentence);
        }
    }

    boolean mustPublish() {
        return isUsed && changed;
    }

    void publish(int libraryLevel) {
        changed = false;
        long next = application.nextDeadline();
        if (next != leftDue && (idleCalls > 0 || next > now)) {
            noteIfDue(TimedStateMachine.NO_DEADLINE); // a command has changed it
        }
        long millis = next == TimedStateMachine.NO_DEADLINE ? next : Math.max(0, next) - termStart;
        inactive = next != TimedStateMachine.NO_DEADLINE && !LibraryFeature.LOG_TIME.isActiveAt(libraryLevel);
        Deadline before = deadline;
        boolean sooner = term != before.term || timeIndex != before.timeIndex || millis < before.millis;
        if (sooner || millis != before.millis) {
            deadline = new Deadline(term, millis, timeIndex, 1L << idleCalls);
        }
        if (sooner && deadline.isPending()) {
            listener.accept(term);
        }
    }

    /** Called by any thread. */
    Optional<RaftHealth.Problem> problem() {
        long failed = failedIndex;
        if (failed != 0) {
            return Optional.of(new RaftHealth.Problem(
                    RaftHealth.Kind.TIMERS_STOPPED,
                    "the state machine threw while it ran its timers at index " + failed
                            + ", so timers and log time have stopped. Each new leader tries them again;"
                            + " deploy a corrected build"));
        }
        if (!inactive) {
            return Optional.ofNullable(stuck)
                    .map(sentence -> new RaftHealth.Problem(RaftHealth.Kind.STATE_MACHINE_BUG, sentence));
        }
        return Optional.of(new RaftHealth.Problem(
                RaftHealth.Kind.TIME_INACTIVE,
                "the state machine has a deadline, but log time stands still below library level "
                        + LibraryFeature.LOG_TIME.level()
                        + ". Upgrade all members and activate that level ('features activate')"));
    }
}
