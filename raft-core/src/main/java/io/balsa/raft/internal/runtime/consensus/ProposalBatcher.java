package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Holds a leader's proposals back, to form larger batches (ADR 34). A full batch is released at once, and any other not before
 * its delay has passed. Runs on the consensus thread.
 *
 * <p>With nearby followers, a batch also waits until the previous batch has completed, and that batch's callers have had time to
 * {@linkplain BatchLinger propose again}. Otherwise the callers would split into two groups, each waiting for the other's write. With
 * distant followers, that wait would cost more than a write, so batches only keep a short distance from each other.
 */
final class ProposalBatcher {

    /**
     * The usual commit time, as a multiple of the duration of a local write. A batch waits no longer for the previous
     * batch.
     */
    private static final int MAX_WRITES = 2;

    /** Caps the estimated duration of a write, because a stalled write does not predict the next write. */
    private static final long MAX_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** With distant followers, about this many batches are in flight. More would cost CPU time and fill the send window. */
    private static final int BATCHES_PER_COMMIT = 6;

    private static final long MAX_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** An inbox, so that another thread can fail the held proposals if the agent hangs. */
    private final Inbox<List<Proposal>> waiting = new Inbox<>();

    private final CallbackRequests callbacks;
    private final CommitTimes times;
    private volatile BatchConfig config;
    private final BatchLinger linger = new BatchLinger();
    private int refillTarget;
    private boolean overdue; // whether the next call of due() returns the batch without any wait
    private int commands;
    private long bytes;
    private long sinceNanos; // arrival of the oldest proposal
    private long awaitedIndex; // the index whose completion the batch awaits; 0 if none
    private long releasedNanos; // when the previous batch became due

    ProposalBatcher(BatchConfig config, CallbackRequests callbacks, CommitTimes times) {
        this.config = config;
        this.callbacks = callbacks;
        this.times = times;
    }

    /**
     * Changes the settings, also for the proposals that are already held. Called by any thread, which must then wake
     * the agent.
     */
    void set(BatchConfig next) {
        config = next;
    }

    /** Adds the arrivals and returns the batch if it is due; otherwise an empty list. */
    List<Proposal> due(List<Proposal> arrived, long nowNanos, long lastIndex) {
        if (overdue) {
            return all(arrived);
        }
        if (commands == 0) {
            if (arrived.isEmpty()) {
                return arrived;
            }
            sinceNanos = nowNanos;
        }
        commands += arrived.size();
        for (int i = 0; i < arrived.size(); i++) {
            bytes += arrived.get(i).command().length;
        }
        boolean distant = times.followersAreDistant();
        refillTarget = distant ? 0 : linger.target(nowNanos);
        awaitCompletion(distant || isEnough() ? 0 : lastIndex);
        if (nowNanos - dueNanos() >= 0) {
            releasedNanos = nowNanos;
            return all(arrived);
        }
        keep(arrived);
        return List.of();
    }

    /**
     * Holds the arrived proposals and any waiting batch without a deadline, until the next call of {@link #due} or
     * {@link #all}.
     */
    void hold(List<Proposal> arrived) {
        keep(arrived);
        overdue = !waiting.isEmpty();
        commands = 0;
        bytes = 0;
        awaitCompletion(0);
    }

    /** Makes the waiting batch, and any arrivals with it, due at the next call of {@link #due}. */
    void makeDue() {
        overdue = true;
    }

    void onAppended(int count, long lastIndex) {
        linger.onAppended(count, lastIndex);
    }

    void onCommitIndex(long index, long nowNanos) {
        linger.onCommitIndex(index, nowNanos, maxWaitNanos());
    }

    private long maxWaitNanos() {
        return MAX_WRITES * Math.min(times.writeNanos(), MAX_WRITE_NANOS);
    }

    private void keep(List<Proposal> arrived) {
        if (!arrived.isEmpty()) {
            waiting.put(arrived);
        }
    }

    /** Removes the held proposals. At shutdown, any thread may call it. */
    List<Proposal> takeWaiting() {
        List<Proposal> all = new ArrayList<>();
        waiting.takeAll().forEach(all::addAll);
        return all;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * How many more commands must arrive before {@link #due} can return something else. If no batch is waiting, one
     * command is enough, because it starts a batch.
     */
    int missingCommands() {
        BatchConfig now = config;
        // With a delay, every proposal wakes the agent, because the settings may change while the batch waits.
        if (commands == 0 || !now.maxDelay().isZero()) {
            return 1;
        }
        boolean onlyRefills = commands < refillTarget && awaitedIndex == 0;
        return (onlyRefills ? Math.min(refillTarget, now.maxCommands()) : now.maxCommands()) - commands;
    }

    /** How many more bytes of commands would fill the batch. */
    long missingBytes() {
        return config.maxBytes() - bytes;
    }

    private void awaitCompletion(long index) {
        awaitedIndex = callbacks.awaitsCompletion(index) ? index : 0;
    }

    private boolean isEnough() {
        BatchConfig now = config;
        return commands >= now.maxCommands() || bytes >= now.maxBytes();
    }

    private long dueNanos() {
        if (isEnough()) {
            return sinceNanos;
        }
        long waitNanos = awaitedIndex > 0 ? maxWaitNanos() : 0;
        if (times.followersAreDistant()) {
            long spacingNanos = Math.min(times.commitNanos() / BATCHES_PER_COMMIT, MAX_SPACING_NANOS);
            waitNanos = spacingNanos - Math.max(0, sinceNanos - releasedNanos);
        } else if (commands < refillTarget) {
            waitNanos = Math.max(waitNanos, linger.deadlineNanos() - sinceNanos);
        }
        return sinceNanos + Math.max(config.maxDelay().toNanos(), waitNanos);
    }

    /** Releases the held proposals, followed by the arrivals. */
    List<Proposal> all(List<Proposal> arrived) {
        overdue = false;
        commands = 0;
        bytes = 0;
        awaitCompletion(0);
        if (waiting.isEmpty()) {
            return arrived;
        }
        keep(arrived);
        return takeWaiting();
    }

    /** Whether the previous batch has completed while this one waited. */
    boolean hasWork() {
        return awaitedIndex > 0 && callbacks.isCompleted(awaitedIndex);
    }

    long earlierDeadline(long deadlineNanos) {
        return commands > 0 && dueNanos() - deadlineNanos < 0 ? dueNanos() : deadlineNanos;
    }
}
