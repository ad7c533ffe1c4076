package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.ForwardId;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedFailure.Reason;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.ProposalFilter;
import io.balsa.raft.internal.runtime.request.CommandCheck;
import io.balsa.raft.internal.runtime.request.DiskSpaceCheck;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.shared.support.SharedThreads;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.transport.Frame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of forwarding. A forwarded proposal is appended at most once: only the leader of the proposal's
 * term accepts it, and {@link SeenForwards} filters duplicates. A refusal means that the proposal was not and never
 * will be appended. A leader that has stepped down still replies to what it had accepted. Runs on the consensus thread unless noted.
 */
public final class ForwardedIntake implements FeatureTask, MessageFilter, ProposalFilter {

    /** An upper bound on a reply's headers. */
    private static final int OVERHEAD_BYTES = 1 << 10;

    private static final int MAX_MESSAGE_LENGTH = 1000;

    private record Origin(NodeId follower, long incarnation) {}

    /** A proposal whose validation runs on another thread, or one that waits behind such a proposal of its follower. It holds its bytes. */
    private record Deferred(
            ForwardedCommand command, @Nullable CompletableFuture<Optional<ProposalRefusedException>> refusal) {

        boolean isValidating() {
            return refusal != null && !refusal.isDone();
        }
    }

    private final RaftCore core;
    private final NodeId self;
    private final Quarantine quarantine;
    private final CommandCheck check;
    private final DiskSpaceCheck diskSpace;
    private final ByteBudget pendingBytes;
    private final Sender sender;
    private final Runnable wake;
    private final BooleanSupplier isStuck;
    private final Inbox<NodeMessage> replies = new Inbox<>();
    private final long noticeIntervalNanos;
    private final long lingerNanos;
    private final Deque<ForwardedCommand> held = new ArrayDeque<>(0); // oldest first; some may have ended
    private Map<NodeId, Deque<Deferred>> deferred = Map.of(); // by follower, oldest first; allocated on demand
    private long nextNoticeNanos;
    private List<ForwardedCommand> taken = new ArrayList<>();
    private @Nullable SeenForwards seen; // null until a proposal arrives for a term that this node has led
    private long ledTerm; // the last term that this incarnation has led; 0 if none
    private long seenTerm; // the last such term for which it has received a forwarded proposal; 0 if none
    private boolean lingers; // this node has led or replied recently, which holds until quietNanos
    private long quietNanos;
    private volatile long term; // 0 until a forwarded proposal arrives
    private volatile @Nullable CompletableFuture<Void> finished; // null until the node is about to stop

    /**
     * @param isStuck whether the commands that this node holds make no progress, so that their followers should not wait for them
     * @param wake wakes the consensus agent
     */
    public ForwardedIntake(
            RaftCore core,
            RaftConfig config,
            Quarantine quarantine,
            CommandCheck check,
            DiskSpaceCheck diskSpace,
            ByteBudget pendingBytes,
            Sender sender,
            BooleanSupplier isStuck,
            Runnable wake) {
        this.core = core;
        self = core.self();
        noticeIntervalNanos = noticeIntervalNanos(config);
        lingerNanos = Math.min(2 * config.heartbeatInterval().toNanos(), noticeIntervalNanos);
        this.isStuck = isStuck;
        this.quarantine = quarantine;
        this.check = check;
        this.diskSpace = diskSpace;
        this.pendingBytes = pendingBytes;
        this.sender = sender;
        this.wake = wake;
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (message instanceof ForwardedProposal request) {
            receive(request);
            return false;
        }
        return true;
    }

