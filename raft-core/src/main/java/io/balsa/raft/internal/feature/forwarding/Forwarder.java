package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ForwardId;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedFailure.Reason;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.InputObserver;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.ProposalFilter;
import io.balsa.raft.internal.runtime.consensus.ProposalQueue;
import io.balsa.raft.internal.runtime.consensus.Requests;
import io.balsa.raft.internal.runtime.consensus.SessionShares;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.shared.access.FailedCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of forwarding: sends each proposal to the leader. The future completes when this node has applied the command too,
 * so callers read their own writes. After two election timeouts without a sign that the leader works on it, the outcome is unknown.
 * Proposals beyond the limit on bytes in flight wait in order. Runs on the consensus thread.
 *
 * <p>When the leadership moves, the old leader's replies are awaited until that peer is dead or silent. New proposals wait in a
 * {@link ForwardingPause}, behind those that the old leader refuses, which may be this node itself. Only a refused proposal is ever sent again,
 * so each is appended at most once (ADR 156). Reads that lose their leader wait during the same hold (ADR 182).
 */
public final class Forwarder implements FeatureTask, MessageFilter, ProposalFilter, InputObserver {

    /** For this many bytes in flight, a reply may take one more timeout. On a thin link, the bytes travel to the leader and back. */
    private static final int BYTES_PER_TIMEOUT = 256 << 10;

    /** A thin link needs seconds for a proposal of this size. */
    private static final int LONG_PROPOSAL_BYTES = 64 << 10;

    /** The apply agent does not report its progress, so a closing node looks at it this often. */
    private static final long FINISH_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** More than the proposals that the leader is likely to refuse for each entry that it commits. */
    private static final long NUMBERS_PER_ENTRY = 1024;

    /** However short a client's attempt is, a leader counts as heard for this many heartbeat intervals. */
    private static final int MISSED_HEARTBEATS = 3;

    private final RaftCore core;
    private final NodeId self;
    private final long incarnation;
    private final RaftConfig config;
    private final long timeoutNanos;
    private final Clock clock;
    private final ByteBudget inFlight;
    private final Sender sender;
    private final ApplyAgent apply;
    private final Requests requests;
    private final Peers peers;
    private final ToIntFunction<NodeId> maxLevelUnder;
    private final ByteBudget pendingBytes;
    private final NavigableMap<Long, Waiting> waiting = new ConcurrentSkipListMap<>(); // in deadline order
    private final ProposalQueue unsent;
    private final SessionShares retried; // in flight
    private final ForwardingPause pause;
    private final HeldReads reads;
    private @Nullable Route route; // null while no leader is known
    private List<NodeId> gone = List.of(); // the peers that this cycle has reported as dead
    private int longProposals; // in flight
    private long lastNumber;
    private long
            lostUpTo; // the proposals up to this number no longer travel, because the link broke under an oversized one
    private long leaderCommit; // as reported to this node, whose own log may be far behind
    private long lastResultIndex;
    private volatile long timedResultIndex; // of a result whose wait for this node's state machine is being timed
    private volatile long timedResultNanos;
    private long polledNanos;
    private long patientUntilNanos; // a leader that replies in order is working through its queue
    private volatile @Nullable CompletableFuture<Void> finished; // null until the node begins to close

    private record Waiting(Proposal proposal, Route route, long sentNanos, long giveUpNanos) {}

