package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Transfers a leader's leadership (section 3.10), in two phases of at most an election timeout each (ADR 103).
 *
 * <p>During the <em>search</em>, the leader still accepts commands. It waits for a voter that reports itself ready in
 * reply to a new heartbeat, and that has all entries from before the request. During the <em>hand-over</em>, the leader
 * refuses commands, waits until that voter has the whole log, and sends it TimeoutNow. If that fails and the request
 * named no target, the leader searches again among the other voters.
 */
final class Transfer {

    /** For the first quarter of an election timeout, the search accepts only the best-ranked voter. */
    private static final int PREFERRED_WAIT_DIVISOR = 4;

    /** A successor must confirm a round after {@code round}, and have the log up to {@code index}. */
    private record Search(long request, Optional<NodeId> target, long round, long index, long startNanos) {}

    private final RaftCore core;
    private final RaftLog log;
    private final Replicator replicator;
    private final Lease lease;
    private final WitnessRules witnessRules;
    private final SuccessorRanking ranking;
    private final SortedSet<NodeId> tried = new TreeSet<>(); // for the current request
    private @Nullable Search search;
    private @Nullable NodeId successor; // during the hand-over
    private long deadlineNanos; // of the current phase
    private boolean timeoutNowSent;
    private long offers; // how often a full disk made this leader offer its leadership

    Transfer(RaftCore core, Replicator replicator, Lease lease, WitnessRules witnessRules) {
        this.witnessRules = witnessRules;
        this.core = core;
        this.log = core.log();
        this.replicator = replicator;
        this.lease = lease;
        ranking = new SuccessorRanking(core, replicator);
    }

    SuccessorRanking ranking() {
        return ranking;
    }

    boolean isInProgress() {
        return search != null;
    }

    /**
     * Whether proposals are refused: during the hand-over, and once the leader has appended its own removal. The voters
     * that commit the removal then have the whole log, so one of them can take over. A witness leads only to hand over.
     */
    boolean pausesCommands() {
        return successor != null || core.isWitness() || !log.membership().isVoter(core.self());
    }

    /**
     * Starts a search or refuses the request. Returns true if a search has started; the caller must then send a round
     * of heartbeats.
     */
    boolean onRequested(Input.TransferRequested input, boolean changeInProgress) {
        Optional<ChangeRefusal> refusal = refusalOf(input, changeInProgress);
        if (refusal.isPresent()) {
            core.emit(new CoreEvent.ChangeRefused(input.request(), refusal.get()));
            return false;
        }
        if (input.target().filter(witnessRules::isWitness).isPresent()) {
            String cause = "node " + input.target().get().value() + " is a witness, which cannot serve as the leader";
            core.emit(new CoreEvent.ChangeRefused(input.request(), ChangeRefusal.NO_SUCCESSOR, Optional.of(cause)));
            return false;
        }
        tried.clear();
        beginSearch(input.request(), input.target());
        return true;
    }

    private Optional<ChangeRefusal> refusalOf(Input.TransferRequested input, boolean changeInProgress) {
        if (search != null) {
            return Optional.of(ChangeRefusal.TRANSFER_IN_PROGRESS);
        }
        if (changeInProgress) {
            return Optional.of(ChangeRefusal.CHANGE_IN_PROGRESS);
        }
        if (input.target().isEmpty()) {
            return ranking.ranked().isEmpty() ? Optional.of(ChangeRefusal.NO_SUCCESSOR) : Optional.empty();
        }
        NodeId target = input.target().get();
        if (target.equals(core.self())) {
            return Optional.of(ChangeRefusal.ALREADY_LEADS);
        }
        if (!log.membership().contains(target)) {
            return Optional.of(ChangeRefusal.NOT_A_MEMBER);
        }
        return log.membership().voters().contains(target) ? Optional.empty() : Optional.of(ChangeRefusal.NOT_A_VOTER);
    }

    private void beginSearch(long request, Optional<NodeId> target) {
        search = new Search(request, target, core.heartbeatRound(), log.lastIndex(), core.nowNanos());
        successor = null;
        deadlineNanos = core.nowNanos() + core.settings().electionTimeoutNanos();
    }

    /**
     * Advances the transfer. TimeoutNow is sent once the successor has the whole log, and resent with each heartbeat.
     */
    void advance(boolean resend) {
        if (search != null && successor != null && ranking.readiness(successor).isUnable()) {
            failHandOver(search, ChangeRefusal.NO_SUCCESSOR);
        }
        if (search != null && successor == null) {
            findSuccessor(search).ifPresent(this::beginHandOver);
        }
        if (successor != null && (!timeoutNowSent || resend) && replicator.matchIndex(successor) == log.lastIndex()) {
            sendTimeoutNow(successor);
            timeoutNowSent = true;
        }
    }

