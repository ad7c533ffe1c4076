package io.balsa.raft.runtime.feature.forwarding;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.ForwardId;
import io.balsa.raft.message.ForwardedFailure;
import io.balsa.raft.message.ForwardedProposal;
import io.balsa.raft.message.ForwardedResult;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.agent.ByteBudget;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.runtime.apply.ApplyAgent;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.Duty;
import io.balsa.raft.runtime.consensus.MessageFilter;
import io.balsa.raft.runtime.consensus.Peers;
import io.balsa.raft.runtime.consensus.ProposalFilter;
import io.balsa.raft.runtime.consensus.ProposalQueue;
import io.balsa.raft.runtime.consensus.Requests;
import io.balsa.raft.runtime.consensus.SessionShares;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.runtime.request.FailedCommands;
import io.balsa.raft.runtime.request.PendingRead;
import io.balsa.raft.runtime.request.Proposal;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The follower's side of forwarding: sends each proposal to the leader once, without retries. The future completes when
 * this node has applied the command too, so callers read their own writes. After a leader change, or two election
 * timeouts without a sign that the leader works on it, the outcome is unknown. Proposals beyond the limit on bytes in flight wait in
 * order. Runs on the consensus thread.
 */
public final class Forwarder implements Duty, MessageFilter, ProposalFilter {

    /** For this many bytes in flight, a reply may take one more timeout. On a thin link, the bytes travel to the leader and back. */
    private static final int BYTES_PER_TIMEOUT = 256 << 10;

    private final RaftCore core;
    private final NodeId self;
    private final long incarnation;
    private final long timeoutNanos;
    private final ByteBudget inFlight;
    private final Sender sender;
    private final ApplyAgent apply;
    private final Requests requests;
    private final Peers peers;
    private final ByteBudget pendingBytes;
    private final NavigableMap<Long, Waiting> waiting = new ConcurrentSkipListMap<>(); // in deadline order
    private final ProposalQueue unsent; // empty unless some proposal is in flight
    private final SessionShares retried; // in flight
    private long unsentTerm;
    private long lastNumber;
    private long patientUntilNanos; // a leader that replies in order is working through its queue

    private record Waiting(Proposal proposal, NodeId leader, long term, long giveUpNanos) {}

    /** @param incarnation a random id that distinguishes this start of the node from earlier starts */
    public Forwarder(
            RaftCore core,
            long incarnation,
            RaftConfig config,
            Sender sender,
            ApplyAgent apply,
            Requests requests,
            Peers peers,
            ByteBudget pendingBytes,
            ProposalQueue unsent) {
        this.unsent = unsent;
        retried = unsent.newShares();
        this.core = core;
        self = core.self();
        this.incarnation = incarnation;
        timeoutNanos =
                2 * config.electionTimeout().toNanos() + config.maxQueueDelay().toNanos();
        // Beyond this limit the transport would drop acknowledgements too.
        inFlight = new ByteBudget(config.maxInflightBytes() / 4);
        this.sender = sender;
        this.apply = apply;
        this.requests = requests;
        this.peers = peers;
        this.pendingBytes = pendingBytes;
    }

    /** Forwards the proposals if this node is a follower that knows its leader. Otherwise returns them unchanged. */
    @Override
    public List<Proposal> route(List<Proposal> own, Cycle cycle) {
        if (own.isEmpty() || core.role() == RaftRole.LEADER || core.leader().isEmpty()) {
            return own;
        }
        poll(cycle); // first fail the proposals that went to a former leader
        forward(own, core.leader().get(), core.currentTerm(), cycle.nowNanos());
        return List.of();
    }

    @Override
    public boolean admits(Message message, Stamp stamp, Cycle cycle) {
        if (message instanceof ForwardedResult reply) {
            if (!waiting.isEmpty() && reply.id().equals(new ForwardId(incarnation, waiting.firstKey()))) {
                patientUntilNanos = cycle.nowNanos() + timeoutNanos;
            }
            onResult(reply);
        } else if (message instanceof ForwardedFailure notice && notice.isPendingFor(incarnation)) {
            onPending(notice, cycle.nowNanos());
        } else if (message instanceof ForwardedFailure reply) {
            onFailure(reply);
        } else {
            return true;
        }
        return false;
    }

    /** An earlier proposal keeps its deadline: it was lost, or its reply is on the way. */
    private void onPending(ForwardedFailure notice, long nowNanos) {
        waiting.tailMap(notice.id().number())
                .replaceAll((number, asked) -> asked.leader.equals(notice.from())
                        ? new Waiting(asked.proposal, asked.leader, asked.term, nowNanos + timeoutNanos)
                        : asked);
    }

    private void forward(List<Proposal> proposals, NodeId leader, long term, long nowNanos) {
        if (waiting.isEmpty()) {
            patientUntilNanos = nowNanos;
        }
        unsentTerm = term;
        long before = lastNumber;
        sendUnsent(leader, term, nowNanos);
        for (Proposal proposal : proposals) {
            if (isExcess(proposal, nowNanos)) {
                unsent.refuse(List.of(proposal), nowNanos);
                continue;
            }
            boolean fits = proposal.queueing() == Proposal.Queueing.RENEWAL
                    ? inFlight.tryOverdraw(proposal.sizeBytes())
                    : unsent.isEmpty() && reserve(proposal);
            if (fits) {
                send(proposal, leader, term, nowNanos);
            } else {
                unsent.add(proposal, nowNanos);
            }
        }
        if (lastNumber != before) {
            sender.flush();
        }
    }

