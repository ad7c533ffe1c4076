package io.balsa.raft.internal.node;

import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.Bootstrapping;
import io.balsa.raft.internal.core.identity.FirstElection;
import io.balsa.raft.internal.core.identity.StoreOrigin;
import io.balsa.raft.internal.feature.history.FirstEntries;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.health.AddressReport;
import io.balsa.raft.internal.runtime.health.NewAddresses;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.internal.shared.version.PeerLevel;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * What a node starts from: the recovered state, reconciled with the configured initial membership (ADR 14), and what
 * the store records about its own start (ADR 25).
 *
 * @param state the stored state, whose initial membership holds no {@link StoreMark}
 */
record Bootstrap(StoredState state, StoreOrigin origin) {

    /**
     * The initial membership for a new store, with this node's {@link StoreMark}. A node that does not support history
     * ids cannot name stores in its log, so it does not mark its store.
     */
    static Membership forNewStore(NodeParts parts, NodeIdentity identity, SupportedLevels levels) {
        boolean needsMark = marksStores(levels) && parts.initialMembership().contains(parts.self());
        return needsMark
                ? StoreMark.write(parts.initialMembership(), identity, StoreOrigin.CREATED_EMPTY)
                : StoreMark.strip(parts.initialMembership(), parts.self());
    }

    private static boolean marksStores(SupportedLevels levels) {
        return LibraryFeature.HISTORY_IDS.isActiveAt(levels.maxLibrary());
    }

    /**
     * Checks the addresses that an empty node would bring into a membership. A node with data keeps its list, and the seeds of a
     * joining node are members already.
     *
     * @throws IllegalArgumentException if they break the rules of {@link NewAddresses}
     */
    static void checkNewAddresses(StoredState stored, NodeParts parts) {
        if (isEmpty(stored)) {
            Collection<Member> added = parts.initialMembership().contains(parts.self())
                    ? parts.initialMembership().members().values()
                    : parts.options().selfManaged().stream()
                            .map(own -> new Member(parts.self(), own.ownAddress()))
                            .toList();
            List<String> problems =
                    new ArrayList<>(NewAddresses.of(parts.transport()).problems(added));
            if (!problems.isEmpty()) {
                problems.add(
                        parts.options().selfManaged().isPresent()
                                ? "correct the addresses, also if this node is a member of a running cluster"
                                : "correct the list of members; or, if this node is a member of a running cluster and"
                                        + " has lost its data, list only the other members and use --join or join()");
            }
            refuseIfAny(problems);
        }
    }

    /** Whether the node has no data, and joins no cluster. */
    boolean beginsCluster(NodeParts parts) {
        return isEmpty(state) && parts.initialMembership().contains(parts.self());
    }

    private static boolean isEmpty(StoredState stored) {
        return stored.promised().equals(LogPosition.ZERO) && stored.last().index() == 0;
    }

    private static void refuseIfAny(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("the node cannot start:\n  " + String.join("\n  ", problems));
        }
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
        StoreOrigin recorded = StoreMark.read(stored);
        StoreOrigin origin = recorded.atStart(stored, marksStores(levels));
        if (!stored.memberships().isEmpty() || stored.snapshot().isPresent()) {
            Membership initial = StoreMark.strip(stored.initialMembership(), parts.self());
            return new Bootstrap(withInitial(stored, initial), origin);
        }
        Membership founding = stored.initialMembership();
        boolean joins =
                !founding.contains(parts.self()) && !parts.initialMembership().contains(parts.self());
        boolean differs = !joins && !hasSameRoles(founding, parts.initialMembership());
        boolean mayHaveBootstrapped =
                stored.hardState().currentTerm() > 0 && origin.heardOf() == 0 && founding.contains(parts.self());
        if (differs && (!isEmpty(stored) || mayHaveBootstrapped)) {
            throw otherMembers(founding, parts, "start it with the initial membership");
        }
        refuseIfAny(AddressReport.unusableConfigured(parts, parts::withOverride));
        if (differs || (origin.marked() && !recorded.marked())) {
            if (!store(parts, StoreMark.write(parts.initialMembership(), stored.identity(), origin), differs)
                    && differs) {
                throw otherMembers(
                        founding, parts, "the store has no entries, so empty its directory to use the new list");
            }
        }
        if (parts.initialMembership().contains(parts.self())) {
            warnOfEvenNumber(parts, parts.initialMembership().voters().size());
        }
        return new Bootstrap(withInitial(stored, parts.initialMembership()), origin);
    }

    /**
     * Stores the configured initial membership with its mark, and returns whether the storage replaced it. A full disk
     * fails the start only if the write is required, because the list of members was corrected. If only the mark is
     * missing, a later start writes the mark.
     */
    private static boolean store(NodeParts parts, Membership initial, boolean required) {
        try {
            return parts.storage().replaceInitialMembership(initial);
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

    /** The core's rules for a bootstrap. */
    Bootstrapping rules(FirstEntries firstEntries, boolean explicit) {
        boolean automatic = FirstElection.isAutomatic(explicit, origin, state.initialMembership());
        // Only a cluster's sole member starts its log with this entry. Later no-ops repeat it, and every peer must
        // decode those.
        int library = state.initialMembership().members().size() == 1 ? Integer.MAX_VALUE : PeerLevel.REQUIRED;
        return new Bootstrapping(origin.marked(), automatic, firstEntries.naming(Map.of(), library));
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