    /**
     * @param incarnation a random id that distinguishes this start of the node from earlier starts
     * @param maxLevelUnder the highest application level that can be active while a peer leads
     */
    public Forwarder(
            RaftCore core,
            long incarnation,
            RaftConfig config,
            Clock clock,
            Sender sender,
            ApplyAgent apply,
            Requests requests,
            Peers peers,
            ToIntFunction<NodeId> maxLevelUnder,
            ByteBudget pendingBytes,
            ProposalQueue unsent) {
        this.unsent = unsent;
        retried = unsent.newShares();
        this.core = core;
        self = core.self();
        this.incarnation = incarnation;
        this.config = config;
        this.clock = clock;
        pause = new ForwardingPause(config, requests);
        reads = new HeldReads(pause.limitNanos(), requests);
        timeoutNanos =
                2 * config.electionTimeout().toNanos() + config.maxQueueDelay().toNanos();
        // Beyond this limit the transport would drop acknowledgements too.
        inFlight = new ByteBudget(config.maxInflightBytes() / 4);
        this.sender = sender;
        this.apply = apply;
        this.requests = requests;
        this.peers = peers;
        this.maxLevelUnder = maxLevelUnder;
        this.pendingBytes = pendingBytes;
    }

    /**
     * Forwards the proposals if this node is a follower that knows its leader, and keeps them during a hold. Otherwise returns them,
     * behind any that were kept for this node's own leadership.
     */
    @Override
    public List<Proposal> route(List<Proposal> own, FeatureContext context) {
        long nowNanos = context.nowNanos();
        Route current = route;
        if (finished != null) {
            return own;
        } else if (pause.isActive()) {
            own.forEach(proposal -> keep(proposal, nowNanos));
        } else if (current == null) {
            return own;
        } else if (isOwn(current)) {
            return hasKept() ? behindKept(own, nowNanos) : own;
        } else if (!own.isEmpty()) {
            forward(own, current, nowNanos);
        }
        return List.of();
    }

    private void keep(Proposal proposal, long nowNanos) {
        if (proposal.queueing() == Proposal.Queueing.RENEWAL) {
            pause.keep(++lastNumber, proposal, nowNanos, peers.notLeader());
        } else {
            unsent.add(proposal, nowNanos);
        }
    }

    private boolean hasKept() {
        return !unsent.isEmpty() || pause.hasRenewals();
    }

    private List<Proposal> behindKept(List<Proposal> own, long nowNanos) {
        unsent.refuseExpired(nowNanos);
        List<Proposal> all = new ArrayList<>(pause.takeRenewals());
        all.addAll(unsent.takeAll());
        all.addAll(own);
        return requests.fence(all, core.currentTerm());
    }

    private boolean isOwn(Route candidate) {
        return candidate.leader.equals(self);
    }

    /** Takes over a command that this node's core has refused because of a hand-over. Returns false for any other. */
    public boolean reclaim(Proposal proposal, RaftException refusal) {
        if (finished != null || !proposal.suitsAnyLeader() || !(core.isHandingOver() || core.hasJustHandedOver())) {
            return false;
        }
        long nowNanos = clock.nanoTime();
        beginHold(nowNanos, nowNanos);
        pause.keep(++lastNumber, proposal, nowNanos, refusal);
        return true;
    }

    /** Takes over reads that the core has refused for lack of a leader. With a full disk, this node could not catch up with the next. */
    public boolean reclaimReads(long number, List<PendingRead<?>> batch) {
        return !core.isDiskFull() && reads.keep(number, batch, clock.nanoTime());
    }

    /**
     * Stops forwarding, because the node is closing. The future completes when the commands in flight have their outcomes. Called
     * by any thread, which must then request a full cycle.
     */
    public synchronized CompletableFuture<Void> finish() {
        CompletableFuture<Void> future = Objects.requireNonNullElseGet(finished, CompletableFuture::new);
        finished = future;
        return future;
    }

    // --- the leader ---

    @Override
    public void beforeStep(Input input) {
        if (input instanceof Input.PeerGone report) {
            gone = Stream.concat(gone.stream(), Stream.of(report.peer())).toList();
        } else if (input instanceof Input.Unreachable report
                && route != null
                && report.peer().equals(route.leader)
                && inFlight.used() > Oversize.threshold(config)) {
            lostUpTo = lastNumber;
        }
    }

