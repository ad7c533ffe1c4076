package io.balsa.raft.runtime.consensus;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.ForwardId;
import io.balsa.raft.message.ForwardedFailure;
import io.balsa.raft.message.ForwardedProposal;
import io.balsa.raft.message.ForwardedResult;
import io.balsa.raft.runtime.agent.ByteBudget;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.runtime.apply.ApplyAgent;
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
 * timeouts without a reply, the outcome is unknown. Runs on the consensus thread.
 */
public final class Forwarder {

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
    private long lastNumber;

    private record Waiting(Proposal proposal, NodeId leader, long term, long giveUpNanos) {}

    /** The reply timeout and the in-flight limit, beyond which the transport would drop acknowledgements too. */
    public record Limits(long timeoutNanos, long maxBytes) {}

    /** @param incarnation a random id of this incarnation */
    public Forwarder(
            NodeId self,
            long incarnation,
            Limits limits,
            Sender sender,
            ApplyAgent apply,
            Requests requests,
            Peers peers,
            ByteBudget pendingBytes) {
        this.self = self;
        this.incarnation = incarnation;
        this.timeoutNanos = limits.timeoutNanos;
        this.inFlight = new ByteBudget(limits.maxBytes);
        this.sender = sender;
        this.apply = apply;
        this.requests = requests;
        this.peers = peers;
        this.pendingBytes = pendingBytes;
    }

    void forward(List<Proposal> proposals, NodeId leader, long term, long nowNanos) {
        for (Proposal proposal : proposals) {
            if (!inFlight.tryReserve(proposal.sizeBytes())) {
                fail(proposal, refused(ProposalRefusedException.Reason.OVERLOADED, "forwarding queue is full"));
                continue;
            }
            long number = ++lastNumber;
            waiting.put(number, new Waiting(proposal, leader, term, nowNanos + timeoutNanos));
            sender.send(new ForwardedProposal(
                    term, self, leader, new ForwardId(incarnation, number), proposal.kind(), proposal.command()));
        }
        sender.flush();
    }

    /** The leader has applied the command; its future completes when this node has too. */
    void onResult(ForwardedResult reply) {
        take(reply.id(), reply.from()).ifPresent(proposal -> {
            Applied applied = new Applied(reply.entry().index(), reply.entry().term(), reply.result());
            CompletableFuture<Applied> here = new CompletableFuture<>();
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
            apply.readAt(applied.index(), new PendingRead<>(index -> applied, here, release, applied.index(), false));
        });
    }

    void onFailure(ForwardedFailure reply) {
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
        inFlight.release(asked.proposal.sizeBytes());
        return Optional.of(asked.proposal);
    }

    /** Fails proposals that timed out or were sent to a former leader. */
    void poll(RaftCore core, long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        // All pending proposals share one leader and term.
        Waiting any = waiting.firstEntry().getValue();
        if (any.term != core.currentTerm() || !core.leader().equals(Optional.of(any.leader))) {
            failAll("the leader was lost before it replied to the forwarded command");
            return;
        }
        while (!waiting.isEmpty() && nowNanos - waiting.firstEntry().getValue().giveUpNanos >= 0) {
            giveUp(
                    waiting.pollFirstEntry().getValue().proposal,
                    "the leader did not reply to the forwarded command in time");
        }
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    long earlierDeadline(long deadlineNanos) {
        if (waiting.isEmpty()) {
            return deadlineNanos;
        }
        long giveUp = waiting.firstEntry().getValue().giveUpNanos;
        return giveUp - deadlineNanos < 0 ? giveUp : deadlineNanos;
    }

    void failAll(String message) {
        waiting.values().forEach(asked -> giveUp(asked.proposal, message));
        waiting.clear();
    }

    private void giveUp(Proposal proposal, String message) {
        inFlight.release(proposal.sizeBytes());
        fail(proposal, new OutcomeUnknownException(message));
    }

    private void fail(Proposal proposal, RaftException failure) {
        requests.fail(List.of(proposal), failure);
    }
}
