package io.balsa.raft.internal.feature.history;

import io.balsa.raft.Applied;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.FeatureStatus;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.OperatorBootstrap;
import io.balsa.raft.internal.core.identity.Refusal;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.Pacer;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.ProposalFilter;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.shared.adapter.ValueLoss;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryKind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Appends the entries that change the {@link GroupState}: it serves {@code FeatureAdmin} requests, starts an operator's bootstrap, and
 * pauses the membership policy. An activation waits for the commands that were proposed before it, surveys
 * the members, appends the new state, and appends it again once it is committed. Runs on the consensus thread; any thread may submit
 * requests or stop it.
 */
public final class GroupStateCoordinator implements FeatureTask, MessageFilter, ProposalFilter {

    private static final int MAX_REQUESTS = 64;

    private abstract static class Request<T> {
        final CompletableFuture<T> future = new OwnedFuture<>();

        @Nullable
        LevelSurvey survey;
    }

    private static final class StatusRequest extends Request<FeatureStatus> {}

    private static final class BootstrapRequest extends Request<String> {
        private final OperatorBootstrap progress;
        private final long despite;

        BootstrapRequest(OperatorBootstrap progress, long despite) {
            this.progress = progress;
            this.despite = despite;
        }
    }

    /** An operator's change to the state that leaves the levels as they are. */
    private static final class Amendment extends Request<Levels> {
        private final LibraryFeature feature;
        private final String action;
        private final String purpose;
        private final UnaryOperator<GroupState> change;

        Amendment(LibraryFeature feature, String action, String purpose, UnaryOperator<GroupState> change) {
            this.feature = feature;
            this.action = action;
            this.purpose = purpose;
            this.change = change;
        }
    }

    private static final class Activation extends Request<Levels> {
        private Levels levels;
        private boolean seen;
        private @Nullable BooleanSupplier barrier;
        private boolean tried;
        private @Nullable CompletableFuture<Optional<Exception>> snapshot; // its trial, once that has begun
        private boolean triedSnapshot;
        private volatile long appendedInTerm; // the term in which the activation was appended; 0 until then

        Activation(Levels levels) {
            this.levels = levels;
        }

        /**
         * Raises the requested library level to the active level. An application requests the library level that it was
         * written for, but the cluster may have started at a higher one.
         */
        void keepLibraryLevelOf(Levels active) {
            if (LibraryFeature.HISTORY_IDS.isActiveAt(levels.library()) && levels.library() < active.library()) {
                levels = new Levels(active.library(), levels.application());
            }
        }
    }

    private final RaftCore core;
    private final GroupLog log;
    private final HistoryParts history;
    private final Peers peers;
    private final ApplyAgent apply;
    private final Pacer pacer;
    private final LevelTrials trials;
    private final long timeoutNanos;
    private final ConcurrentLinkedQueue<Request<?>> requests = new ConcurrentLinkedQueue<>();
    /** The input that starts an operator's bootstrap, until the core is given that input. */
    private Optional<Input> election = Optional.empty();

    private boolean heldInCycle; // whether this cycle has kept proposals from the pacer
    private long nextAutomaticNanos;
    private long lastNonce;
    private volatile boolean hasWork;
    private volatile boolean stopped;

    public GroupStateCoordinator(
            RaftCore core,
            GroupLog log,
            HistoryParts history,
            Peers peers,
            ApplyAgent apply,
            Pacer pacer,
            LevelTrials trials,
            RaftConfig config,
            Clock clock) {
        this.trials = trials;
        this.pacer = pacer;
        this.core = core;
        this.log = log;
        this.history = history;
        this.peers = peers;
        this.apply = apply;
        timeoutNanos = config.electionTimeout().toNanos();
        nextAutomaticNanos = clock.nanoTime();
        lastNonce = nextAutomaticNanos
                ^ history.headerWriter().header(core.self()).storeId(); // differs between stores and restarts
    }

    public CompletableFuture<FeatureStatus> status() {
        return submit(new StatusRequest());
    }

    public CompletableFuture<Levels> activate(Levels levels) {
        return submit(new Activation(levels));
    }

