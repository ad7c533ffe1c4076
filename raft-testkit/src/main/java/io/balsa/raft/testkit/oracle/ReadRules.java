package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a leader confirms its leadership before it serves a read (section 6.4): a quorum must have acknowledged a
 * heartbeat round of this term that began after the read arrived (R2). A missing confirmation rarely produces a stale
 * read, but this check finds it at once.
 *
 * <p>Likewise, a lease (section 6.4.1) must run from the sending of the latest round that a quorum acknowledged, not
 * from the arrival of the replies (R3).
 */
final class ReadRules {

    /** A read requested from a leader, locally or by a follower. */
    private record ReadId(NodeId reader, long id) {}

    /** The last heartbeat round before a read was requested. */
    private record PrecedingRound(long term, long round) {}

    private static final long REMEMBERED_ROUNDS = 1 << 10;
    private static final long OWN_ROUND = Long.MAX_VALUE; // the leader always counts towards its own quorum

    private final NodeId self;
    private final TimeLimits limits;
    private final Map<Long, Long> sentNanos = new HashMap<>(); // by round of this term; never iterated
    private final Map<ReadId, PrecedingRound> requests = new HashMap<>(); // never iterated
    // latest round, by server and store; never iterated
    private final Map<NodeId, Map<Long, Long>> confirmedRounds = new HashMap<>();
    private final Set<Long> earlierReadIds; // ids of the reads forwarded by earlier incarnations
    private final Set<Long> currentReadIds = new HashSet<>();
    private final List<Membership> memberships = new ArrayList<>(); // those in effect since the last Ready, in order
    private long term;
    private long round;
    private long nowNanos;

    /** Creates the rules for one incarnation, given the read ids that earlier ones used. */
    ReadRules(NodeId self, Set<Long> earlierReadIds, TimeLimits limits) {
        this.self = self;
        this.limits = limits;
        this.earlierReadIds = earlierReadIds;
    }

    /** Called when the incarnation ends. */
    void end() {
        earlierReadIds.addAll(currentReadIds);
    }

    /** Called before the core steps this input. */
    void onStep(RaftCore core, Input input) {
        enterTerm(core.currentTerm());
        recordMembership(core.membership());
        if (input instanceof Input.TimePassed time) {
            nowNanos = time.nowNanos();
        }
        if (core.role() != RaftRole.LEADER) {
            return;
        }
        if (input instanceof Input.ReadRequested read) {
            requests.put(new ReadId(self, read.read()), new PrecedingRound(term, round));
        } else if (input instanceof Input.Received received) {
            Message message = received.message();
            if (message instanceof HeartbeatReply reply && reply.term() == term) {
                confirm(reply);
            } else if (message instanceof ReadRequest read && read.term() == term) {
                requests.putIfAbsent(new ReadId(read.from(), read.id()), new PrecedingRound(term, round));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // an equal duplicate is harmless
    private void recordMembership(Membership membership) {
        if (memberships.isEmpty() || memberships.getLast() != membership) {
            memberships.add(membership);
        }
    }

    private void confirm(HeartbeatReply reply) {
        if (reply.round() > round) {
            throw new Violation("R2", self + " receives " + reply + ", but has sent only " + round + " rounds");
        }
        confirmedRounds
                .computeIfAbsent(reply.from(), _ -> new HashMap<>())
                .merge(reply.storeId(), reply.round(), Math::max);
    }

    private void enterTerm(long inTerm) {
        if (term != inTerm) {
            term = inTerm;
            round = 0;
            confirmedRounds.clear();
            requests.clear();
            sentNanos.clear();
        }
    }

    /** Checks a Ready. */
    void onReady(RaftCore core, Ready ready) {
        enterTerm(core.currentTerm());
        recordMembership(core.membership());
        for (Message message : ready.messages()) {
            switch (message) {
                case ReadReply reply when reply.term() == term -> requireConfirmed(new ReadId(reply.to(), reply.id()));
                case ReadRequest request
                when earlierReadIds.contains(request.id()) ->
                    throw new Violation("R2", request + " has the read id of an earlier incarnation");
                case ReadRequest request -> currentReadIds.add(request.id());
                default -> {}
            }
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.ReadReady read) {
                requireConfirmed(new ReadId(self, read.read()));
            } else if (coreEvent instanceof CoreEvent.LeaseReady read && core.role() == RaftRole.LEADER) {
                requireLease(read);
            }
        }
        for (Message message : ready.messages()) {
            if (message instanceof Heartbeat heartbeat && heartbeat.term() == term) {
                onRound(heartbeat.round());
            }
        }
        memberships.clear();
    }

    private void onRound(long number) {
        if (number > round) {
            round = number;
            sentNanos.put(number, nowNanos);
            sentNanos.remove(number - REMEMBERED_ROUNDS);
        }
    }

    private void requireLease(CoreEvent.LeaseReady read) {
        long latest = 0;
        for (Membership membership : memberships) {
            latest = Math.max(latest, latestConfirmed(membership));
        }
        long sent = latest == OWN_ROUND ? nowNanos : sentNanos.getOrDefault(latest, Long.MIN_VALUE);
        boolean isValidLease = limits.leaseNanos() > 0
                && sent != Long.MIN_VALUE
                && read.untilNanos() - sent <= limits.leaseNanos()
                && read.untilNanos() - nowNanos > 0;
        if (!isValidLease) {
            throw new Violation(
                    "R3",
                    self + " has a lease until " + read.untilNanos() + " at " + nowNanos
                            + ", but the latest round that a " + "quorum has answered, " + latest + ", was sent at "
                            + sent);
        }
    }

    /** The latest round that a quorum has acknowledged. */
    private long latestConfirmed(Membership membership) {
        long incoming = latestConfirmed(membership, membership.voters());
        return membership.isJoint()
                ? Math.min(incoming, latestConfirmed(membership, membership.outgoingVoters()))
                : incoming;
    }

    private long latestConfirmed(Membership membership, Collection<NodeId> voters) {
        long[] rounds = new long[voters.size()];
        int next = 0;
        for (NodeId voter : voters) {
            rounds[next++] = voter.equals(self) ? OWN_ROUND : latestConfirmed(membership, voter);
        }
        Arrays.sort(rounds);
        return rounds[(rounds.length - 1) / 2];
    }

    /**
     * The latest round that this voter has acknowledged. A reply counts only if it came from the store that the
     * membership records; any other store id means that the voter lost its data. Once a membership records the new
     * store, that store's earlier replies count too.
     */
    private long latestConfirmed(Membership membership, NodeId voter) {
        long recordedStore = membership.storeOf(voter);
        long latest = 0;
        for (Map.Entry<Long, Long> storeRound :
                confirmedRounds.getOrDefault(voter, Map.of()).entrySet()) {
            if (recordedStore == 0 || storeRound.getKey() == 0 || storeRound.getKey() == recordedStore) {
                latest = Math.max(latest, storeRound.getValue());
            }
        }
        return latest;
    }

    private void requireConfirmed(ReadId read) {
        PrecedingRound preceding = requests.get(read);
        if (preceding == null) {
            return;
        }
        for (Membership membership : memberships) {
            if (latestConfirmed(membership) > preceding.round) {
                return;
            }
        }
        throw new Violation(
                "R2",
                self + " answers " + read + ", requested after round " + preceding.round + " of term " + term
                        + ", but no quorum has confirmed a later one: " + confirmedRounds.size()
                        + " servers have replied");
    }
}
