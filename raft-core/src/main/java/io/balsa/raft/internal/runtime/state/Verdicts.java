package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Verdict;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What the apply thread and the consensus thread share about entries that have thrown (ADR 297). Thread-safe.
 *
 * <p>A node <em>shows</em> an entry when it publishes its index, and so may answer, read or snapshot it. From an entry that throws on, the
 * apply thread <em>holds</em> its state: it applies what is at hand, and then <em>pauses</em> until verdicts have failed all such entries.
 *
 * <p>The consensus thread keeps a promise by lowering the {@link #limit}. The apply thread announces its {@link #claim} before it reads the
 * limit, and the consensus thread reads that claim after it has set the limit, so one of them sees the other.
 */
public final class Verdicts {

    /**
     * An entry that the held state has failed.
     *
     * @param cause null if the entry was not run, because of the operator's skip setting
     */
    public record Thrown(long index, @Nullable Throwable cause) {

        /** What a verdict records. The exception's message may hold other users' data. */
        public String className() {
            return cause == null ? Verdict.SKIPPED : cause.getClass().getName();
        }
    }

    /** How long a pause lasts. */
    public enum Wait {
        BRIEF,
        /** The verdict is overdue. */
        LONG,
        /** Another node has shown the entry's success, so no verdict will come. */
        STUCK
    }

    /** The most entries that one verdict fails, which keeps it below 10 KiB. */
    private static final int MAX_PER_VERDICT = 1024;

    private final NavigableMap<Long, Verdict> committed = new TreeMap<>(); // by their own indexes
    private final NavigableMap<Long, String> failed = new TreeMap<>(); // what they name
    private final NavigableMap<Long, Thrown> open = new TreeMap<>(); // the held entries that have no verdict
    private Runnable wakeConsensus = () -> {};
    private volatile long lastFailed; // spares a healthy group the lock
    private volatile long limit = Long.MAX_VALUE;
    private volatile long reach;
    private volatile long pausedAt; // the last held entry, once the apply thread waits; otherwise 0
    private volatile Wait wait = Wait.BRIEF;
    private volatile boolean isUnchecked;
    private boolean isHolding; // apply thread only

    /** Sets what runs when a pause begins or ends. Called before the agents start. */
    public void whenChanged(Runnable action) {
        wakeConsensus = action;
    }

    // --- either thread ---

    /** Whether a committed verdict names this entry. */
    public boolean hasFailed(long index) {
        return index <= lastFailed && classAt(index) != null;
    }

    /** The last entry that a committed verdict is known to name; 0 if there is none. */
    public long lastFailed() {
        return lastFailed;
    }

    /** How far entries may be applied and shown. The apply thread must read the commit index first. */
    public long limit() {
        return limit;
    }

    public boolean isPaused() {
        return pausedAt != 0;
    }

    public Wait waiting() {
        return wait;
    }

    public boolean isStuck() {
        return wait == Wait.STUCK;
    }

    /** What a stuck node gives its callers. */
    public static NodeStoppedException refusal() {
        return new NodeStoppedException(
                "this node is stuck: its state machine threw at an entry that another node has applied");
    }

    // --- the apply thread ---

    /** Announces the last entry that may be applied before the next call, and returns the limit. */
    public long claim(long index) {
        reach = index;
        return limit;
    }

    /** The exception class that the verdict on this entry names; null if there is no verdict. */
    synchronized @Nullable String classAt(long index) {
        return failed.get(index);
    }

    /** The last entry that may share a call of {@code applyAll} with this one. */
    long lastInCallWith(long index) {
        if (index > lastFailed) {
            return Long.MAX_VALUE;
        }
        synchronized (this) {
            Long next = failed.ceilingKey(index);
            return next == null ? Long.MAX_VALUE : Math.max(index, next - 1);
        }
    }

    synchronized void hold(Thrown thrown) {
        isHolding = true;
        if (!failed.containsKey(thrown.index())) { // the verdict can arrive while the entry runs
            open.put(thrown.index(), thrown);
        }
    }

    public boolean isHolding() {
        return isHolding;
    }

    /** Nothing after this index is applied until the hold has ended. */
    public void pauseAt(long index) {
        pausedAt = index;
        wakeConsensus.run();
    }

    /** Whether the pause may end: every held entry has its verdict, and no promise keeps the state from being shown. */
    public synchronized boolean isDecided() {
        return open.isEmpty() && limit >= pausedAt;
    }

    /** Ends the pause if it {@link #isDecided}, in one step with respect to {@link #respects}. */
    public synchronized boolean tryEndHold() {
        boolean isDecided = isDecided();
        if (isDecided) {
            endHold();
        }
        return isDecided;
    }

    /** Ends the hold, whose state is then shown or discarded. */
    public synchronized void endHold() {
        if (isHolding) {
            open.clear();
            isHolding = false;
            pausedAt = 0;
            wait = Wait.BRIEF;
            wakeConsensus.run();
        }
    }

    /** Whether a verdict was committed, or the state was replaced, since {@link #firstContradicted} was last called. */
    public boolean isUnchecked() {
        return isUnchecked;
    }

    synchronized void onStateLoaded() {
        isUnchecked = !committed.isEmpty();
    }

    /** The first entry that a state at this position has applied, although a verdict beyond that position fails it. */
    synchronized OptionalLong firstContradicted(long position, LongPredicate stateHasFailed) {
        isUnchecked = false;
        return committed.tailMap(position, false).values().stream()
                .flatMap(verdict -> verdict.failed().headMap(position + 1).keySet().stream())
                .mapToLong(Long::longValue)
                .filter(stateHasFailed.negate())
                .min();
    }

    /** No replay will begin before this index, so the verdicts up to it have had all their effect. */
    public synchronized void forgetUpTo(long index) {
        while (!committed.isEmpty() && committed.firstKey() <= index) {
            committed.pollFirstEntry().getValue().failed().keySet().forEach(failed::remove);
        }
    }

    // --- the consensus thread ---

    /** Called before the apply thread sees the commit index. */
    public synchronized void onCommitted(long index, Verdict verdict) {
        committed.put(index, verdict);
        failed.putAll(verdict.failed());
        verdict.failed().keySet().forEach(open::remove);
        lastFailed = Math.max(lastFailed, verdict.failed().lastKey());
        isUnchecked = true;
    }

    public void setLimit(long index) {
        limit = index;
    }

    /** Whether the apply thread shows nothing further from this entry on, while the limit stays. Read what it has shown afterwards. */
    public synchronized boolean respects(long index) {
        return limit < index && (isPaused() || reach < index);
    }

    /** The first entry whose verdict the paused apply thread waits for. */
    public Optional<Thrown> firstOpen() {
        if (!isPaused()) {
            return Optional.empty();
        }
        synchronized (this) {
            return isPaused() && !open.isEmpty() ? Optional.of(open.firstEntry().getValue()) : Optional.empty();
        }
    }

    /** The entries for the next verdict. */
    public synchronized List<Thrown> open() {
        return isPaused() ? open.values().stream().limit(MAX_PER_VERDICT).toList() : List.of();
    }

    /** Returns whether that is a change. */
    public synchronized boolean setWait(Wait next) {
        Wait before = wait;
        wait = isPaused() ? next : Wait.BRIEF;
        return wait != before;
    }
}