    /** Completes with the active levels once the pause or resumption is applied. */
    public CompletableFuture<Levels> pausePolicy(boolean paused) {
        return submit(new Amendment(
                LibraryFeature.POLICY_PAUSE,
                "pausing the membership policy",
                "pause or resumption",
                state -> state.withPolicyPaused(paused)));
    }

    /** Completes with the active levels once the acceptance is applied. */
    public CompletableFuture<Levels> acceptDivergence() {
        return submit(new Amendment(
                LibraryFeature.HASH_RESTARTS,
                "accepting a difference between replicas",
                "acceptance",
                state -> state.withHashEpoch(state.hashEpoch().acceptedAt(core.lastIndex() + 1))));
    }

    /** Appends the changed state as the leader's next entry, unless another change is under way. */
    public void appendIfSettled(UnaryOperator<GroupState> change, FeatureContext context) {
        if (isSettled()
                && log.committed().confirmed()
                && context.nowNanos() - nextAutomaticNanos >= 0
                && requests.stream().noneMatch(Activation.class::isInstance)) {
            append(new StateEntry(change.apply(log.committed()), new CompletableFuture<>()), context);
        }
    }

    private void append(Proposal entry, FeatureContext context) {
        if (!context.append(entry)) {
            nextAutomaticNanos = context.nowNanos() + timeoutNanos; // for instance, the disk is full
        }
        context.dispatch();
    }

    /** Completes with the history id. {@code despite} is the id of a history that the operator has given up, or 0. */
    public CompletableFuture<String> bootstrap(long despite) {
        return submit(new BootstrapRequest(
                new OperatorBootstrap(core, log, history.rules().election(), despite), despite));
    }

    private synchronized boolean offer(Request<?> request) {
        return requests.size() < MAX_REQUESTS && requests.add(request);
    }

    private <T> CompletableFuture<T> submit(Request<T> request) {
        if (!offer(request)) {
            return CompletableFuture.failedFuture(new ProposalRefusedException(
                    ProposalRefusedException.Reason.OVERLOADED,
                    MAX_REQUESTS + " feature requests are already pending"));
        }
        hasWork = true;
        if (stopped) {
            stop();
        }
        return request.future;
    }

