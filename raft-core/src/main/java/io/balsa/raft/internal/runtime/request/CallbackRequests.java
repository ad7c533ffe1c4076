package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.internal.runtime.agent.Inbox;

/**
 * Defers waking the consensus agent while the apply thread completes futures, so that the proposals and reads made by
 * their callbacks form one batch.
 *
 * <p>The wake-up comes within {@value #MAX_COMPLETIONS} completions, unless a batcher awaits all of them. Any other work of
 * the consensus agent, a heartbeat at the latest, also picks the requests up. Neither thread blocks.
 */
public final class CallbackRequests {

    private static final int MAX_COMPLETIONS = 64;

    private final Inbox<?> dueReads;
    private volatile Runnable wakeConsensus = () -> {};
    private volatile long completingThread; // its id; 0 if none
    /** All futures up to this index are complete, or the last of them is completing. */
    private volatile long completedIndex;
    /** The index that the proposal batcher awaits; 0 if none. */
    private volatile long awaitedIndex;
    /** Whether the read batcher awaits the end of the current completions. */
    private volatile boolean endAwaited;
    // Owned by the completing thread.
    private boolean waiting;
    private int completions;

    /** @param dueReads the reads to be served next */
    public CallbackRequests(Inbox<?> dueReads) {
        this.dueReads = dueReads;
    }

    /** Sets the wake-up action. Call before the first request. */
    public void whenDue(Runnable action) {
        wakeConsensus = action;
    }

    /** The calling thread starts completing futures. */
    public void begin() {
        completingThread = Thread.currentThread().threadId();
    }

    /** Called before each completion. */
    public void next() {
        if (waiting && awaitedIndex == 0 && !endAwaited && ++completions >= MAX_COMPLETIONS) {
            release();
        }
    }

    /** Called just before the last completion: a caller that it wakes must not find its own batch still outstanding. */
    public void reach(long index) {
        if (index > completedIndex) {
            completedIndex = index;
            waiting |= awaitedIndex > 0; // the held batch may be due now
        }
    }

    /** All futures due up to this index are complete. */
    public void end(long index) {
        completingThread = 0;
        reach(index);
        if (endAwaited) { // cleared only if set: the consensus agent may be setting it now
            endAwaited = false;
            waiting = true;
        }
        release();
    }

    private void release() {
        completions = 0;
        if (waiting) {
            waiting = false;
            wakeConsensus.run();
        }
    }

    /** Whether completions up to this index are outstanding. If so, subscribes to progress; 0 unsubscribes. */
    public boolean awaitsCompletion(long index) {
        if (isCompleted(index)) {
            if (awaitedIndex != 0) { // avoids a volatile write on the hot path
                awaitedIndex = 0;
            }
            return false;
        }
        awaitedIndex = index;
        // Recheck: either this thread sees the completions, or the apply thread sees the subscription.
        return !isCompleted(index);
    }

    /** Whether completions are running or reads are about to be served. If so, subscribes to their end. */
    public boolean awaitsEnd() {
        endAwaited = true;
        // Subscribe first: either this thread sees the end, or the apply thread sees the subscription.
        endAwaited = completingThread != 0 || !dueReads.isEmpty();
        return endAwaited;
    }

    public void stopAwaitingEnd() {
        endAwaited = false;
    }

    public boolean isCompleted(long index) {
        return completedIndex >= index;
    }

    /** Whether the caller is inside a callback. If so, its wake-up is deferred. */
    public boolean holds() {
        if (completingThread != Thread.currentThread().threadId()) {
            return false;
        }
        waiting = true;
        return true;
    }
}
