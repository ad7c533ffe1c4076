package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.Heartbeat;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.ReadReply;
import io.balsa.raft.message.ReadRequest;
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
    private record After(long term, long round) {}

    private static final long REMEMBERED_ROUNDS = 1 << 10;
    private static final long OWN = Long.MAX_VALUE; // the leader always counts towards its own quorum

    private final NodeId self;
    private final Limits limits;
    private final Map<Long, Long> sentNanos = new HashMap<>(); // by round of this term; never iterated
    private final Map<ReadId, After> asked = new HashMap<>(); // never iterated
    // latest round, by server and store; never iterated
    private final Map<NodeId, Map<Long, Long>> confirmed = new HashMap<>();
    private final Set<Long> numbers; // ids of the reads forwarded by earlier incarnations
    private final Set<Long> numbersOfIncarnation = new HashSet<>();
    private final List<Membership> memberships = new ArrayList<>(); // those in effect since the last Ready, in order
    private long term;
    private long round;
    private long nowNanos;

    /** Creates the rules for one incarnation, given the read ids that earlier ones used. */
    ReadRules(NodeId self, Set<Long> numbers, Limits limits) {
        this.self = self;
        this.limits = limits;
        this.numbers = numbers;
    }

    /** Called when the incarnation ends. */
    void end() {
        numbers.addAll(numbersOfIncarnation);
    }

    /** Called before the core steps this input. */
    void onStep(RaftCore core, Input input) {
        begin(core.currentTerm());
        remember(core.membership());
        if (input instanceof Input.TimePassed time) {
            nowNanos = time.nowNanos();
        }
        if (core.role() != RaftRole.LEADER) {
            return;
        }
        if (input instanceof Input.ReadRequested read) {
            asked.put(new ReadId(self, read.read()), new After(term, round));
        } else if (input instanceof Input.Received received) {
            Message message = received.message();
            if (message instanceof HeartbeatReply reply && reply.term() == term) {
                confirm(reply);
            } else if (message instanceof ReadRequest read && read.term() == term) {
                asked.putIfAbsent(new ReadId(read.from(), read.id()), new After(term, round));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // an equal duplicate is harmless
    private void remember(Membership membership) {
        if (memberships.isEmpty() || memberships.get(memberships.size() - 1) != membership) {
            memberships.add(membership);
        }
    }

    private void confirm(HeartbeatReply reply) {
        if (reply.round() > round) {
            throw new Violation(
                    "R2",
                    self + " hears " + reply + " before it sends round " + reply.round() + ": " + round + " so far");
        }
        confirmed
                .computeIfAbsent(reply.from(), from -> new HashMap<>())
                .merge(reply.storeId(), reply.round(), Math::max);
    }

    private void begin(long inTerm) {
        if (term != inTerm) {
            term = inTerm;
            round = 0;
            confirmed.clear();
            asked.clear();
            sentNanos.clear();
        }
    }

    /** Checks a Ready. */
    void onReady(RaftCore core, Ready ready) {
        begin(core.currentTerm());
        remember(core.membership());
        for (Message message : ready.messages()) {
            if (message instanceof ReadReply reply && reply.term() == term) {
                require(new ReadId(reply.to(), reply.id()));
            } else if (message instanceof ReadRequest question && numbers.contains(question.id())) {
                throw new Violation("R2", question + " has the read id of an earlier incarnation");
            } else if (message instanceof ReadRequest question) {
                numbersOfIncarnation.add(question.id());
            }
        }
        for (Notice notice : ready.notices()) {
            if (notice instanceof Notice.ReadReady read) {
                require(new ReadId(self, read.read()));
            } else if (notice instanceof Notice.LeaseReady read && core.role() == RaftRole.LEADER) {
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

    private void requireLease(Notice.LeaseReady read) {
        long latest = 0;
        for (Membership membership : memberships) {
            latest = Math.max(latest, latestConfirmed(membership));
        }
        long sent = latest == OWN ? nowNanos : sentNanos.getOrDefault(latest, Long.MIN_VALUE);
        boolean isLease = limits.lease() > 0
                && sent != Long.MIN_VALUE
                && read.untilNanos() - sent <= limits.lease()
                && read.untilNanos() - nowNanos > 0;
        if (!isLease) {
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
            rounds[next++] = voter.equals(self) ? OWN : latestConfirmed(membership, voter);
        }
        Arrays.sort(rounds);
        return rounds[(rounds.length - 1) / 2];
    }

    /**
     * A reply from a store other than the recorded one does not count, because that voter lost its data. Once a
     * membership restores its vote, its earlier replies count too: they were true when they were sent.
     */
    private long latestConfirmed(Membership membership, NodeId voter) {
        long known = membership.storeOf(voter);
        long latest = 0;
        for (Map.Entry<Long, Long> answer :
                confirmed.getOrDefault(voter, Map.of()).entrySet()) {
            if (known == 0 || answer.getKey() == 0 || answer.getKey() == known) {
                latest = Math.max(latest, answer.getValue());
            }
        }
        return latest;
    }

    private void require(ReadId read) {
        After after = asked.get(read);
        if (after == null) {
            return;
        }
        for (Membership known : memberships) {
            if (latestConfirmed(known) > after.round) {
                return;
            }
        }
        throw new Violation(
                "R2",
                self + " answers " + read + ", asked after round " + after.round + " of term " + term
                        + ", but no quorum has confirmed a later one: " + confirmed.size() + " have any");
    }
}