    /** Notes the replies to the surveys, even those of a peer that the {@link HistoryGate} refuses afterwards. */
    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (message instanceof LevelReply reply) {
            for (Request<?> request : requests) {
                if (request.survey != null) {
                    request.survey.onReply(reply, header);
                }
            }
        }
        return true;
    }

    @Override
    public boolean holds(List<Proposal> arrived) {
        heldInCycle = holdsProposals();
        return heldInCycle;
    }

    /**
     * Whether this leader still waits for the history id to commit. It appends no command until then, so the history id
     * of a log that contains a command is final.
     */
    private boolean holdsProposals() {
        return core.role() == RaftRole.LEADER
                && core.commitIndex() == 0
                && !log.isEstablished()
                && (log.isBootstrapping() || core.durableIndex() == 0);
    }

    /**
     * True while a higher application level is appended but not committed. A node that was added then could catch up
     * without having been asked whether it supports that level.
     */
    @Override
    public boolean blocksMembershipChanges() {
        return core.role() == RaftRole.LEADER
                && !log.isBootstrapping()
                && log.latest().levels().application()
                        > log.committed().levels().application();
    }

    @Override
    public void poll(FeatureContext context) {
        Optional<Proposal> entry = advanceRequests(context.nowNanos());
        if (entry.isPresent()) {
            append(entry.get(), context);
        }
        if (election.isPresent()) {
            context.step(election.get());
            election = Optional.empty();
            context.dispatch();
        }
        if (trials.isOpen()) {
            trials.poll(this::awaitsAppend, context.nowNanos());
        }
        heldInCycle = false;
        history.guard().poll(context);
        history.bootstrapHealth().update(context.nowNanos());
    }

    public boolean isTryingMigration() {
        return trials.holdsCommands();
    }

    /** A request that still waits for earlier commands does not count, because the trial that it would keep open holds those commands. */
    private boolean awaitsAppend(Levels levels) {
        return requests.stream()
                .anyMatch(request -> request instanceof Activation activation
                        && activation.appendedInTerm == 0
                        && activation.barrier != null
                        && activation.barrier.getAsBoolean()
                        && activation.levels.equals(levels));
    }

    /** Advances the pending requests. A returned entry must be appended before the core takes any other input. */
    private Optional<Proposal> advanceRequests(long nowNanos) {
        hasWork = false;
        history.probes().poll(log.latestHistory().exists(), nowNanos);
        if (requests.isEmpty()) {
            return confirmIfOwed(nowNanos);
        }
        for (Request<?> request : requests) {
            if (request instanceof Activation activation && !request.future.isDone() && awaitsCommands(activation)) {
                continue;
            }
            LevelSurvey survey = request.survey == null ? newSurvey() : request.survey;
            request.survey = survey;
            survey.poll(nowNanos);
            Optional<Proposal> entry = Optional.empty();
            if (request.future.isDone()) {
                requests.remove(request);
            } else if (request instanceof Activation activation) {
                entry = advance(activation, survey, nowNanos);
            } else if (request instanceof Amendment amendment) {
                entry = advance(amendment, survey);
            } else if (request instanceof BootstrapRequest bootstrap) {
                advance(bootstrap, survey);
            } else if (request instanceof StatusRequest status && (survey.isComplete() || survey.isExpired())) {
                complete(status, survey.status(log.committed()));
            }
            if (entry.isPresent()) {
                hasWork = true;
                return entry;
            }
        }
        return confirmIfOwed(nowNanos);
    }

    /**
     * Whether commands that were proposed before the activation are not appended yet. The cycle that first sees the request may have taken
     * its proposals earlier, so only the next cycle finds all of them in the pacer.
     */
    private boolean awaitsCommands(Activation request) {
        if (!request.seen) {
            request.seen = true;
            hasWork = true;
            return true;
        }
        if (request.barrier == null && !heldInCycle) {
            request.barrier = pacer.barrier();
        }
        return request.barrier == null || !request.barrier.getAsBoolean();
    }

    @Override
    public boolean releasesBatch() {
        return !requests.isEmpty()
                && requests.stream()
                        .anyMatch(request -> request instanceof Activation activation && activation.barrier == null);
    }

    private Optional<Proposal> advance(Activation request, LevelSurvey survey, long nowNanos) {
        GroupState current = log.committed();
        request.keepLibraryLevelOf(current.levels());
        boolean leads = core.role() == RaftRole.LEADER;
        if (request.appendedInTerm != 0) {
            if (!leads || core.currentTerm() != request.appendedInTerm) {
                fail(request, new OutcomeUnknownException("the leader changed during the activation; repeat it"));
            } else if (!log.hasPending() && current.levels().isAtLeast(request.levels)) {
                return confirm(request);
            }
        } else if (!leads) {
            fail(request, peers.notLeader());
        } else if (!isSettled()) {
            if (survey.isExpired()) {
                refuse(
                        request,
                        ChangeRefusal.CHANGE_IN_PROGRESS,
                        "an election, membership change or activation is not committed yet");
            }
        } else if (!request.levels.isAtLeast(current.levels())) {
            refuse(request, ChangeRefusal.LEVEL_BELOW_ACTIVE, "the cluster already runs at " + current.levels());
        } else if (request.levels.equals(Levels.BASELINE)) {
            complete(request, request.levels);
        } else if (request.levels.equals(current.levels())) {
            return confirm(request);
        } else if (!LibraryFeature.HISTORY_IDS.isActiveAt(request.levels.library())) {
            refuse(request, ChangeRefusal.LEVEL_NOT_SUPPORTED, "an application level above 1 needs library level 2");
        } else if (survey.isComplete() || survey.isExpired()) {
            return begin(request, survey, nowNanos);
        }
        return Optional.empty();
    }

    private void advance(BootstrapRequest request, LevelSurvey survey) {
        if (request.progress.isDone()) {
            complete(request, log.committed().history().toString());
            return;
        }
        Optional<Refusal<OperatorBootstrap.Reason>> failure = request.progress.refusal();
        if (failure.isEmpty() && survey.isExpired()) {
            failure = request.progress.afterSurvey(survey.replies());
            request.survey = null;
            hasWork = true;
        } else if (failure.isEmpty() && election.isEmpty() && request.progress.start(survey.replies())) {
            history.headerWriter().onBootstrapRequested(request.despite);
            election = Optional.of(history.guard().firstEntry(/* campaign= */ true));
        }
        failure.ifPresent(
                refusal -> fail(request, new BootstrapFailures(core, request.progress, survey.replies()).of(refusal)));
    }

    /** Advances an amendment. The survey serves only as a timeout for the first entry or an activation that is under way. */
    private Optional<Proposal> advance(Amendment request, LevelSurvey survey) {
        GroupState current = log.committed();
        boolean supported = request.feature.isActiveAt(current.levels().library());
        if (core.role() != RaftRole.LEADER) {
            fail(request, peers.notLeader());
        } else if (supported && current.confirmed() && isSettled()) {
            requests.remove(request);
            return Optional.of(new StateEntry(request.change.apply(current), request.future, request.purpose));
        } else if (survey.isExpired()) {
            fail(
                    request,
                    supported
                            ? new ChangeRefusedException(ChangeRefusal.CHANGE_IN_PROGRESS)
                            : new ChangeRefusedException(
                                    ChangeRefusal.LEVEL_NOT_SUPPORTED,
                                    request.action + " needs library level " + request.feature.level()
                                            + " ('features activate')"));
        }
        return Optional.empty();
    }

    private Optional<Proposal> begin(Activation request, LevelSurvey survey, long nowNanos) {
        FeatureStatus status = survey.status(log.committed());
        List<String> blockers = status.blockers(request.levels).stream()
                .map(id -> "node " + id.value()
                        + (status.silent().contains(id)
                                ? " did not reply"
                                : " supports " + status.supported().get(id)))
                .toList();
        if (!blockers.isEmpty()) {
            refuse(request, ChangeRefusal.LEVEL_NOT_SUPPORTED, String.join("; ", blockers));
            return Optional.empty();
        }
        if (!passesSnapshot(request) || !passesTrial(request, nowNanos)) {
            return Optional.empty();
        }
        request.appendedInTerm = core.currentTerm();
        return Optional.of(new StateEntry(survey.activation(log.committed(), request.levels), request.future));
    }

    /** Returns false while a snapshot is tried at the new library level, and refuses the request if that level would refuse a value. */
    private boolean passesSnapshot(Activation request) {
        if (request.triedSnapshot || !trials.needsSnapshot(log.committed().levels(), request.levels)) {
            return true;
        }
        if (request.snapshot == null) {
            CompletableFuture<Optional<Exception>> started = trials.trySnapshot(request.levels.library());
            var _ = request.future.whenComplete((_, _) -> started.cancel(false));
            request.snapshot = started;
        }
        if (request.snapshot.isCompletedExceptionally()) {
            refuse(request, ChangeRefusal.CHANGE_IN_PROGRESS, "the leader could not examine its state; repeat it");
        } else if (request.snapshot.isDone()) {
            Optional<ValueLoss.Refusal> loss = request.snapshot.join().flatMap(ValueLoss::refusalIn);
            if (loss.isPresent()) {
                refuse(
                        request,
                        ChangeRefusal.LEVEL_NOT_SUPPORTED,
                        "every snapshot would fail at library level " + request.levels.library()
                                + ", so nothing was activated: " + loss.get().getMessage());
            } else {
                // A member may have been rolled back meanwhile.
                request.triedSnapshot = true;
                request.survey = null;
                hasWork = true;
            }
        }
        return false;
    }

    /** Returns false while the state machine tries the new level, and refuses the request if that fails. */
    private boolean passesTrial(Activation request, long nowNanos) {
        if (!trials.areNeeded()
                || request.levels.application() == log.committed().levels().application()) {
            return true;
        }
        Optional<LevelTrials.Trial> ended = trials.await(log.committed(), request.levels, nowNanos);
        Optional<Throwable> failure = ended.flatMap(LevelTrials.Trial::failure);
        if (ended.isEmpty()) {
            request.tried = false;
        } else if (failure.isPresent()) {
            fail(
                    request,
                    new ChangeRefusedException(
                            ChangeRefusal.LEVEL_NOT_SUPPORTED,
                            new IllegalStateException(
                                    "the migration to application level " + request.levels.application()
                                            + " failed on a copy of the data, so nothing was activated: "
                                            + failure.get(),
                                    failure.get())));
        } else if (request.tried) {
            return true;
        } else {
            // A member may have been rolled back during the trial.
            request.tried = true;
            request.survey = null;
            hasWork = true;
        }
        return false;
    }

    private Optional<Proposal> confirm(Activation request) {
        requests.remove(request);
        return Optional.of(new StateEntry(log.committed().confirm(), request.future));
    }

    /** Confirms an activation whose leader did not. */
    private Optional<Proposal> confirmIfOwed(long nowNanos) {
        return owesConfirmation() && isSettled() && nowNanos - nextAutomaticNanos >= 0
                ? Optional.of(new StateEntry(log.committed().confirm(), new CompletableFuture<>()))
                : Optional.empty();
    }

    private boolean owesConfirmation() {
        return core.role() == RaftRole.LEADER && !log.committed().confirmed();
    }

    /** Whether the leader knows the committed levels and members, and no change of either is under way. */
    private boolean isSettled() {
        return core.termAt(core.commitIndex()) == core.currentTerm()
                && !log.hasPending()
                && core.membershipIndex() <= core.commitIndex()
                && !core.membership().isJoint();
    }

    private LevelSurvey newSurvey() {
        return new LevelSurvey(core, history, LevelProbe.nonceOf(++lastNonce), timeoutNanos);
    }

    /** Whether the levels and the history are final until another activation arrives. */
    @Override
    public boolean isSteady() {
        return !hasWork
                && requests.isEmpty()
                && !owesConfirmation()
                && history.gate().isSteady();
    }

    @Override
    public boolean hasWork() {
        return hasWork;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        long earliest = history.guard().earlierDeadline(deadlineNanos);
        if (requests.isEmpty()) {
            return earliest;
        }
        earliest = trials.earlierDeadline(earliest);
        for (Request<?> request : requests) {
            earliest = request.survey == null ? earliest : request.survey.earlierDeadline(earliest);
        }
        return earliest;
    }

    @Override
    public List<RaftHealth.Problem> problems() {
        return history.gate().problems();
    }

    @Override
    public void stop() {
        stopped = true;
        trials.stop();
        for (Request<?> request : requests) {
            if (request instanceof BootstrapRequest) {
                fail(request, new OutcomeUnknownException("the node stopped during the bootstrap; repeat it"));
                continue;
            }
            fail(
                    request,
                    request instanceof Activation activation && activation.appendedInTerm != 0
                            ? new OutcomeUnknownException("the node stopped during the activation; repeat it")
                            : new NodeStoppedException("the node has stopped"));
        }
    }

    private void refuse(Activation request, ChangeRefusal reason, String cause) {
        fail(request, new ChangeRefusedException(reason, "cannot activate " + request.levels + ": " + cause));
    }

    private void fail(Request<?> request, RaftException failure) {
        requests.remove(request);
        apply.results().failLater(request.future, failure);
    }

    private <T> void complete(Request<T> request, T result) {
        requests.remove(request);
        apply.results().completeLater(request.future, result);
    }

    /**
     * The entry of an activation, of its confirmation, or of another change. The entry takes no share of the
     * budget for commands, so load cannot starve it.
     */
    private static final class StateEntry extends Proposal {
        private final GroupState state;
        private final CompletableFuture<Levels> caller;
        private final String purpose;

        StateEntry(GroupState state, CompletableFuture<Levels> caller) {
            this(state, caller, "activation");
        }

        StateEntry(GroupState state, CompletableFuture<Levels> caller, String purpose) {
            super(EntryKind.SESSION, state.encode());
            this.purpose = purpose;
            this.state = state;
            this.caller = caller;
        }

        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public void complete(Applied applied, Completer completer) {
            if (state.confirmed()) {
                completer.complete(caller, state.levels());
            }
        }

        @Override
        public void fail(RaftException failure, Completer completer) {
            completer.fail(
                    caller,
                    state.confirmed()
                            ? new OutcomeUnknownException(
                                    "the " + purpose + " was not confirmed; repeat it: " + failure.getMessage())
                            : failure);
        }
    }
}