    /** The leader cannot tell that a forwarded command is a remote client's, so this node's own pace decides. */
    private boolean isExcess(Proposal proposal, long nowNanos) {
        return proposal.queueing() == Proposal.Queueing.RETRIED && retried.refusesNew(proposal, apply.pace(), nowNanos);
    }

    private void sendUnsent(NodeId leader, long term, long nowNanos) {
        unsent.refuseExpired(nowNanos);
        for (Proposal next = unsent.pollIf(this::reserve); next != null; next = unsent.pollIf(this::reserve)) {
            send(next, leader, term, nowNanos);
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
    }

    private void send(Proposal proposal, NodeId leader, long term, long nowNanos) {
        if (proposal.queueing() == Proposal.Queueing.RETRIED) {
            retried.add(proposal);
        }
        long number = ++lastNumber;
        waiting.put(number, new Waiting(proposal, leader, term, nowNanos + timeoutNanos));
        sender.send(new ForwardedProposal(
                term, self, leader, new ForwardId(incarnation, number), proposal.kind(), proposal.command()));
    }

    /**
     * Handles the result of a command that the leader has applied. The proposal's future completes when this node has
     * applied the command too.
     */
    private void onResult(ForwardedResult reply) {
        take(reply.id(), reply.from()).ifPresent(proposal -> {
            Applied applied = new Applied(reply.entry().index(), reply.entry().term(), reply.result());
            CompletableFuture<Applied> here = proposal.newRelay();
            var unused = here.whenComplete((done, failure) -> {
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
            apply.completeAt(new PendingRead<>(index -> applied, here, release, minIndex, false));
        });
    }

    private void onFailure(ForwardedFailure reply) {
        take(reply.id(), reply.from()).ifPresent(proposal -> fail(proposal, failureOf(reply)));
    }

    private RaftException failureOf(ForwardedFailure reply) {
        if (reply.isInvalid()) {
            return refused(
                    ProposalRefusedException.Reason.INVALID,
                    "invalid command: the validator of leader " + reply.from()
                            + " rejected it; propose it there to see why");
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
            case DISK_FULL -> refused(ProposalRefusedException.Reason.DISK_FULL, "the leader's disk is full");
            case TRANSFER_IN_PROGRESS ->
                refused(ProposalRefusedException.Reason.TRANSFER_IN_PROGRESS, "leadership transfer in progress");
            case TOO_LARGE ->
                refused(ProposalRefusedException.Reason.TOO_LARGE, "the command exceeds the leader's maxCommandBytes");
        };
    }

    private static ProposalRefusedException refused(ProposalRefusedException.Reason reason, String message) {
        return new ProposalRefusedException(reason, message);
    }

    private Optional<Proposal> take(ForwardId id, NodeId from) {
        Waiting asked = id.incarnation() == incarnation ? waiting.get(id.number()) : null;
        if (asked == null || !asked.leader.equals(from)) {
            return Optional.empty();
        }
        waiting.remove(id.number());
        release(asked.proposal);
        return Optional.of(asked.proposal);
    }

    @Override
    public void poll(Cycle cycle) {
        failUnanswered(cycle);
        if (unsent.isEmpty()) {
            return;
        }
        if (unsentTerm == core.currentTerm() && core.leader().isPresent()) {
            forward(List.of(), core.leader().get(), unsentTerm, cycle.nowNanos());
        } else {
            requests.fail(unsent.takeAll(), peers.notLeader());
        }
    }

    /** Fails proposals that timed out or were sent to a former leader. */
    private void failUnanswered(Cycle cycle) {
        if (waiting.isEmpty()) {
            return;
        }
        // All pending proposals share one leader and term.
        Waiting any = waiting.firstEntry().getValue();
        if (any.term != core.currentTerm() || !core.leader().equals(Optional.of(any.leader))) {
            failAll("the leader was lost before it replied to the forwarded command");
            return;
        }
        while (!waiting.isEmpty() && cycle.nowNanos() - giveUpNanos() >= 0) {
            giveUp(
                    waiting.pollFirstEntry().getValue().proposal,
                    "the leader did not reply to the forwarded command in time");
        }
    }

    @Override
    public boolean isSteady() {
        return waiting.isEmpty();
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        if (waiting.isEmpty()) {
            return deadlineNanos;
        }
        long giveUp = giveUpNanos();
        return giveUp - deadlineNanos < 0 ? giveUp : deadlineNanos;
    }

    private long giveUpNanos() {
        long nanos = waiting.firstEntry().getValue().giveUpNanos;
        long travelNanos = inFlight.used() / BYTES_PER_TIMEOUT * timeoutNanos;
        return (nanos - patientUntilNanos < 0 ? patientUntilNanos : nanos) + travelNanos;
    }

    @Override
    public List<RaftHealth.Problem> problems() {
        return unsent.problems("commands arrive faster than this server can forward them");
    }

    @Override
    public void stop() {
        requests.failQueued(unsent.takeAll(), List.of());
        failAll("the node stopped; the command may still commit");
    }

    private void failAll(String message) {
        waiting.values().forEach(asked -> giveUp(asked.proposal, message));
        waiting.clear();
    }

    private void giveUp(Proposal proposal, String message) {
        release(proposal);
        fail(proposal, new OutcomeUnknownException(message));
    }

    private void fail(Proposal proposal, RaftException failure) {
        requests.fail(List.of(proposal), failure);
    }
}