    private void receive(ForwardedProposal request) {
        term = core.currentTerm();
        noteLeadership();
        boolean leads = core.role() == RaftRole.LEADER && finished == null;
        if (request.term() == ledTerm && seenTerm != ledTerm) {
            seen = new SeenForwards(); // earlier terms are no longer accepted
            seenTerm = ledTerm;
        }
        if (request.term() > term || request.from().equals(self)) {
            return; // this node cannot have led a term it has not seen
        }
        if (seen == null || request.term() != seenTerm) {
            // This node may have accepted the proposal before a restart. It therefore reports an unknown outcome, and
            // refuses only if another node leads the proposal's term.
            boolean ledByAnother = request.term() == term
                    && core.leader().isPresent()
                    && !core.leader().equals(Optional.of(self));
            fail(request, ledByAnother ? Reason.NOT_LEADER : Reason.UNKNOWN, core.leader());
            return;
        }
        switch (seen.add(request.from(), request.id(), core.membership())) {
            case SEEN -> {} // the first copy gets the reply
            case FORGOTTEN -> fail(request, Reason.UNKNOWN, Optional.empty());
            case NEW -> {
                if (leads
                        && request.term() == term
                        && quarantine.isImposed()) { // this node is giving up its leadership
                    fail(request, Reason.TRANSFER_IN_PROGRESS, Optional.empty());
                } else if (leads && request.term() == term) {
                    take(request);
                } else {
                    fail(request, Reason.NOT_LEADER, core.leader().filter(id -> !id.equals(self)));
                }
            }
        }
    }

    private void noteLeadership() {
        if (core.role() == RaftRole.LEADER) {
            ledTerm = core.currentTerm();
        }
    }

    private void take(ForwardedProposal request) {
        ForwardedCommand command = new ForwardedCommand(request, this);
        if (check.isSlowToValidate(request.command()) || deferred.containsKey(request.from())) {
            defer(command);
        } else {
            validate(command);
        }
    }

    /** The consensus thread would send no heartbeat during a slow validation. */
    private void defer(ForwardedCommand command) {
        ForwardedProposal request = command.request();
        if (!check.reserveUnvalidated(command, pendingBytes)) {
            fail(request, Reason.OVERLOADED, Optional.empty());
            return;
        }
        CompletableFuture<Optional<ProposalRefusedException>> refusal = null;
        if (check.isSlowToValidate(request.command())) {
            refusal = CompletableFuture.supplyAsync(() -> check.refusalOf(command), SharedThreads.VALIDATION);
            var _ = refusal.whenComplete((_, _) -> wake.run());
        }
        deferred = deferred.isEmpty() ? new TreeMap<>() : deferred;
        deferred.computeIfAbsent(request.from(), _ -> new ArrayDeque<>()).add(new Deferred(command, refusal));
    }

    /** Takes the deferred proposals whose turn has come, or refuses all if this node no longer leads their term. */
    private void resumeDeferred() {
        for (Deque<Deferred> queue : deferred.values()) {
            while (!queue.isEmpty() && !(queue.element().isValidating() && leadsTermOf(queue.element()))) {
                resume(queue.remove());
            }
        }
        deferred.values().removeIf(Deque::isEmpty);
    }

    private boolean leadsTermOf(Deferred proposal) {
        return core.role() == RaftRole.LEADER
                && finished == null
                && proposal.command.request().term() == core.currentTerm();
    }

    private void resume(Deferred proposal) {
        ForwardedProposal request = proposal.command.request();
        CompletableFuture<Optional<ProposalRefusedException>> refusal = proposal.refusal;
        if (refusal == null) {
            pendingBytes.release(proposal.command.sizeBytes());
        } else { // a validation can outlast the leadership, and keeps its memory until it ends
            var _ = refusal.whenComplete((_, _) -> pendingBytes.release(proposal.command.sizeBytes()));
        }
        if (!leadsTermOf(proposal)) {
            fail(request, Reason.NOT_LEADER, core.leader().filter(id -> !id.equals(self)));
        } else if (quarantine.isImposed()) {
            fail(request, Reason.TRANSFER_IN_PROGRESS, Optional.empty());
        } else if (refusal == null) {
            validate(proposal.command);
        } else if (!refusal.isCompletedExceptionally()) { // otherwise it is malformed
            accept(proposal.command, refusal.join());
        }
    }

    private void validate(ForwardedCommand command) {
        Optional<ProposalRefusedException> refusal;
        try {
            refusal = check.refusalOf(command);
        } catch (IllegalArgumentException _) {
            return; // malformed
        }
        accept(command, refusal);
    }

