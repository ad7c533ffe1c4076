package io.balsa.raft.internal.node;

import io.balsa.raft.Divergence;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.internal.feature.forwarding.Forwarder;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.consensus.StatusPublisher;
import io.balsa.raft.internal.runtime.health.Watchdog;
import io.balsa.raft.internal.runtime.request.CommandCheck;
import io.balsa.raft.internal.runtime.request.DiskSpaceCheck;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.Verdicts;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Judges proposals by a started replica's state, and queues them for its consensus agent. Called by any thread. */
record ProposalIntake(
        NodeParts parts,
        ConsensusAgent consensus,
        ByteBudget pending,
        StatusPublisher status,
        Quarantine quarantine,
        Verdicts verdicts,
        Watchdog watchdog,
        DiskSpaceCheck diskSpace,
        Optional<Forwarder> forwarder,
        LongSupplier queueDelayNanos) {

    /**
     * The reason to refuse a proposal without queueing it, if there is one. Either this node has diverged or is stuck, or it is not
     * the leader and its apply thread is stalled. That thread would normally deliver the refusal.
     */
    Optional<RaftException> earlyRefusal() {
        Optional<Divergence> own = quarantine.divergence();
        if (own.isPresent()
                && (parts.config().forwardProposals() || status.read().isLeader())) {
            return Optional.of(new StateDivergedException(own.get()));
        }
        if (isStuck() && (parts.config().forwardProposals() || status.read().isLeader())) {
            return Optional.of(Verdicts.refusal());
        }
        if (!watchdog.isApplyStalled() || parts.config().forwardProposals()) {
            return Optional.empty();
        }
        RaftStatus now = status.read();
        return now.isLeader() ? Optional.empty() : Optional.of(new NotLeaderException(now.leader()));
    }

    boolean isStuck() {
        return verdicts.isStuck();
    }

    /** Why the group could not replicate or store an oversized command; empty for any other. */
    Optional<ProposalRefusedException> refusalOfOversized(CommandCheck check, Proposal proposal) {
        if (!check.isOversized(proposal.command())) {
            return Optional.empty();
        }
        RaftStatus now = status.read();
        return check.refusalByMembers(proposal.command(), now.membership())
                .or(() -> now.isLeader() ? diskSpace.refusalOf(proposal.command()) : Optional.empty());
    }

    /**
     * Whether commands already wait for longer than this proposal's remote client will. A refusal from the queue could come too late as
     * well, and the client would not learn that its command had no effect.
     */
    boolean isTooBusyFor(CommandCheck check, Proposal proposal, Clock clock) {
        long delayNanos = proposal.queueing() == Proposal.Queueing.RETRIED ? queueDelayNanos.getAsLong() : 0;
        return delayNanos > 0 && proposal.isTooLateAt(clock.nanoTime() + delayNanos) && !check.isRenewal(proposal);
    }

    /** A leader whose state machine is stalled gives way by itself, if another voter could do better. */
    boolean onlyAwaitsLeader(long attemptNanos) {
        if (watchdog.isConsensusStalled()) {
            return false;
        }
        RaftStatus now = status.read();
        return now.isLeader()
                ? parts.config().checkQuorum() && now.appliedIndex() < now.commitIndex()
                : forwarder.filter(own -> own.onlyAwaitsLeader(attemptNanos)).isPresent();
    }
}
