package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.consensus.ProposalQueue;
import io.balsa.raft.internal.runtime.consensus.Requests;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The pause in forwarding while the leadership moves, and the refused commands that wait for its end (ADR 156). Commands are identified
 * by the numbers under which they were sent. The node's budget of pending bytes bounds them. Consensus thread only, except for
 * {@link #stop}.
 *
 * <p>A refused command is resent only if no later command can have been applied, so resending never reorders commands.
 */
final class ForwardingPause {

    /** @param sinceNanos when the command was sent, which counts toward {@code maxQueueDelay} */
    private record Refused(Proposal proposal, long sinceNanos, RaftException refusal) {}

    private final long limitNanos;
    private final long electionTimeoutNanos;
    private final Requests requests;
    private final NavigableMap<Long, Refused> commands = new ConcurrentSkipListMap<>();
    private final NavigableMap<Long, Refused> renewals = new ConcurrentSkipListMap<>(); // these overtake the commands
    private boolean active;
    private long untilNanos;
    private long repliesUntilNanos;
    private long awaitedUpTo; // the commands up to this number were sent before the hold, and may yet be refused
    private long finalUpTo; // a refusal of the commands up to this number is their outcome
    private long resentUpTo; // the commands up to this number may have waited in the last hold

    ForwardingPause(RaftConfig config, Requests requests) {
        this.requests = requests;
        electionTimeoutNanos = config.electionTimeout().toNanos();
        limitNanos = config.maxQueueDelay().isZero()
                ? electionTimeoutNanos
                : Math.min(electionTimeoutNanos, config.maxQueueDelay().toNanos());
    }

    long limitNanos() {
        return limitNanos;
    }

    boolean isActive() {
        return active;
    }

    /**
     * Begins a hold, unless one is active. The time for which the leader has been silent counts toward it, so a node that is partitioned
     * fails its commands as early as it would without a hold. Commands that were held before keep the deadline of that hold.
     *
     * @param oldest the lowest number that awaits a reply
     * @param newest the highest number that was sent
     */
    void begin(long heardNanos, long oldest, long newest, long nowNanos) {
        if (active) {
            return;
        }
        if (oldest > resentUpTo || isOver(nowNanos)) {
            onOvertaken(resentUpTo);
            untilNanos = Route.earlier(heardNanos + electionTimeoutNanos, nowNanos + limitNanos);
        }
        active = true;
        awaitedUpTo = newest;
        awaitReplies(nowNanos);
    }

    /** Gives the replies half of the limit from now, so that an old leader that is stalled leaves the new one the other half. */
    void awaitReplies(long nowNanos) {
        repliesUntilNanos = Route.earlier(nowNanos + limitNanos / 2, untilNanos);
    }

    /** The command with this number was or may have been applied, so no earlier command may be resent. */
    void onOvertaken(long number) {
        finalUpTo = Math.max(finalUpTo, number);
    }

    boolean mayResend(long number) {
        return number > finalUpTo;
    }

    /** Keeps a command that was certainly not applied. It fails with this refusal if it cannot be resent. */
    void keep(long number, Proposal proposal, long sinceNanos, RaftException refusal) {
        (proposal.queueing() == Proposal.Queueing.RENEWAL ? renewals : commands)
                .put(number, new Refused(proposal, sinceNanos, refusal));
    }

    /** Whether newer commands must still wait, because the command with this number may be refused and would have to precede them. */
    boolean awaitsReply(long oldest, long nowNanos) {
        return oldest <= awaitedUpTo && nowNanos - repliesUntilNanos < 0;
    }

    boolean isOver(long nowNanos) {
        return nowNanos - untilNanos >= 0;
    }

    boolean hasRenewals() {
        return !renewals.isEmpty();
    }

    List<Proposal> takeRenewals() {
        List<Proposal> taken = renewals.values().stream().map(Refused::proposal).toList();
        renewals.clear();
        return taken;
    }

    /** Ends the hold, and puts the refused commands back in front of the newer ones. */
    void release(ProposalQueue unsent) {
        fail(commands.headMap(finalUpTo, true));
        for (var last = commands.pollLastEntry(); last != null; last = commands.pollLastEntry()) {
            unsent.putBack(last.getValue().proposal, last.getValue().sinceNanos);
        }
        onOvertaken(awaitedUpTo);
        active = false;
    }

    /** Notes the highest number that was sent on the release. */
    void onResent(long newest) {
        resentUpTo = newest;
    }

    /** Ends the hold, and fails each command with its refusal. */
    void giveUp() {
        fail(commands);
        fail(renewals);
        onOvertaken(awaitedUpTo);
        active = false;
    }

    private void fail(NavigableMap<Long, Refused> refused) {
        for (var first = refused.pollFirstEntry(); first != null; first = refused.pollFirstEntry()) {
            requests.fail(List.of(first.getValue().proposal), first.getValue().refusal);
        }
    }

    /** The earlier of the given time and the next time after {@code nowNanos} at which the hold may end by itself. */
    long earlierDeadline(long deadlineNanos, long nowNanos) {
        return Route.earlier(deadlineNanos, nowNanos - repliesUntilNanos < 0 ? repliesUntilNanos : untilNanos);
    }

    /** Also called by the closing thread. */
    void stop() {
        fail(commands);
        fail(renewals);
    }
}
