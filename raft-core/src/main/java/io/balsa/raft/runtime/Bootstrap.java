package io.balsa.raft.runtime;

import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.core.Bootstrapping;
import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.agent.StoreMark;
import io.balsa.raft.runtime.feature.history.FirstEntries;
import io.balsa.raft.runtime.health.AddressReport;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * What a node starts from: the recovered state, reconciled with the configured initial membership (ADR 14), and what
 * the store records about its own start (ADR 25).
 *
 * @param state the stored state, whose initial membership holds no {@link StoreMark}
 * @param marked see {@link io.balsa.raft.core.Bootstrapping#marked}
 * @param evidence the id of a history that the store has heard of while it was empty; 0 if there is none
 */
record Bootstrap(StoredState state, boolean marked, long evidence) {

    /**
     * The initial membership for a new store, with this node's {@link StoreMark}. A node that does not support history
     * ids cannot name stores in its log, so it does not mark its store.
     */
    static Membership forNewStore(NodeParts parts, NodeIdentity identity, SupportedLevels levels) {
        boolean needsMark = marksStores(levels) && parts.initialMembership().contains(parts.self());
        return StoreMark.with(parts.initialMembership(), parts.self(), needsMark ? identity.storeId() : 0);
    }

    private static boolean marksStores(SupportedLevels levels) {
        return LibraryFeature.HISTORY_IDS.isActiveAt(levels.maxLibrary());
    }

    /**
     * Reconciles the stored state with the configuration. The configured addresses apply until the log has a
     * membership. The voters and learners are fixed once the store has an entry, or may have taken part in a first
     * election. A joining node may be given different seed members at each start.
     *
     * @throws StorageException if the store was created for other members, and cannot take the configured ones
     * @throws IllegalArgumentException if a configured address applies and is unusable
     */
    static Bootstrap of(StoredState stored, NodeParts parts, SupportedLevels levels) {
        boolean isEmpty =
                stored.promised().equals(LogPosition.ZERO) && stored.last().index() == 0;
        boolean marked = marksStores(levels) && (isEmpty || StoreMark.isMarked(stored));
        // A store that lost all its entries to corruption may since have followed a later history than its evidence
        // names.
        long evidence = isEmpty || stored.last().index() > 0 ? StoreMark.evidence(stored) : 0;
        if (!stored.memberships().isEmpty() || stored.snapshot().isPresent()) {
            Membership initial = StoreMark.with(stored.initialMembership(), parts.self(), 0);
            return new Bootstrap(withInitial(stored, initial), marked, evidence);
        }
        Membership founding = stored.initialMembership();
        boolean joins =
                !founding.contains(parts.self()) && !parts.initialMembership().contains(parts.self());
        boolean differs = !joins && !hasSameRoles(founding, parts.initialMembership());
        boolean mayHaveBootstrapped =
                stored.hardState().currentTerm() > 0 && evidence == 0 && founding.contains(parts.self());
        if (differs && (!isEmpty || mayHaveBootstrapped)) {
            throw otherMembers(founding, parts, "start it with the initial membership");
        }
        List<String> unusable = AddressReport.unusableConfigured(parts, parts::withOverride);
        if (!unusable.isEmpty()) {
            throw new IllegalArgumentException("the node cannot start:\n  " + String.join("\n  ", unusable));
        }
        if (differs || (marked && !StoreMark.isMarked(stored))) {
            long mark = evidence != 0 ? evidence : marked ? stored.identity().storeId() : 0;
            if (!store(parts, mark, differs) && differs) {
                throw otherMembers(
                        founding, parts, "the store has no entries, so empty its directory to use the new list");
            }
        }
        if (parts.initialMembership().contains(parts.self())) {
            warnOfEvenNumber(parts, parts.initialMembership().voters().size());
        }
        return new Bootstrap(withInitial(stored, parts.initialMembership()), marked, evidence);
    }

    /**
     * Stores the configured initial membership with this mark, and returns whether the storage replaced it. A full disk
     * fails the start only if the write is required, because the list of members was corrected. If only the mark is
     * missing, a later start writes the mark.
     */
    private static boolean store(NodeParts parts, long mark, boolean required) {
        try {
            return parts.storage()
                    .replaceInitialMembership(StoreMark.with(parts.initialMembership(), parts.self(), mark));
        } catch (StorageFullException full) {
            if (required) {
                throw full;
            }
            return false;
        }
    }

    private static StorageException otherMembers(Membership stored, NodeParts parts, String remedy) {
        return new StorageException("the cluster was bootstrapped with the members " + named(stored)
                + " according to this node's storage, but the node was built with " + named(parts.initialMembership())
                + "; "
                + remedy);
    }

    private static StoredState withInitial(StoredState stored, Membership initial) {
        return new StoredState(
                stored.identity(),
                initial,
                stored.hardState(),
                stored.base(),
                stored.last(),
                stored.termStarts(),
                stored.memberships(),
                stored.snapshot(),
                stored.promised());
    }

    /** The initial membership to store, with this history id as the evidence. An id of 0 means no evidence. */
    static Membership withEvidence(Membership initial, NodeIdentity self, long historyId) {
        return StoreMark.with(initial, self.node(), historyId == 0 ? self.storeId() : historyId);
    }

    /**
     * The core's rules for a bootstrap. Evidence of an existing cluster normally stops a bootstrap because the votes
     * are dropped. A sole voter needs no votes, so the core itself must keep that voter from campaigning.
     */
    Bootstrapping rules(FirstEntries firstEntries, boolean explicit) {
        boolean isSoleVoter = state.initialMembership().voters().size() == 1;
        return new Bootstrapping(marked, !explicit && !(isSoleVoter && evidence != 0), firstEntries.naming(Map.of()));
    }

    /** Warns only at bootstrap, because a cluster that grows from three voters to five has to pass through four. */
    private static void warnOfEvenNumber(NodeParts parts, int voters) {
        if (voters % 2 == 0) {
            parts.log()
                    .warn(
                            "bootstrapping with {} voters tolerates {} failure(s), the same as {}; use an odd number",
                            voters,
                            (voters - 1) / 2,
                            voters - 1);
        }
    }

    private static boolean hasSameRoles(Membership one, Membership other) {
        return one.voters().equals(other.voters()) && one.learners().equals(other.learners());
    }

    private static String named(Membership membership) {
        String voters = numbers(membership.voters());
        return membership.learners().isEmpty()
                ? voters
                : voters + " and the learners " + numbers(membership.learners());
    }

    private static String numbers(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::value).toList().toString();
    }
}
