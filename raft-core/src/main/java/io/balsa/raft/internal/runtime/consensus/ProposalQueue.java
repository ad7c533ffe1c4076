package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.request.Proposal.Queueing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Proposals that wait, in order, to be appended or forwarded. The node's budget of pending bytes bounds the queue. The consensus
 * thread owns it; the lock is for health checks, and for the closing thread if that agent hangs.
 */
public final class ProposalQueue {
    /** Without {@code maxQueueDelay}, the waiting commands of remote clients may be worth this much time. */
    private static final long RETRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Clients suffer if their commands fail, or wait for this many times {@link LagLimits#lagNanos}. */
    public static final int SUFFERING_LAGS = 2;

    private record Waiting(Proposal proposal, long sinceNanos, long number) {}

    private final RaftConfig config;
    private final Clock clock;
    private final Requests requests;
    private final SessionShares refusable;
    private final long lagNanos;

    private @Nullable Deque<Waiting> waiting; // null while empty, which frees what a burst has allocated
    private volatile int size;
    private long lastNumber;
    private long standingSinceNanos;
    private long refusingUntilNanos;
    private long sufferingUntilNanos; // consensus thread only

    public ProposalQueue(RaftConfig config, Clock clock, Requests requests) {
        this.config = config;
        this.clock = clock;
        this.requests = requests;
        refusable = newShares();
        lagNanos = LagLimits.of(config).lagNanos();
        refusingUntilNanos = clock.nanoTime();
        sufferingUntilNanos = refusingUntilNanos;
    }

    /** Shares with this queue's limit, for commands that wait elsewhere. */
    public SessionShares newShares() {
        return new SessionShares(limitNanos());
    }

    public boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }

    /** Whether some caller has not agreed to a refusal, neither by setting a limit nor by retrying. */
    synchronized boolean hasUnrefusable() {
        return refusable.count() < size;
    }

    public synchronized void add(Proposal proposal, long nowNanos) {
        count(proposal, nowNanos).addLast(new Waiting(proposal, nowNanos, ++lastNumber));
    }

    /** Puts a proposal in front of all others. It counts as waiting since the given time. */
    public synchronized void putBack(Proposal proposal, long sinceNanos) {
        count(proposal, sinceNanos).addFirst(new Waiting(proposal, sinceNanos, 0));
    }

    /** Counts a proposal, and returns the deque to which the caller must add it. */
    private synchronized Deque<Waiting> count(Proposal proposal, long sinceNanos) {
        if (waiting == null) {
            waiting = new ArrayDeque<>();
            standingSinceNanos = sinceNanos;
        }
        size++;
        if (isRefusable(proposal)) {
            refusable.add(proposal);
        }
        return waiting;
    }

    /** Stands for the proposals that were added so far. */
    synchronized long mark() {
        return lastNumber;
    }

    /** Whether all proposals up to the mark have left the queue. */
    synchronized boolean hasPassed(long mark) {
        return waiting == null || waiting.getFirst().number > mark;
    }

    /** Removes the oldest proposal if it passes the test; otherwise returns null. */
    public synchronized @Nullable Proposal pollIf(Predicate<Proposal> test) {
        return waiting != null && test.test(waiting.getFirst().proposal) ? removed(waiting.removeFirst()) : null;
    }

    public synchronized List<Proposal> takeAll() {
        List<Proposal> all = new ArrayList<>();
        while (waiting != null) {
            all.add(removed(waiting.removeFirst()));
        }
        return all;
    }

    private synchronized Proposal removed(Waiting entry) {
        if (isRefusable(entry.proposal)) {
            refusable.remove(entry.proposal);
        }
        if (--size == 0) {
            waiting = null;
        }
        return entry.proposal;
    }

    private boolean isRefusable(Proposal proposal) {
        return hasLimit() || proposal.queueing() == Queueing.RETRIED;
    }

    private boolean hasLimit() {
        return !config.maxQueueDelay().isZero();
    }

    /** The time that the refusable proposals may be worth. */
    private long limitNanos() {
        return hasLimit() ? config.maxQueueDelay().toNanos() : RETRIED_NANOS;
    }

