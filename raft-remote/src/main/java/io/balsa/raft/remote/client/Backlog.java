package io.balsa.raft.remote.client;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftSession;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The commands of a session that wait to be sent. It decides which is next, and how many may be in flight to a busy group (ADR 125). The
 * client's {@link Quota} bounds it. Confined to the client's thread.
 */
final class Backlog {

    /** More than one, so that a command that is refused for its size does not hold back all others. */
    private static final int MIN_WINDOW = 4;

    private static final int MAX_WINDOW = RaftSession.MAX_UNACKNOWLEDGED;

    private final Deque<Call<Applied>> calls = new ArrayDeque<>(); // oldest first, except during a pause
    private int window = MAX_WINDOW;
    private int round;
    private int roundsWithoutResult;
    private boolean isPaused;
    private long resumeNanos;
    private long latencyNanos; // of the last result

    void add(Call<Applied> call) {
        calls.add(call);
    }

    void addFirst(Call<Applied> call) {
        calls.addFirst(call);
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    /** The earlier of this deadline and that of the oldest command. */
    long earlierDeadline(long deadlineNanos) {
        return calls.isEmpty() || deadlineNanos - calls.element().deadlineNanos < 0
                ? deadlineNanos
                : calls.element().deadlineNanos;
    }

    boolean allowsMoreThan(int inFlight) {
        return !isPaused && inFlight < window;
    }

    /**
     * Takes the oldest command or, if its result would come too late, the newest. Otherwise a queue that never empties would send every
     * command just before its deadline.
     */
    Call<Applied> take(long nowNanos) {
        return calls.element().deadlineNanos - nowNanos < latencyNanos ? calls.removeLast() : calls.removeFirst();
    }

    List<Call<Applied>> removeIf(Predicate<Call<Applied>> condition) {
        List<Call<Applied>> removed = new ArrayList<>();
        calls.removeIf(call -> condition.test(call) && removed.add(call));
        return removed;
    }

    /** Changes whenever the window shrinks, so that the refusals of commands that were in flight together shrink it once. */
    int round() {
        return round;
    }

    void onResult(long tookNanos) {
        latencyNanos = tookNanos;
        roundsWithoutResult = 0;
        window = Math.min(window + 1, MAX_WINDOW);
    }

    /** Takes back a command that the group has refused as busy, and pauses at least until the next tick. */
    void onBusy(Call<Applied> call, int sentInRound, int inFlight, long nowNanos) {
        calls.addFirst(call);
        isPaused = true;
        if (sentInRound == round) {
            round++;
            window = Math.max(MIN_WINDOW, inFlight / 2);
            resumeNanos = nowNanos + Operation.backoffNanos(roundsWithoutResult++);
        }
    }

    void tick(long nowNanos) {
        if (isPaused && nowNanos - resumeNanos >= 0) {
            isPaused = false;
            List<Call<Applied>> all = removeIf(_ -> true);
            all.sort((one, other) -> Long.signum(one.deadlineNanos - other.deadlineNanos));
            calls.addAll(all);
        }
    }

    /** Forgets that the group was busy. Call it when nothing waits or is in flight. */
    void onIdle() {
        window = MAX_WINDOW;
        roundsWithoutResult = 0;
        isPaused = false;
    }
}