    private void accept(ForwardedCommand command, Optional<ProposalRefusedException> refusal) {
        ForwardedProposal request = command.request();
        if (refusal.isPresent() && refusal.get().reason() == ProposalRefusedException.Reason.INVALID) {
            refuseAsInvalid(request);
        } else if (refusal.isPresent() && refusal.get().reason() == ProposalRefusedException.Reason.OVERLOADED) {
            fail(request, Reason.OVERLOADED, Optional.empty());
        } else if (refusal.isPresent()
                || check.refusalByMembers(request.command(), core.membership()).isPresent()) {
            fail(request, Reason.TOO_LARGE, Optional.empty());
        } else if (check.isOversized(request.command())
                && diskSpace.refusalOf(request.command()).isPresent()) {
            fail(request, Reason.DISK_FULL, Optional.empty());
        } else if (!check.reserve(command, pendingBytes)) {
            fail(request, Reason.OVERLOADED, Optional.empty());
        } else {
            taken.add(command);
        }
    }

    /**
     * Adds the accepted proposals, unless this node has lost its leadership since it accepted them. Must run after the
     * {@link Forwarder}.
     */
    @Override
    public List<Proposal> route(List<Proposal> own, FeatureContext context) {
        if (!deferred.isEmpty()) {
            resumeDeferred();
        }
        if (taken.isEmpty()) {
            return own;
        }
        List<ForwardedCommand> all = taken;
        taken = new ArrayList<>();
        if (core.role() == RaftRole.LEADER && core.currentTerm() == seenTerm) {
            nextNoticeNanos = held.isEmpty() ? context.nowNanos() + noticeIntervalNanos : nextNoticeNanos;
            held.addAll(all);
            List<Proposal> together = new ArrayList<>(all);
            together.addAll(own);
            return together;
        }
        for (ForwardedCommand command : all) {
            pendingBytes.release(command.sizeBytes());
            fail(command.request(), Reason.NOT_LEADER, core.leader());
        }
        return own;
    }

    // --- replies ---

    /** Called on the apply agent's thread. */
    void applied(ForwardedProposal request, Applied applied) {
        byte[] result = applied.result();
        if (result.length > Frame.MAX_BYTES - OVERHEAD_BYTES) {
            fail(request, Reason.UNKNOWN, Optional.empty()); // too large for a frame
            return;
        }
        reply(new ForwardedResult(
                term, self, request.from(), request.id(), new LogPosition(applied.index(), applied.term()), result));
    }

    /** Called on the apply agent's thread. */
    void failed(ForwardedProposal request, RaftException failure) {
        switch (failure) {
            case NotLeaderException notLeader ->
                fail(request, Reason.NOT_LEADER, notLeader.leader().map(Member::id));
            case NodeStoppedException _ ->
                fail(request, Reason.NOT_LEADER, Optional.empty()); // it never reached the core
            case ProposalRefusedException refused -> fail(request, reasonOf(refused), Optional.empty());
            default -> fail(request, Reason.UNKNOWN, Optional.empty());
        }
    }

    /** Gives the refusal that every release knows as final. Called by any thread. */
    private void refuseAsInvalid(ForwardedProposal request) {
        reply(ForwardedFailure.invalid(term, self, request.from(), request.id()));
    }

