package io.balsa.raft.runtime;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.health.AddressReport;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.Collection;
import java.util.List;

/** Checks the configured initial membership against the stored one, until the log has its own (ADR 0014). */
final class Bootstrap {

    private Bootstrap() {}

    /**
     * Until the log has a membership, the configured addresses apply, but the voters and learners are fixed when the
     * store is created. A joining node may be given different seed members at each start.
     *
     * @throws StorageException if the store was created for other members
     * @throws IllegalArgumentException if a configured address applies and is unusable
     */
    static StoredState withConfiguredAddresses(StoredState stored, NodeParts parts) {
        if (!stored.memberships().isEmpty() || stored.snapshot().isPresent()) {
            return stored;
        }
        Membership founding = stored.initialMembership();
        boolean joins = !founding.contains(parts.self()) && !parts.founding().contains(parts.self());
        if (!joins && !hasSameRoles(founding, parts.founding())) {
            throw new StorageException("the cluster was bootstrapped with the members " + named(founding)
                    + " according to this node's storage, but the node was built with " + named(parts.founding())
                    + "; start it with the initial membership");
        }
        List<String> unusable = AddressReport.unusableConfigured(parts, parts::withOverride);
        if (!unusable.isEmpty()) {
            throw new IllegalArgumentException("the node cannot start:\n  " + String.join("\n  ", unusable));
        }
        if (!joins) {
            warnOfEvenNumber(parts, founding.voters().size());
        }
        return new StoredState(
                stored.identity(),
                parts.founding(),
                stored.hardState(),
                stored.base(),
                stored.last(),
                stored.termStarts(),
                stored.memberships(),
                stored.snapshot(),
                stored.promised());
    }

    /** Only at bootstrap: a cluster that grows from three voters to five has to pass through four. */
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