    private Optional<NodeId> findSuccessor(Search current) {
        if (current.target.isPresent()) {
            return current.target.filter(id -> qualifies(id, current) && ranking.readiness(id) == Readiness.READY);
        }
        List<NodeId> untried = untried();
        boolean awaitsPreferred =
                core.nowNanos() - current.startNanos < core.settings().electionTimeoutNanos() / PREFERRED_WAIT_DIVISOR;
        return untried.stream()
                .filter(id -> qualifies(id, current))
                .findFirst()
                .filter(id -> !awaitsPreferred || ranking.preference().compare(id, untried.getFirst()) == 0);
    }

    private List<NodeId> untried() {
        return ranking.ranked().stream().filter(id -> !tried.contains(id)).toList();
    }

    private boolean qualifies(NodeId id, Search current) {
        return replicator.confirmedRound(id) > current.round
                && replicator.matchIndex(id) >= current.index
                && ranking.readiness(id).canServe();
    }

    private void beginHandOver(NodeId id) {
        successor = id;
        tried.add(id);
        timeoutNowSent = false;
        deadlineNanos = core.nowNanos() + core.settings().electionTimeoutNanos();
    }

    private void sendTimeoutNow(NodeId target) {
        lease.revoke();
        core.send(new TimeoutNow(core.currentTerm(), core.self(), target));
    }

    void onTimePassed() {
        if (search == null || core.nowNanos() - deadlineNanos < 0) {
            return;
        }
        if (successor != null) {
            failHandOver(search, ChangeRefusal.TRANSFER_TIMED_OUT);
        } else {
            refuse(search, whyNotFound(search));
        }
    }

    private void failHandOver(Search failed, ChangeRefusal reason) {
        if (failed.target.isEmpty() && !untried().isEmpty()) {
            beginSearch(failed.request, failed.target);
        } else {
            refuse(failed, reason);
        }
    }

    private ChangeRefusal whyNotFound(Search failed) {
        if (failed.target.isEmpty()) {
            return ChangeRefusal.NO_SUCCESSOR;
        }
        NodeId target = failed.target.get();
        return switch (ranking.readiness(target)) {
            case DRAINING, UNABLE, DISK_STALLED, DISK_FULL -> ChangeRefusal.NO_SUCCESSOR;
            case BEHIND, RESTORING -> ChangeRefusal.LAGS;
            case READY ->
                replicator.confirmedRound(target) > failed.round
                        ? ChangeRefusal.LAGS
                        : ChangeRefusal.TRANSFER_TIMED_OUT;
        };
    }

    private void refuse(Search failed, ChangeRefusal reason) {
        core.emit(new CoreEvent.ChangeRefused(failed.request, reason));
        search = null;
        successor = null;
    }

    /** The earlier of {@code otherNanos} and the deadline of the current phase. */
    long earlierDeadline(long otherNanos) {
        return search != null && deadlineNanos - otherNanos < 0 ? deadlineNanos : otherNanos;
    }

    CoreEvent.Refusal proposalRefusal() {
        return pausesCommands() ? CoreEvent.Refusal.TRANSFER_IN_PROGRESS : CoreEvent.Refusal.DISK_FULL;
    }

    /**
     * Offers the leadership to another voter while the disk is full. The leader appends no commands then, so any voter
     * that has the whole log and can serve may take over. The voters with the best readiness are tried in turn, because
     * a voter's disk may be full before that voter has noticed it. If no voter qualifies, this leader
     * keeps serving reads.
     */
    void offerIfDiskFull() {
        if (!core.disk().isFull() || isInProgress()) {
            return;
        }
        List<NodeId> upToDate = withWholeLog();
        List<NodeId> eligible = upToDate.stream()
                .filter(id -> ranking.readiness(id).canServe())
                .filter(id -> ranking.readiness(id) == ranking.readiness(upToDate.getFirst()))
                .sorted()
                .toList();
        if (!eligible.isEmpty()) {
            sendTimeoutNow(eligible.get((int) (offers++ % eligible.size())));
        }
    }

    /**
     * Picks a successor for a leader that is no longer a voter. The leader steps down anyway, so the successor need not
     * be ready.
     */
    void transferAfterRemoval() {
        withWholeLog().stream().findFirst().ifPresent(this::sendTimeoutNow);
    }

    private List<NodeId> withWholeLog() {
        return ranking.ranked().stream()
                .filter(id -> replicator.matchIndex(id) == log.lastIndex())
                .toList();
    }

    /** Called when the leader steps down. The request is completed once the next leader is known. */
    void end() {
        if (search != null) {
            core.successors().add(search.request);
            search = null;
            successor = null;
        }
    }
}