    /** A dead peer's last messages can arrive in the same cycle as the report of its death, so the report is applied after them. */
    @Override
    public void afterMessages(FeatureContext context) {
        if (!gone.isEmpty()) {
            waiting.values().stream()
                    .map(Waiting::route)
                    .filter(each -> gone.contains(each.leader))
                    .forEach(Route::onGone);
            Route current = route;
            if (current != null && gone.contains(current.leader)) {
                current.onGone();
                beginHold(current.heardNanos(), context.nowNanos());
            }
            gone = List.of();
        }
        followLeader(context.nowNanos());
        failUnanswered(context);
    }

    private void followLeader(long nowNanos) {
        NodeId leader = core.leader().orElse(null);
        Route current = route;
        if (current != null && (current.term != core.currentTerm() || !current.leader.equals(leader))) {
            current.end(nowNanos);
            route = null;
            if (!isOwn(current)) {
                beginHold(current.heardNanos(), nowNanos);
                pause.awaitReplies(nowNanos);
            } else if (core.hasJustHandedOver()) {
                beginHold(nowNanos, nowNanos);
            }
        }
        if (route == null && leader != null) {
            route = new Route(leader, core.currentTerm(), nowNanos);
        }
    }

    private void beginHold(long heardNanos, long nowNanos) {
        pause.begin(heardNanos, oldestNumber(), lastNumber, nowNanos);
    }

    private long oldestNumber() {
        return waiting.isEmpty() ? Long.MAX_VALUE : waiting.firstKey();
    }

    // --- sending ---

    private void forward(List<Proposal> proposals, Route to, long nowNanos) {
        if (waiting.isEmpty()) {
            patientUntilNanos = nowNanos;
            skipForgottenNumbers();
        }
        long before = lastNumber;
        if (!pause.isActive()) {
            sendUnsent(to, nowNanos);
        }
        for (Proposal proposal : proposals) {
            if (isExcess(proposal, nowNanos)) {
                unsent.refuse(List.of(proposal), nowNanos);
                continue;
            }
            boolean fits = proposal.queueing() == Proposal.Queueing.RENEWAL
                    ? inFlight.tryOverdraw(proposal.sizeBytes())
                    : unsent.isEmpty() && reserve(proposal);
            if (fits) {
                send(proposal, to, nowNanos);
            } else {
                unsent.add(proposal, nowNanos);
            }
        }
        if (lastNumber != before) {
            sender.flush();
        }
    }

    /**
     * The leader accepts a new incarnation only above the numbers of those that it has forgotten, so the numbers follow the log. After
     * the jump, the leader drops any earlier proposal that was overtaken on the way.
     */
    private void skipForgottenNumbers() {
        lastNumber = Math.max(lastNumber, Math.max(leaderCommit, core.commitIndex()) * NUMBERS_PER_ENTRY);
    }

    /** The leader cannot tell that a forwarded command is a remote client's, so this node's own pace decides. */
    private boolean isExcess(Proposal proposal, long nowNanos) {
        return proposal.queueing() == Proposal.Queueing.RETRIED && retried.refusesNew(proposal, apply.pace(), nowNanos);
    }

    private void sendUnsent(Route to, long nowNanos) {
        unsent.refuseExpired(nowNanos);
        for (Proposal next = unsent.pollIf(this::reserve); next != null; next = unsent.pollIf(this::reserve)) {
            if (next.allowsTerm(to.term)) {
                send(next, to, nowNanos);
            } else {
                inFlight.release(next.sizeBytes());
                var _ = requests.fence(List.of(next), to.term);
            }
        }
    }

    private boolean reserve(Proposal proposal) {
        return inFlight.tryReserve(proposal.sizeBytes());
    }

    private void release(Proposal proposal) {
        inFlight.release(proposal.sizeBytes());
        if (proposal.queueing() == Proposal.Queueing.RETRIED) {
            retried.remove(proposal);
        }
        countIfLong(proposal, -1);
    }

