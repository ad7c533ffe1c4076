package io.balsa.raft.internal.feature.verdict;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.health.CatchUpMonitor;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.Failures;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Resignation;
import io.balsa.raft.internal.runtime.state.Verdicts;
import io.balsa.raft.internal.runtime.state.Verdicts.Thrown;
import io.balsa.raft.internal.runtime.state.Verdicts.Wait;
import io.balsa.raft.internal.shared.access.OpenEntry;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The consensus thread's side of {@link Verdicts}. It passes the committed verdicts to the apply thread, and limits how far that thread may
 * go. It runs the {@link Promises} of a member and the {@link Judge} of a leader. Until an entry throws, it sends and appends nothing.
 */
public final class VerdictKeeper implements FeatureTask, MessageFilter {

    /** For how long after a verdict a corrected build is likely to be deployed. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Skip(long index, boolean isForced, CompletableFuture<SkipOutcome> outcome) {}

    private final RaftCore core;
    private final Verdicts verdicts;
    private final VerdictLog log;
    private final ApplyAgent apply;
    private final CatchUpMonitor catchUp;
    private final Testimony testimony;
    private final Promises promises;
    private final Notices notices;
    private final long timeoutNanos;
    private @Nullable Judge judge; // null until this leader needs one
    private @Nullable Thrown first; // the first open entry at the last poll
    private long nowNanos;
    private long openSinceNanos;
    private long repeatNanos;
    private long verdictNanos;
    private boolean isVerdictNew;
    private boolean isVerdictRecent;
    private volatile boolean hasSeenThrow;
    private volatile @Nullable Skip skip;
    private volatile boolean stopped;
    private volatile boolean isWoken; // another thread has news since the last poll

    // Closing.
    private volatile @Nullable CompletableFuture<Void> finished;
    private boolean isClosing;
    private long giveUpNanos;
    private boolean isResigning; // the apply thread gets no further commits and verdicts
    private long resignationIndex;

    /**
     * @param log has seen the stored log
     * @param wake requests a full cycle
     */
    public VerdictKeeper(
            RaftCore core,
            NodeParts parts,
            Failures failures,
            VerdictLog log,
            ApplyAgent apply,
            SnapshotPublisher snapshots,
            CatchUpMonitor catchUp,
            Sender sender,
            Runnable wake) {
        this.core = core;
        this.verdicts = failures.verdicts();
        this.log = log;
        this.apply = apply;
        this.catchUp = catchUp;
        testimony = new Testimony(core, apply, snapshots, sender);
        promises = new Promises(core, verdicts, testimony);
        notices = new Notices(parts.log(), failures);
        timeoutNanos = parts.config().electionTimeout().toNanos();
        verdicts.whenChanged(() -> {
            isWoken = true;
            wake.run();
        });
        followCommits();
    }

    /** Sees each Ready of a full cycle, before the apply thread sees its commit index. */
    public void onReady(Ready ready) {
        if (ready.role() == RaftRole.LEADER) {
            testimony.onLeading(ready.term());
        }
        if (ready.snapshots().install().isPresent()) {
            log.onSnapshotInstalled();
        }
        for (int i = 0; !core.isWitness() && i < ready.entries().size(); i++) {
            log.onAppended(ready.entries().get(i));
        }
        followCommits();
    }

    /** The core must have no Ready pending, whose entries could add or replace a verdict. */
    private void followCommits() {
        if (isResigning) {
            return;
        }
        boolean hasVerdict = log.commit(core.commitIndex(), verdicts);
        if (hasVerdict) {
            isVerdictNew = true;
            hasSeenThrow = true;
        }
        promises.onCommitIndex();
        long limit = Math.min(log.limit(), promises.limit());
        if (trails()) {
            limit = Math.min(limit, Math.max(testimony.settled(), verdicts.lastFailed()));
        }
        if (hasVerdict || limit != verdicts.limit()) {
            verdicts.setLimit(limit);
            apply.requestFullCycle();
        }
    }

