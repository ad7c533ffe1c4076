package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records each voter's store id in the membership, to detect a voter whose disk was wiped. Such a voter is demoted, and
 * promoted again once it has caught up (ADR 25). The leader makes these changes only while no other membership change
 * is in progress.
 *
 * <p>A voter whose store the log does not name is an <em>empty seat</em>. Any store counts for it, so a leader fills the
 * seat as soon as the voter replies. After a forced membership, the votes show every store, and one entry fills all seats.
 */
final class StoreTracker {

    private final RaftCore core;
    private final RaftLog log;
    private final Leader leader;
    private final Map<NodeId, Long> voterStores;
    private final long electedNanos;
    private boolean mayHaveEmptySeats; // once false, stays false: no membership change adds an empty seat

    StoreTracker(RaftCore core, Leader leader, Map<NodeId, Long> voterStores) {
        this.voterStores = voterStores;
        this.core = core;
        this.log = core.log();
        this.leader = leader;
        this.electedNanos = core.nowNanos();
        mayHaveEmptySeats = core.isMarked() || !voterStores.isEmpty();
    }

    /** The first membership entry repeats the stores that the first entry names, for the members that still vote. */
    Membership withInitialStores(Membership membership) {
        if (log.membershipIndex() > 0) {
            return membership;
        }
        Membership named = membership;
        for (Member member : membership.members().values()) {
            if (member.storeId() == 0 && membership.isVoter(member.id())) {
                named = ChangedMembership.with(named, member.withStore(log.storeOf(member.id())));
            }
        }
        return named;
    }

    /** Whether the voter of an empty seat has replied. A leader with an unmarked store waits for its next heartbeat. */
    boolean canFillSeat() {
        if (!mayHaveEmptySeats) {
            return false;
        }
        mayHaveEmptySeats = false;
        boolean canFill = false;
        for (NodeId id : log.membership().voters()) {
            if (log.storeOf(id) == 0) {
                mayHaveEmptySeats = true;
                canFill |= storeOf(id) != 0;
            }
        }
        return canFill;
    }

    /** The membership with the voters' store ids filled in, as far as they are known. */
    Membership withKnownStores(Membership membership) {
        Membership known = withInitialStores(membership);
        for (Member member : known.members().values()) {
            long store = membership.voters().contains(member.id()) ? storeOf(member.id()) : 0;
            if (member.storeId() == 0 && store != 0) {
                known = ChangedMembership.with(known, member.withStore(store));
            }
        }
        return known;
    }

    /** Whether all voters' store ids are recorded, or the leader has stopped waiting for them. */
    boolean isIdle() {
        return hasWaitedForStoreIds()
                || log.membership().voters().stream()
                        .allMatch(id -> log.membership().storeOf(id) != 0);
    }

    /** Whether this member was demoted after losing its store, and a later heartbeat has yet to promote it. */
    boolean awaitsPromotion(NodeId id) {
        return log.membership().isLearner(id) && log.membership().storeOf(id) != 0;
    }

    private boolean hasWaitedForStoreIds() {
        return core.nowNanos() - electedNanos >= 2 * core.settings().electionTimeoutNanos();
    }

    private long storeOf(NodeId id) {
        if (id.equals(core.self())) {
            return core.storeId();
        }
        Progress follower = leader.follower(id);
        long replied = follower == null ? 0 : follower.storeId();
        return replied == 0 && log.storeOf(id) == 0 ? voterStores.getOrDefault(id, 0L) : replied;
    }

    /** The next membership to append, if any: a demotion, a promotion or newly learned store ids, in that order. */
    Optional<Membership> nextMembership() {
        if (core.disk().isSlow(core.nowNanos())) {
            return Optional.empty(); // only a sole voter leads with a stalled disk, and a promotion would depose it
        }
        Membership membership = log.membership();
        Optional<Membership> next = withLostStoreDemoted(membership);
        next = next.isPresent() ? next : withSurplusWitnessDemoted(membership);
        next = next.isPresent() ? next : withPromoted(membership);
        return next.isPresent() ? next : withNewStores(membership);
    }

    /** Demotes a member that has lost its store, and records its new store id. */
    private Optional<Membership> withLostStoreDemoted(Membership membership) {
        for (Member member : membership.members().values()) {
            Progress follower = leader.follower(member.id());
            if (follower == null || !follower.hasLostStore()) {
                continue;
            }
            Membership updated = ChangedMembership.with(membership, member.withStore(follower.storeId()));
            if (!membership.voters().contains(member.id())) {
                return Optional.of(updated);
            }
            if (membership.voters().size() > 1) {
                return Optional.of(withRole(updated, member.id(), /* voter= */ false));
            }
        }
        return Optional.empty();
    }

    /** The recorded store tells every node why the member has no vote. */
    private Optional<Membership> withSurplusWitnessDemoted(Membership membership) {
        return leader.witnessRules()
                .surplusWitness()
                .map(id -> withRole(withKnownStores(membership), id, /* voter= */ false));
    }

    /** A learner with a recorded store id was demoted after losing its disk. Promotes it once it has caught up. */
    private Optional<Membership> withPromoted(Membership membership) {
        for (NodeId id : membership.learners()) {
            if (membership.storeOf(id) != 0 && leader.hasCaughtUp(id)) {
                Membership promoted = withRole(membership, id, /* voter= */ true);
                if (leader.witnessRules().allowsPromotion(promoted)) {
                    return Optional.of(withKnownStores(promoted));
                }
            }
        }
        return Optional.empty();
    }

    private static Membership withRole(Membership membership, NodeId id, boolean voter) {
        SortedSet<NodeId> voters = new TreeSet<>();
        voters.addAll(membership.voters());
        SortedSet<NodeId> learners = new TreeSet<>();
        learners.addAll(membership.learners());
        (voter ? learners : voters).remove(id);
        (voter ? voters : learners).add(id);
        return new Membership(membership.members(), voters, Collections.emptySortedSet(), learners);
    }

    /** Waits briefly for all voters' store ids, so that a new cluster records them in one membership change. */
    private Optional<Membership> withNewStores(Membership membership) {
        int voters = membership.voters().size();
        int recorded = 0;
        int newlyKnown = 0;
        for (NodeId id : membership.voters()) {
            if (membership.storeOf(id) != 0) {
                recorded++;
            } else if (storeOf(id) != 0 || log.storeOf(id) != 0) {
                newlyKnown++;
            }
        }
        int known = recorded + newlyKnown;
        boolean waited = hasWaitedForStoreIds();
        boolean due = newlyKnown > 0 && (known == voters || (waited && known > voters / 2) || canFillSeat());
        return due ? Optional.of(withKnownStores(membership)) : Optional.empty();
    }
}