    /** Replies with the failure's message, to a follower that supports library level 5. Called on the apply agent's thread. */
    void explain(ForwardedProposal request, Reason reason, RaftException failure) {
        String message = String.valueOf(failure.getMessage());
        reply(new ForwardedFailure(
                term,
                self,
                request.from(),
                request.id(),
                reason,
                Optional.empty(),
                message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH))));
    }

    private static Reason reasonOf(ProposalRefusedException refused) {
        return switch (refused.reason()) {
            case TRANSFER_IN_PROGRESS -> Reason.TRANSFER_IN_PROGRESS;
            case DISK_FULL -> Reason.DISK_FULL;
            default -> Reason.OVERLOADED;
        };
    }

    private void fail(ForwardedProposal request, Reason reason, Optional<NodeId> leader) {
        reply(new ForwardedFailure(term, self, request.from(), request.id(), reason, leader));
    }

    private void reply(NodeMessage reply) {
        replies.put(reply);
        wake.run();
    }

    /**
     * Sends the queued replies. A follower completes a forwarded proposal only after it has applied the command itself,
     * so the follower is also sent the commit index at once.
     */
    @Override
    public void poll(FeatureContext context) {
        noteLeadership();
        noticeHeld(context.nowNanos());
        boolean leadsOthers = core.role() == RaftRole.LEADER
                && finished == null
                && core.membership().members().size() > 1;
        if (leadsOthers || !replies.isEmpty()) {
            quietNanos = context.nowNanos() + lingerNanos;
            lingers = true;
        } else if (lingers && context.nowNanos() - quietNanos >= 0) {
            lingers = false;
        }
        SortedMap<NodeId, Long> awaited = sendReplies();
        if (!awaited.isEmpty()) {
            awaited.forEach((follower, index) -> context.step(new Input.CommitAwaited(follower, index)));
            context.dispatch();
        }
        CompletableFuture<Void> closing = finished;
        if (closing != null && held.isEmpty() && deferred.isEmpty() && replies.isEmpty() && !lingers) {
            closing.complete(null);
        }
    }

    /** Sends what the stopped agents have left: the commands that they failed would otherwise wait for their followers' timeouts. */
    public void sendLastReplies() {
        var _ = sendReplies();
    }

    /** Returns the highest index that each follower has received a result for. */
    @SuppressWarnings("MixedMutabilityReturnType") // runs in every cycle, and its caller only reads the map
    private SortedMap<NodeId, Long> sendReplies() {
        if (replies.isEmpty()) {
            return Collections.emptySortedMap();
        }
        SortedMap<NodeId, Long> awaited = new TreeMap<>();
        for (NodeMessage reply : replies.takeAll()) {
            sender.send(reply);
            if (reply instanceof ForwardedResult result) {
                awaited.merge(result.to(), result.entry().index(), Math::max);
            }
        }
        sender.flush();
        return awaited;
    }

    /** Whether a peer has ever forwarded a proposal to this node. Called by any thread. */
    public boolean isUsed() {
        return term != 0;
    }

    /**
     * Refuses all further proposals, because the node is about to stop. The future completes when every proposal has its reply, and
     * two heartbeat intervals have passed since then and since the leadership ended. No message confirms a reply, so that time lets the
     * last replies leave the transport, and lets the proposals of followers that learn late of the next leader arrive. Called by
     * any thread, which must then request a full cycle.
     */
    public synchronized CompletableFuture<Void> finish() {
        CompletableFuture<Void> future = Objects.requireNonNullElseGet(finished, CompletableFuture::new);
        finished = future;
        return future;
    }

    static long noticeIntervalNanos(RaftConfig config) {
        return config.electionTimeout().toNanos() / 2;
    }

    /** A follower cannot tell a lost proposal from one that waits behind other commands, so the leader reports the latter. */
    private void noticeHeld(long nowNanos) {
        while (!held.isEmpty() && held.getFirst().hasEnded()) {
            held.removeFirst();
        }
        if (held.isEmpty() || nowNanos - nextNoticeNanos < 0) {
            return;
        }
        nextNoticeNanos = nowNanos + noticeIntervalNanos;
        held.removeIf(ForwardedCommand::hasEnded);
        if (isStuck.getAsBoolean()) {
            return; // the followers should give up, so that their callers get an outcome or retry at the next leader
        }
        Map<Origin, Long> lowest = new LinkedHashMap<>();
        for (ForwardedCommand command : held) {
            ForwardId id = command.request().id();
            lowest.merge(new Origin(command.request().from(), id.incarnation()), id.number(), Math::min);
        }
        lowest.forEach((origin, number) -> replies.put(
                ForwardedFailure.pending(term, self, origin.follower, new ForwardId(origin.incarnation, number))));
    }

    /** A new request or a queued reply triggers a full cycle anyway, and so does each heartbeat of a leader. */
    @Override
    public boolean isSteady() {
        return !isFinishing() && (held.isEmpty() || core.role() == RaftRole.LEADER);
    }

    private boolean isFinishing() {
        CompletableFuture<Void> closing = finished;
        return closing != null && !closing.isDone();
    }

    @Override
    public boolean hasWork() {
        return !replies.isEmpty();
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        long earliest = isFinishing() && lingers ? Route.earlier(deadlineNanos, quietNanos) : deadlineNanos;
        return held.isEmpty() || core.role() == RaftRole.LEADER ? earliest : Route.earlier(earliest, nextNoticeNanos);
    }

    @Override
    public void stop() {
        finish().complete(null); // also for a close that begins later
    }
}