    /**
     * Whether this node applies only what is settled, while it may be the first with a corrected build. A learner's success would halt the
     * group, because it cannot take over. A voter that catches up would apply entries whose verdicts it has yet to receive, and rebuild.
     */
    private boolean trails() {
        return (isVerdictNew || isVerdictRecent)
                && !testimony.leads()
                && core.membership().contains(core.self())
                && (!core.membership().isVoter(core.self()) || core.commitIndex() < catchUp.goal());
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (message instanceof ReadRequest read) {
            return judge == null || !judge.isCurrent() || !judge.parks(read);
        }
        if (!(message instanceof ApplyReport report)) {
            return true;
        }
        if (report.term() == core.currentTerm() && testimony.leads()) {
            currentJudge().onReport(report, context.nowNanos());
        } else if (report.term() == core.currentTerm() && core.leader().equals(Optional.of(report.from()))) {
            promises.onReport(report);
        }
        return false;
    }

    private Judge currentJudge() {
        retireJudge();
        judge = Objects.requireNonNullElseGet(judge, () -> new Judge(core, verdicts, log, testimony, timeoutNanos));
        return judge;
    }

    private void retireJudge() {
        if (judge != null && !judge.isCurrent()) {
            judge = null;
        }
    }

    @Override
    public void poll(FeatureContext context) {
        if (isWoken) {
            isWoken = false;
        }
        nowNanos = context.nowNanos();
        verdictNanos = isVerdictNew ? nowNanos : verdictNanos;
        isVerdictRecent = (isVerdictNew || isVerdictRecent) && nowNanos - verdictNanos < RECENT_NANOS;
        isVerdictNew = false;
        promises.consider(trails());
        followCommits();
        boolean repeats = noteFirstOpen();
        promises.report(first == null ? 0 : first.index(), trails(), repeats);
        retireJudge();
        CompletableFuture<Void> closing = finished;
        if (closing != null && !closing.isDone() && advanceClose(context)) {
            closing.complete(null);
        }
        if (testimony.leads() && !isResigning && (first != null || judge != null || skip != null)) {
            lead(currentJudge(), repeats, context);
        } else {
            endSkip(new NotLeaderException(Optional.empty()));
        }
        publishWait();
        long openTerm = testimony.firstOpenTerm();
        testimony.forgetBefore(openTerm);
        log.forgetBefore(openTerm);
    }

    /** Returns whether reports and questions are due again. */
    private boolean noteFirstOpen() {
        Thrown before = first;
        first = verdicts.firstOpen().orElse(null);
        boolean isNew = first != null && !first.equals(before);
        if (isNew) {
            openSinceNanos = nowNanos;
            hasSeenThrow = true;
        }
        boolean repeats = isNew || nowNanos - repeatNanos >= 0;
        if (repeats) {
            repeatNanos = nowNanos + core.heartbeatIntervalNanos();
        }
        return repeats;
    }

    private void lead(Judge current, boolean repeats, FeatureContext context) {
        Thrown open = first;
        if (current.poll(open, repeats, context) && open != null) {
            notices.onVerdict(open, nowNanos);
        }
        Skip request = skip;
        if (request != null) {
            current.skip(request.index, request.isForced, context).ifPresent(request.outcome::complete);
            endSkipIfDone(request);
        }
    }

    private void publishWait() {
        Thrown open = first;
        Wait wait = Wait.BRIEF;
        if (open != null && open.index() <= testimony.settled()) {
            wait = Wait.STUCK;
        } else if (open != null && nowNanos - openSinceNanos >= timeoutNanos) {
            wait = Wait.LONG;
        }
        if (wait != verdicts.waiting() && verdicts.setWait(wait)) {
            apply.requestFullCycle();
        }
        if (open == null || wait == Wait.BRIEF) {
            notices.onNoneOpen();
            return;
        }
        OpenEntry entry = new OpenEntry(
                open.index(),
                open.className(),
                wait == Wait.STUCK,
                judge == null ? List.of() : judge.unvouchedTerms(),
                judge == null ? List.of() : judge.awaitedMembers());
        notices.onOpen(entry, open, nowNanos);
    }