    /** Refuses the proposals that have waited for more than {@code maxQueueDelay}, or for longer than their clients will. */
    public void refuseExpired(long nowNanos) {
        if (!isEmpty()) {
            refuse(takeExpired(nowNanos), nowNanos);
        }
    }

    private synchronized List<Proposal> takeExpired(long nowNanos) {
        List<Proposal> expired = new ArrayList<>();
        while (waiting != null && isExpired(waiting.getFirst(), nowNanos)) {
            expired.add(removed(waiting.removeFirst()));
        }
        return expired;
    }

    private boolean isExpired(Waiting entry, long nowNanos) {
        return (hasLimit() && nowNanos - entry.sinceNanos > limitNanos()) || entry.proposal.isTooLateAt(nowNanos);
    }

    /**
     * Refuses the newest refusable proposals while they are too many. An estimate can be wrong, so nothing is refused until the queue
     * has lasted for half of the limit.
     */
    void refuseExcess(ApplyPace pace, long nowNanos) {
        refuse(takeExcess(pace, nowNanos), nowNanos);
    }

    private synchronized List<Proposal> takeExcess(ApplyPace pace, long nowNanos) {
        if (waiting == null || nowNanos - standingSinceNanos < limitNanos() / 2) {
            return List.of();
        }
        List<Proposal> excess = new ArrayList<>();
        for (Iterator<Waiting> newest = waiting.descendingIterator();
                newest.hasNext() && refusable.isExceeded(pace, nowNanos); ) {
            Waiting entry = newest.next();
            if (isRefusable(entry.proposal) && refusable.refuses(entry.proposal, pace, nowNanos)) {
                newest.remove();
                excess.add(removed(entry));
            }
        }
        Collections.reverse(excess);
        return List.copyOf(excess);
    }

    /** Fails proposals that are not in the queue, and lets health report that. */
    public void refuse(List<Proposal> proposals, long nowNanos) {
        if (proposals.isEmpty()) {
            return;
        }
        long untilNanos = nowNanos + config.silenceThreshold().toNanos();
        synchronized (this) {
            refusingUntilNanos = untilNanos;
        }
        if (!proposals.stream().allMatch(proposal -> proposal.isRetriedWithin(sufferingNanos(), nowNanos))) {
            sufferingUntilNanos = untilNanos;
        }
        requests.fail(
                proposals,
                new ProposalRefusedException(Reason.OVERLOADED, "the command cannot start within " + describeLimit()));
    }

    private String describeLimit() {
        return TimeUnit.NANOSECONDS.toMillis(limitNanos())
                + (hasLimit() ? " ms (maxQueueDelay)" : " ms (the limit for remote clients)")
                + " or the caller's timeout";
    }

    /** How long the oldest proposal has waited. */
    public long delayNanos() {
        if (isEmpty()) {
            return 0; // every remote command asks, and should not need the lock
        }
        synchronized (this) {
            return waiting == null ? 0 : Math.max(0, clock.nanoTime() - waiting.getFirst().sinceNanos);
        }
    }

    /** Whether a caller waits for long, here or in a remote client, or has recently been refused for good. */
    boolean clientsSuffer() {
        return clock.nanoTime() - sufferingUntilNanos < 0 || delayNanos() >= sufferingNanos();
    }

    private long sufferingNanos() {
        return SUFFERING_LAGS * lagNanos;
    }

    /** Whether a proposal was refused lately. */
    synchronized boolean isRefusing() {
        return clock.nanoTime() - refusingUntilNanos < 0;
    }

    /** Reports a long wait or recent refusals, and names this cause. */
    public synchronized List<RaftHealth.Problem> problems(String cause) {
        long delayNanos = delayNanos();
        String effect;
        if (delayNanos >= lagNanos) {
            effect = size + " commands have waited for up to " + TimeUnit.NANOSECONDS.toMillis(delayNanos) + " ms"
                    + (hasLimit()
                            ? ""
                            : "; set maxQueueDelay, or orTimeout on their futures, to refuse those that cannot start in time");
        } else if (isRefusing()) {
            effect = "those that cannot start within " + describeLimit() + " are refused";
        } else {
            return List.of();
        }
        return List.of(new RaftHealth.Problem(RaftHealth.Kind.OVERLOADED, cause + ": " + effect));
    }
}
