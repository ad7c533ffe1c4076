package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a leader's membership changes (chapter 4). New voters are learners until they have caught up. Then the target
 * membership is appended. If several voters change, the leader first appends a joint membership, and appends the target
 * once the joint one is committed.
 *
 * <p>At most one membership entry is uncommitted. A change that is <em>waiting</em> for its learners to catch up does
 * not block other changes (ADR 101). A <em>repeatable</em> request is idempotent: it also succeeds if an earlier
 * attempt has already made some or all of its steps.
 *
 * <p>A change that lowers the number of voters could leave a majority that is down. The leader therefore appends such a
 * change only after a <em>quorum check</em>: a majority of the remaining voters must reply to a new heartbeat round. A
 * replacement needs no check, because its new voter has just caught up.
 *
 * <p>A new voter's log catches up long before its state machine has restored a large snapshot. Three replacements in a row would leave
 * only voters that cannot apply a command, so a change also {@linkplain #awaitsRestore waits for the restore}.
 */
final class MembershipChanger {

    /** The maximum number of waiting changes. The same limit applies separately to deferred requests. */
    static final int MAX_WAITING = 8;

    private static final int DEFERRAL_TIMEOUTS = 2;

    /** A request that was refused for a transient reason, and is retried until its deadline. */
    private record Deferred(Input.ChangeRequested input, long deadlineNanos) {}

    private final RaftCore core;
    private final RaftLog log;
    private final Leader leader;
    private final List<Deferred> deferred = new ArrayList<>();
    private final List<PendingChange> waiting = new ArrayList<>(); // oldest first
    private @Nullable PendingChange committing; // the change whose membership entry is being committed

    MembershipChanger(RaftCore core, Leader leader) {
        this.core = core;
        this.log = core.log();
        this.leader = leader;
    }

    /** Whether a requested change is waiting for a membership entry to commit, or is about to append one. */
    boolean awaitsCommit() {
        return committing != null
                || (!waiting.isEmpty() && !isMembershipCommitted())
                || waiting.stream().anyMatch(PendingChange::isCheckingQuorum);
    }

    /** Whether every request is answered and every change is complete. */
    boolean isIdle() {
        return waiting.isEmpty() && deferred.isEmpty() && canAppend();
    }

    /** Whether a change may be appended: the current membership and an entry of this term are both committed. */
    boolean canAppend() {
        return committing == null && isMembershipCommitted() && leader.hasCommittedInTerm();
    }

    private boolean isMembershipCommitted() {
        return !log.membership().isJoint() && log.membershipIndex() <= log.commitIndex();
    }

    void onRequested(Input.ChangeRequested input) {
        attempt(new Deferred(
                input, core.nowNanos() + DEFERRAL_TIMEOUTS * core.settings().electionTimeoutNanos()));
    }

    private void attempt(Deferred request) {
        try {
            begin(request.input);
        } catch (ChangedMembership.Refused e) {
            boolean mayWait = (request.input.repeatable() || (awaitsOwnEntry() && isValid(request.input)))
                    && deferred.size() < MAX_WAITING
                    && core.nowNanos() - request.deadlineNanos < 0;
            if (mayWait && isTransient(e.reason())) {
                deferred.add(request);
            } else {
                core.emit(new CoreEvent.ChangeRefused(request.input.request(), e.reason(), e.explanation()));
            }
        }
    }

    /** Whether changes are blocked by an entry that no caller of this leader knows of, such as its no-op or a record of store ids. */
    private boolean awaitsOwnEntry() {
        return !canAppend() && !awaitsCommit() && !log.membership().isJoint();
    }

    /** A request that waits gets an unknown outcome if the node stops, so an invalid request does not wait. */
    private boolean isValid(Input.ChangeRequested input) {
        try {
            targetOf(input);
            return true;
        } catch (ChangedMembership.Refused _) {
            return false;
        }
    }

    private Membership targetOf(Input.ChangeRequested input) throws ChangedMembership.Refused {
        MembershipChange change = input.change();
        long index = log.membershipIndex();
        if (change.expectedIndex().orElse(index) != index) {
            throw new ChangedMembership.Refused(ChangeRefusal.MEMBERSHIP_HAS_CHANGED);
        }
        Membership before = log.membership();
        Membership target = input.repeatable()
                ? ChangedMembership.ofRepeated(before, change, log)
                : ChangedMembership.of(before, change);
        if (!target.equals(before) && !hasQuorum(target)) {
            throw new ChangedMembership.Refused(ChangeRefusal.QUORUM_LOST);
        }
        leader.witnessRules().check(target);
        return target;
    }

    /** Whether the reason usually goes away by itself, as it does after an election or an interrupted change. */
    private static boolean isTransient(ChangeRefusal reason) {
        return reason == ChangeRefusal.CHANGE_IN_PROGRESS
                || reason == ChangeRefusal.NOT_READY
                || reason == ChangeRefusal.TRANSFER_IN_PROGRESS
                || reason == ChangeRefusal.LAGS;
    }

    private void begin(Input.ChangeRequested input) throws ChangedMembership.Refused {
        requireCanAppend();
        if (waiting.stream().anyMatch(PendingChange::isCheckingQuorum)) {
            throw new ChangedMembership.Refused(ChangeRefusal.CHANGE_IN_PROGRESS);
        }
        MembershipChange change = input.change();
        if (!input.repeatable() && waiting.stream().anyMatch(earlier -> earlier.isRepeatedBy(change))) {
            throw new ChangedMembership.Refused(ChangeRefusal.CHANGE_IN_PROGRESS);
        }
        Membership before = log.membership();
        Membership target = targetOf(input);
        List<NodeId> awaited = awaitedVoters(input, before, target);
        requireCapacity(change, awaited);
        supersede(change);

        Membership staged = ChangedMembership.withNewVotersAsLearners(before, target);
        if (!staged.equals(before)) {
            leader.append(staged);
        }
        PendingChange accepted = new PendingChange(
                input, log, target, core.nowNanos() + core.settings().options().catchUpNanos());
        accepted.awaited.addAll(awaited);
        accepted.appended = !staged.equals(before);
        if (accepted.appended || !advance(accepted)) {
            enqueue(accepted);
        }
    }

    /**
     * "A leader must not append a new configuration entry until the previous one is committed", nor before its no-op is
     * committed.
     */
    private void requireCanAppend() throws ChangedMembership.Refused {
        if (committing != null || !isMembershipCommitted()) {
            throw new ChangedMembership.Refused(ChangeRefusal.CHANGE_IN_PROGRESS);
        }
        if (!leader.hasCommittedInTerm()) {
            throw new ChangedMembership.Refused(ChangeRefusal.NOT_READY);
        }
        if (leader.isTransferring()) {
            throw new ChangedMembership.Refused(ChangeRefusal.TRANSFER_IN_PROGRESS);
        }
    }

    /**
     * Whether a majority of the target's voters still have their stores. A voter that lost its store does not count.
     */
    private boolean hasQuorum(Membership target) {
        int intact = 0;
        for (NodeId id : target.voters()) {
            Progress follower = leader.follower(id);
            intact += follower == null || !follower.hasLostStore() ? 1 : 0;
        }
        return 2 * intact > target.voters().size();
    }

    /**
     * The servers that become voters through the change. The change waits for an added server to catch up, but is
     * refused if a promoted one lags.
     */
    private List<NodeId> awaitedVoters(Input.ChangeRequested input, Membership before, Membership target)
            throws ChangedMembership.Refused {
        List<NodeId> awaited = new ArrayList<>();
        for (MembershipChange.Step step : input.change().steps()) {
            NodeId id = PendingChange.serverOf(step);
            boolean promotes = step instanceof MembershipChange.Promote;
            if ((promotes || step instanceof MembershipChange.Add)
                    && target.isVoter(id)
                    && !id.equals(core.self())
                    && (input.repeatable() || !before.isVoter(id))) {
                if (promotes && before.contains(id) && !leader.hasCaughtUp(id)) {
                    throw new ChangedMembership.Refused(ChangeRefusal.LAGS);
                }
                awaited.add(id);
            }
        }
        return awaited;
    }

    /**
     * Refuses a change if too many are waiting, unless it repeats or supersedes one of them, or need not wait for a
     * learner.
     */
    private void requireCapacity(MembershipChange change, List<NodeId> awaited) throws ChangedMembership.Refused {
        if (waiting.size() >= MAX_WAITING
                && !awaited.isEmpty()
                && waiting.stream()
                        .noneMatch(earlier ->
                                earlier.isRepeatedBy(change) || earlier.isContradictedBy(change, log.membership()))) {
            throw new ChangedMembership.Refused(ChangeRefusal.CHANGE_IN_PROGRESS);
        }
    }

    private void supersede(MembershipChange later) {
        for (PendingChange earlier : List.copyOf(waiting)) {
            if (earlier.isContradictedBy(later, log.membership())) {
                waiting.remove(earlier);
                refuse(earlier, ChangeRefusal.SUPERSEDED);
            }
        }
    }

    /**
     * Adds a waiting change. The list may fill up with changes that their callers have abandoned. A full list therefore
     * evicts the oldest attempt at the same change or, if there is no such attempt, the oldest change.
     */
    private void enqueue(PendingChange accepted) {
        if (waiting.size() >= MAX_WAITING) {
            PendingChange oldest = waiting.stream()
                    .filter(earlier -> earlier.isRepeatedBy(accepted.input.change()))
                    .findFirst()
                    .orElse(waiting.getFirst());
            waiting.remove(oldest);
            core.emit(new CoreEvent.ChangeUnknown(oldest.input.request()));
        }
        waiting.add(accepted);
    }

    /**
     * Returns whether the change has stopped waiting, because it was appended, was confirmed to be in effect already,
     * or was refused. Requires {@link #canAppend}.
     */
    private boolean advance(PendingChange change) {
        Membership target;
        try {
            target = change.target(log);
        } catch (ChangedMembership.Refused _) {
            refuse(change, ChangeRefusal.SUPERSEDED);
            return true;
        }
        if (refusesForWitness(change, target)) {
            return true;
        }
        boolean ready = !leader.isTransferring() && change.awaited.stream().allMatch(leader::hasCaughtUp);
        if (ready && awaitsRestore(change, target)) {
            return false;
        }
        if (ready && target.equals(log.membership())) {
            CoreEvent.ChangeDone result =
                    change.foundInEffect == null ? doneNotice(change.input) : change.foundInEffect;
            change.foundInEffect = result;
            if (isConfirmed(change)) {
                core.emit(result);
                return true;
            }
        } else if (ready && hasQuorum(target) && passesQuorumCheck(change, target) && hasCopies(change, target)) {
            committing = change;
            leader.append(leader.withKnownStores(ChangedMembership.stepTowards(target, log.membership())));
            return true;
        }
        if (change.isCheckingQuorum() && core.nowNanos() - change.checkDeadlineNanos >= 0) {
            if (!leader.isConfirmedBy(target, change.checkRound)) {
                // QUORUM_LOST means that nothing has changed, but an added server stays a learner.
                refuse(change, change.addsServer() ? ChangeRefusal.CATCH_UP_TIMED_OUT : ChangeRefusal.QUORUM_LOST);
                return true;
            }
            change.checkRound = 0; // the change waits for something else, and these replies are outdated
        }
        boolean timedOut = core.nowNanos() - change.deadlineNanos >= 0;
        if (timedOut) {
            refuse(change, ChangeRefusal.CATCH_UP_TIMED_OUT);
        }
        return timedOut;
    }

    /** An added server turns out to be a witness only when it replies. It is a learner by then, so the refusal must not deny all effect. */
    private boolean refusesForWitness(PendingChange change, Membership target) {
        try {
            leader.witnessRules().check(target);
            return false;
        } catch (ChangedMembership.Refused e) {
            boolean adds = change.addsServer();
            core.emit(new CoreEvent.ChangeRefused(
                    change.input.request(),
                    adds ? ChangeRefusal.SUPERSEDED : e.reason(),
                    e.explanation().map(cause -> adds ? cause + ". The new server stays a learner" : cause)));
            return true;
        }
    }

    private boolean hasCopies(PendingChange change, Membership target) {
        if (leader.witnessRules().keepsCopies(target)) {
            return true;
        }
        change.hasHeldCommits = change.hasHeldCommits || leader.witnessRules().holdCommitsFor(target);
        return false;
    }

    /**
     * Whether a change whose learners have caught up must wait until they have restored their state (ADR 157). The wait only delays the
     * change: at its deadline, the change goes ahead.
     */
    private boolean awaitsRestore(PendingChange change, Membership target) {
        return !change.isCheckingQuorum()
                && core.nowNanos() - change.deadlineNanos < 0
                && change.awaited.stream().anyMatch(id -> isNewLearner(id) && leader.isRestoring(id))
                && !needsVotesOf(target);
    }

    /** A learner with a recorded store is a wiped voter, which the leader promotes by itself without this wait. */
    private boolean isNewLearner(NodeId id) {
        return log.membership().isLearner(id) && log.membership().storeOf(id) == 0;
    }

    /** Whether only the target tolerates another failure, and keeps a voter that can apply commands. A restoring node can vote. */
    private boolean needsVotesOf(Membership target) {
        return !toleratesFailure(log.membership())
                && toleratesFailure(target)
                && target.voters().stream().anyMatch(id -> leader.isWorking(id) && !leader.isRestoring(id));
    }

    private boolean toleratesFailure(Membership membership) {
        long working = membership.voters().stream().filter(leader::isWorking).count();
        return 2 * (working - 1) > membership.voters().size();
    }

    /** Starts the quorum check if the change needs one, and returns whether the change may be appended. */
    private boolean passesQuorumCheck(PendingChange change, Membership target) {
        if (target.voters().size() >= log.membership().voters().size() || Quorum.reached(target, core.self()::equals)) {
            return true;
        }
        if (!change.isCheckingQuorum()) {
            change.startQuorumCheck(
                    leader.startRound(), core.nowNanos() + core.settings().electionTimeoutNanos());
        }
        return leader.isConfirmedBy(target, change.checkRound);
    }

    /**
     * Confirms by a heartbeat round that a change is already in effect, as for a read (section 6.4): a deposed leader's
     * membership may be outdated. The change's new voters must reply too, which shows that they still have their disks.
     */
    private boolean isConfirmed(PendingChange change) {
        if (change.confirmingRound == 0) {
            change.confirmingRound = leader.startRound();
        }
        return leader.isConfirmed(change.confirmingRound, change.awaited);
    }

    /** Continues a change after the commit index has advanced, including a change that an earlier leader began. */
    void onCommitted() {
        if (log.membershipIndex() > log.commitIndex() || !leader.hasCommittedInTerm()) {
            return;
        }
        if (log.membership().isJoint()) {
            leader.append(ChangedMembership.afterJoint(log.membership()));
        } else if (committing != null) {
            completeWithRepetitions(committing);
            committing = null;
        }
    }

    /**
     * Completes the change and all waiting repetitions of it. A leader that has removed itself could not complete them
     * later.
     */
    private void completeWithRepetitions(PendingChange committed) {
        complete(committed.input);
        for (PendingChange other : List.copyOf(waiting)) {
            if (committed.isRepeatedBy(other.input.change())) {
                waiting.remove(other);
                complete(other.input);
            }
        }
    }

    /** Advances the waiting changes, oldest first, and retries the deferred ones. */
    void advancePending() {
        for (int i = 0; i < waiting.size() && canAppend(); i++) {
            if (advance(waiting.get(i))) {
                waiting.remove(i--);
            }
        }
        if (!deferred.isEmpty()) {
            List<Deferred> due = List.copyOf(deferred);
            deferred.clear();
            due.forEach(this::attempt);
        }
    }

    private void complete(Input.ChangeRequested input) {
        core.emit(doneNotice(input));
    }

    private CoreEvent.ChangeDone doneNotice(Input.ChangeRequested input) {
        return new CoreEvent.ChangeDone(input.request(), log.membership(), log.membershipIndex());
    }

    private void refuse(PendingChange change, ChangeRefusal reason) {
        core.emit(new CoreEvent.ChangeRefused(change.input.request(), reason));
    }

    /**
     * The earlier of {@code deadlineNanos} and the next catch-up deadline. Deferred requests and quorum checks need no timer, because
     * they are advanced at least once per heartbeat interval.
     */
    long earlierDeadline(long deadlineNanos) {
        if (waiting.isEmpty() || !canAppend()) {
            return deadlineNanos;
        }
        long oldestNanos = waiting.getFirst().deadlineNanos;
        return oldestNanos - deadlineNanos < 0 ? oldestNanos : deadlineNanos;
    }

    /**
     * Answers all requests when the leader steps down. A change that has appended nothing is refused, so that it can be
     * retried at the new leader.
     */
    void end() {
        if (committing != null) {
            core.emit(new CoreEvent.ChangeUnknown(committing.input.request()));
            committing = null;
        }
        for (PendingChange change : waiting) {
            if (change.appended) {
                core.emit(new CoreEvent.ChangeUnknown(change.input.request()));
            } else {
                refuse(change, ChangeRefusal.NOT_LEADER);
            }
        }
        waiting.clear();
        deferred.forEach(
                request -> core.emit(new CoreEvent.ChangeRefused(request.input.request(), ChangeRefusal.NOT_LEADER)));
        deferred.clear();
    }
}