    // --- an operator's decision ---

    /**
     * Asks the leader to fail the entry, with the operator's word for the leaders that cannot vouch. The future completes on the consensus
     * thread. Called by any thread, which must then request a full cycle.
     *
     * @param isForced whether to do so even if a node has shown its success, or has not replied
     */
    public CompletableFuture<SkipOutcome> skip(long index, boolean isForced) {
        Skip request = new Skip(index, isForced, new CompletableFuture<>());
        Skip earlier;
        synchronized (this) {
            earlier = skip;
            skip = request;
        }
        if (earlier != null) {
            earlier.outcome.completeExceptionally(new OutcomeUnknownException("a later request has replaced this one"));
        }
        isWoken = true;
        if (stopped) {
            stop();
        }
        return request.outcome;
    }

    private void endSkip(RuntimeException failure) {
        Skip request = skip;
        if (request != null) {
            request.outcome.completeExceptionally(failure);
            endSkipIfDone(request);
        }
    }

    private synchronized void endSkipIfDone(Skip request) {
        if (request.outcome.isDone() && request.equals(skip)) {
            skip = null;
        }
    }

    // --- closing ---

    /**
     * The node is about to close. The future completes once no later leader needs this process to vouch, or after a bounded wait; at once if
     * nothing has thrown. Called by any thread, which must then request a full cycle.
     */
    public synchronized CompletableFuture<Void> finish() {
        if (!hasSeenThrow || stopped) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> future = Objects.requireNonNullElseGet(finished, CompletableFuture::new);
        finished = future;
        isWoken = true;
        return future;
    }

    /** A leader halts its apply thread, and logs how far that has shown entries. A former leader waits until its terms are settled. */
    private boolean advanceClose(FeatureContext context) {
        if (!isClosing) {
            isClosing = true;
            giveUpNanos = nowNanos + 2 * timeoutNanos;
        }
        if (!isResigning && testimony.leads()) {
            isResigning = true;
            verdicts.setLimit(Math.min(verdicts.limit(), apply.appliedIndex()));
        }
        if (isResigning && resignationIndex == 0 && verdicts.respects(apply.appliedIndex() + 1)) {
            var _ = Judge.append(new Resignation(testimony.shown(), testimony.ledTerms()), context);
            resignationIndex = core.lastIndex();
            giveUpNanos = nowNanos + 2 * core.heartbeatIntervalNanos();
        }
        if (core.leader().isEmpty() && giveUpNanos - nowNanos > 2 * core.heartbeatIntervalNanos()) {
            giveUpNanos = nowNanos + 2 * core.heartbeatIntervalNanos(); // a transfer has its leader by then
        }
        boolean isDone = isResigning
                ? resignationIndex != 0 && core.commitIndex() >= resignationIndex
                : testimony.ledTerms().isEmpty();
        return isDone || nowNanos - giveUpNanos >= 0;
    }

    @Override
    public void stop() {
        stopped = true;
        endSkip(new NodeStoppedException("the node stopped before the verdict"));
        CompletableFuture<Void> closing = finished;
        if (closing != null) {
            closing.complete(null);
        }
    }

    /** Called by any thread. */
    public Optional<OpenEntry> openEntry() {
        return notices.open();
    }

    @Override
    public List<RaftHealth.Problem> problems() {
        return notices.problems();
    }

    @Override
    public boolean isSteady() {
        return first == null && skip == null && finished == null && promises.isIdle() && !log.hasUncommitted();
    }

    @Override
    public boolean hasWork() {
        return isWoken;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return isSteady() || deadlineNanos - repeatNanos < 0 ? deadlineNanos : repeatNanos;
    }
}