    private void countIfLong(Proposal proposal, int change) {
        if (proposal.sizeBytes() >= LONG_PROPOSAL_BYTES) {
            longProposals += change;
            sender.setRepliesOvertake(longProposals > 0);
        }
    }

    private void send(Proposal proposal, Route to, long nowNanos) {
        // A leader that runs an older build of the application does not know what the command needs.
        if (proposal.neededLevel() > 1 && proposal.neededLevel() > maxLevelUnder.applyAsInt(to.leader)) {
            inFlight.release(proposal.sizeBytes());
            requests.refuseEarly(proposal);
            return;
        }
        if (proposal.queueing() == Proposal.Queueing.RETRIED) {
            retried.add(proposal);
        }
        countIfLong(proposal, 1);
        long number = ++lastNumber;
        waiting.put(number, new Waiting(proposal, to, nowNanos, nowNanos + timeoutNanos));
        sender.send(new ForwardedProposal(
                to.term, self, to.leader, new ForwardId(incarnation, number), proposal.kind(), proposal.command()));
    }

    // --- replies ---

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        switch (message) {
            case ForwardedResult reply -> {
                if (!waiting.isEmpty() && reply.id().equals(new ForwardId(incarnation, waiting.firstKey()))) {
                    patientUntilNanos = context.nowNanos() + timeoutNanos;
                }
                onResult(reply, context.nowNanos());
            }
            case ForwardedFailure notice when notice.isPendingFor(incarnation) -> onPending(notice, context.nowNanos());
            case ForwardedFailure reply -> onFailure(reply, context.nowNanos());
            default -> {
                Route current = route;
                if (current != null
                        && (message instanceof Heartbeat || message instanceof AppendEntries)
                        && message.term() == current.term) {
                    current.onHeard(context.nowNanos());
                }
                if (message instanceof AppendEntries append) {
                    leaderCommit = Math.max(leaderCommit, append.leaderCommit());
                }
                return true;
            }
        }
        return false;
    }

    /** An earlier proposal keeps its deadline: it was lost, or its reply is on the way. */
    private void onPending(ForwardedFailure notice, long nowNanos) {
        waiting.tailMap(notice.id().number()).replaceAll((_, asked) -> {
            if (!asked.route.leader.equals(notice.from())) {
                return asked;
            }
            asked.route.onReplied(nowNanos);
            return new Waiting(asked.proposal, asked.route, asked.sentNanos, nowNanos + timeoutNanos);
        });
    }

    /**
     * Handles the result of a command that the leader has applied. The proposal's future completes when this node has
     * applied the command too.
     */
    private void onResult(ForwardedResult reply, long nowNanos) {
        find(reply.id(), reply.from(), nowNanos).map(Waiting::proposal).ifPresent(proposal -> {
            endAsPossiblyApplied(reply.id().number(), proposal);
            lastResultIndex = Math.max(lastResultIndex, reply.entry().index());
            if (apply.appliedIndex() >= timedResultIndex) {
                timedResultNanos = nowNanos;
                timedResultIndex = lastResultIndex;
            }
            Applied applied = new Applied(reply.entry().index(), reply.entry().term(), reply.result());
            CompletableFuture<Applied> here = proposal.newRelay();
            var _ = here.whenComplete((done, failure) -> {
                if (failure == null) {
                    proposal.future().complete(done);
                } else {
                    // The read's own failure would wrongly claim that the command was not applied.
                    proposal.future()
                            .completeExceptionally(new OutcomeUnknownException(
                                    "the node stopped before it applied the command, which its leader has applied"));
                }
            });
            Runnable release = () -> pendingBytes.release(proposal.sizeBytes());
            // A renewal does not wait for this node, whose lag must not cost its clients their leases.
            long minIndex = proposal.queueing() == Proposal.Queueing.RENEWAL ? 0 : applied.index();
            apply.reads().completeAt(new PendingRead<>(_ -> applied, here, release, minIndex, false));
        });
    }

    /**
     * Whether a client whose attempt has lasted this long would gain nothing at another node. The leader must have replied meanwhile
     * if a notice was due, and neither its silence nor this node's own lag may have taken half of the attempt.
     * Called by any thread.
     */
    public boolean onlyAwaitsLeader(long attemptNanos) {
        long nowNanos = clock.nanoTime();
        if (apply.appliedIndex() < timedResultIndex) {
            return nowNanos - timedResultNanos < attemptNanos / 2;
        }
        Map.Entry<Long, Waiting> oldest = waiting.firstEntry();
        if (oldest == null) {
            return false;
        }
        Waiting asked = oldest.getValue();
        long maxSilenceNanos = Math.max(
                attemptNanos / 2, MISSED_HEARTBEATS * config.heartbeatInterval().toNanos());
        boolean isNoticeDue = nowNanos - asked.sentNanos
                > ForwardedIntake.noticeIntervalNanos(config)
                        + config.heartbeatInterval().toNanos();
        return (!isNoticeDue || asked.route.hasRepliedAfter(Route.earlier(asked.sentNanos, nowNanos - attemptNanos)))
                && nowNanos - asked.route.heardNanos() < maxSilenceNanos;
    }

    private void onFailure(ForwardedFailure reply, long nowNanos) {
        long number = reply.id().number();
        find(reply.id(), reply.from(), nowNanos).ifPresent(asked -> {
            RaftException failure = failureOf(reply);
            if (isAboutLeadership(reply)) {
                onRefused(reply, asked, failure, nowNanos);
            } else if (failure.outcome() == Outcome.UNKNOWN) {
                skipForgottenNumbers(); // a busy node may always have a proposal in flight
                endAsPossiblyApplied(number, asked.proposal);
                fail(asked.proposal, failure);
            } else {
                end(number, asked.proposal);
                fail(asked.proposal, failure);
            }
        });
    }

    /** Whether the command was not applied, and the next leader would take it. */
    private static boolean isAboutLeadership(ForwardedFailure reply) {
        return reply.reason() == Reason.NOT_LEADER || reply.reason() == Reason.TRANSFER_IN_PROGRESS;
    }

    private void onRefused(ForwardedFailure reply, Waiting asked, RaftException refusal, long nowNanos) {
        long number = reply.id().number();
        if (!asked.route.hasEnded()) {
            beginHold(nowNanos, nowNanos);
            if (reply.reason() == Reason.NOT_LEADER) {
                asked.route.onSteppedDown();
            } else {
                asked.route.pauseUntil(nowNanos + config.heartbeatInterval().toNanos());
            }
        }
        end(number, asked.proposal);
        if (pause.isActive() && pause.mayResend(number) && asked.proposal.suitsAnyLeader()) {
            pause.keep(number, asked.proposal, asked.sentNanos, refusal);
        } else {
            fail(asked.proposal, refusal);
        }
    }

    private RaftException failureOf(ForwardedFailure reply) {
        if (reply.isInvalid()) {
            return refused(
                    ProposalRefusedException.Reason.INVALID,
                    "invalid command: the validator of the leader, node "
                            + reply.from().value() + ", rejected it; propose it there to see why");
        }
        return switch (reply.reason()) {
            case UNKNOWN ->
                new OutcomeUnknownException("the leader cannot report the outcome of the forwarded command");
            case STOPPED -> new OutcomeUnknownException(reply.message());
            case FAILED ->
                FailedCommands.parse(reply.message())
                        .orElseGet(() -> refused(ProposalRefusedException.Reason.INVALID, reply.message()));
            case NOT_LEADER -> new NotLeaderException(reply.leader().flatMap(peers::member));
            case OVERLOADED -> refused(ProposalRefusedException.Reason.OVERLOADED, "the leader is overloaded");
            case DISK_FULL ->
                refused(
                        ProposalRefusedException.Reason.DISK_FULL,
                        "the leader's disk is full, or those of too many followers");
            case TRANSFER_IN_PROGRESS ->
                refused(ProposalRefusedException.Reason.TRANSFER_IN_PROGRESS, "leadership transfer in progress");
            case TOO_LARGE ->
                refused(
                        ProposalRefusedException.Reason.TOO_LARGE,
                        "the command exceeds the leader's maxCommandBytes, or that of another member, or it does not fit"
                                + " in the leader's heap");
        };
    }

    private static ProposalRefusedException refused(ProposalRefusedException.Reason reason, String message) {
        return new ProposalRefusedException(reason, message);
    }

    /** The proposal that a reply is for, if it still waits. */
    private Optional<Waiting> find(ForwardId id, NodeId from, long nowNanos) {
        Waiting asked = id.incarnation() == incarnation ? waiting.get(id.number()) : null;
        if (asked == null || !asked.route.leader.equals(from)) {
            return Optional.empty();
        }
        asked.route.onReplied(nowNanos);
        return Optional.of(asked);
    }

    private void end(long number, Proposal proposal) {
        waiting.remove(number);
        release(proposal);
    }

    private void endAsPossiblyApplied(long number, Proposal proposal) {
        end(number, proposal);
        if (proposal.queueing() != Proposal.Queueing.RENEWAL) {
            pause.onOvertaken(number);
        }
    }

    // --- time ---

    @Override
    public void poll(FeatureContext context) {
        long nowNanos = context.nowNanos();
        polledNanos = nowNanos;
        followLeader(nowNanos);
        failUnanswered(context);
        CompletableFuture<Void> closing = finished;
        Route current = route;
        if (closing != null) {
            failKept();
            if (waiting.isEmpty() && !awaitsApply()) {
                closing.complete(null);
            }
        } else if (pause.isActive()) {
            advanceHold(nowNanos);
        } else if (hasKept() && current == null) {
            failKept();
        } else if (hasKept() && current != null && !isOwn(current)) {
            forwardKept(current, nowNanos);
        }
        if (!reads.isEmpty()) {
            advanceReads(context);
        }
    }

    /** Reads have no order to keep, so they do not wait for the old leader's replies. */
    private void advanceReads(FeatureContext context) {
        if (route != null && finished == null) {
            reads.repeat(context);
        } else if (!pause.isActive() || reads.isOver(context.nowNanos())) {
            reads.fail(peers.notLeader());
        }
    }

    /** Whether this node has yet to apply a command whose result it has. Without a leader, it would not learn of the commit. */
    private boolean awaitsApply() {
        return apply.appliedIndex() < lastResultIndex
                && (core.commitIndex() >= lastResultIndex || core.leader().isPresent() || core.hasJustHandedOver());
    }

    /** Runs only at the end of a cycle, when the core has refused all that this node had queued as the leader. */
    private void advanceHold(long nowNanos) {
        Route current = route;
        if (current == null || core.isHandingOver() || !current.takesCommands(nowNanos)) {
            // No later leader contacts a node that was removed.
            if (pause.isOver(nowNanos) || (current == null && !core.membership().contains(self))) {
                failKept();
            }
            return;
        }
        boolean releases = !pause.awaitsReply(oldestNumber(), nowNanos);
        if (releases) {
            pause.release(unsent);
        }
        if (!isOwn(current)) {
            forwardKept(current, nowNanos);
        }
        if (releases) {
            pause.onResent(lastNumber);
        }
    }

    /** Sends the renewals and, unless the hold is still active, as many of the other proposals as fit. */
    private void forwardKept(Route to, long nowNanos) {
        forward(requests.fence(pause.takeRenewals(), to.term), to, nowNanos);
    }

    private void failKept() {
        pause.giveUp();
        if (!unsent.isEmpty()) {
            requests.fail(unsent.takeAll(), peers.notLeader());
        }
    }

    /** Fails proposals that timed out, or whose former leader is dead or silent. */
    private void failUnanswered(FeatureContext context) {
        excuseFormerLeader(context.nowNanos());
        while (!waiting.isEmpty() && context.nowNanos() - giveUpNanos() >= 0) {
            Map.Entry<Long, Waiting> oldest = waiting.firstEntry();
            giveUp(
                    oldest.getKey(),
                    oldest.getValue().proposal,
                    oldest.getValue().route.hasEnded()
                            ? "the leader was lost before it replied to the forwarded command"
                            : "the leader did not reply to the forwarded command in time");
        }
    }

    /**
     * A former leader falls silent while its state machine is stalled. If this node's is stalled too, the cause is a long command, and a
     * retry would wait for the same command.
     */
    private void excuseFormerLeader(long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        Route oldest = waiting.firstEntry().getValue().route;
        if (oldest.hasEnded()
                && apply.pace().stalledNanos(core.commitIndex(), nowNanos)
                        >= config.electionTimeout().toNanos()) {
            oldest.excuseSilence(nowNanos);
            patientUntilNanos = nowNanos + timeoutNanos;
        }
    }

    @Override
    public boolean isSteady() {
        return waiting.isEmpty() && !pause.isActive() && !hasKept() && reads.isEmpty() && !isFinishing();
    }

    private boolean isFinishing() {
        CompletableFuture<Void> closing = finished;
        return closing != null && !closing.isDone();
    }

    /** Kept proposals reach this node's own core through {@link #route}, in the next cycle. Reads may be refused after the poll. */
    @Override
    public boolean hasWork() {
        Route current = route;
        return pause.isActive()
                ? finished != null
                : !reads.isEmpty() || (hasKept() && current != null && isOwn(current));
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        long earliest = waiting.isEmpty() ? deadlineNanos : Route.earlier(deadlineNanos, giveUpNanos());
        Route current = route;
        if (pause.isActive()) {
            earliest = reads.earlierDeadline(pause.earlierDeadline(earliest, polledNanos));
            if (current != null && current.pausedUntilNanos() - polledNanos > 0) {
                earliest = Route.earlier(earliest, current.pausedUntilNanos());
            }
        }
        return isFinishing() ? Route.earlier(earliest, polledNanos + FINISH_POLL_NANOS) : earliest;
    }

    private long giveUpNanos() {
        Waiting oldest = waiting.firstEntry().getValue();
        long travelNanos = oldestNumber() <= lostUpTo ? 0 : inFlight.used() / BYTES_PER_TIMEOUT * timeoutNanos;
        long nanos =
                (oldest.giveUpNanos - patientUntilNanos < 0 ? patientUntilNanos : oldest.giveUpNanos) + travelNanos;
        if (!oldest.route.hasEnded()) {
            return nanos;
        }
        // An election that was not planned follows an election timeout of silence, so a dead leader is not awaited.
        return Route.earlier(
                nanos, oldest.route.lastReplyNanos(config.electionTimeout().toNanos()));
    }

    @Override
    public List<RaftHealth.Problem> problems() {
        return unsent.problems("commands arrive faster than this server can forward them");
    }

    @Override
    public void stop() {
        waiting.forEach(
                (number, asked) -> giveUp(number, asked.proposal, "the node stopped; the command may still commit"));
        pause.stop();
        reads.stop();
        requests.failQueued(unsent.takeAll(), List.of());
        finish().complete(null); // also for a close that begins later
    }

    private void giveUp(long number, Proposal proposal, String message) {
        endAsPossiblyApplied(number, proposal);
        fail(proposal, new OutcomeUnknownException(message));
    }

    private void fail(Proposal proposal, RaftException failure) {
        requests.fail(List.of(proposal), failure);
    }
}
