package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.SplitHash;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the hashes that servers report at checkpoints. A leader has one instance per term, which receives all
 * reports, including the leader's own.
 *
 * <p>The correct hash is the one that a quorum of voters reports. A majority of the reports so far is not enough: a
 * diverged server is quarantined, and later reports could reverse the result. Learners are checked, but do not count
 * toward the quorum.
 *
 * <p>Only the last {@value #MAX_CHECKPOINTS} checkpoints are kept, so a lagging server is compared once it has caught
 * up. That misses nothing, because a difference persists in all later hashes. A quiet group also reports at its last index,
 * and only the newest such checkpoint is kept.
 *
 * <p>Verdicts rest only on the half of each hash that covers results. A {@link WriteCheck} reads the other half. Not thread-safe.
 */
public final class DivergenceCheck {

    /** The number of checkpoints whose reports are kept. */
    public static final int MAX_CHECKPOINTS = 8;

    /** The reports of a checkpoint. */
    private static final class Reports {
        private final Map<NodeId, Long> hashes = new SmallMap<>();
        private boolean isDecided;
    }

    /** A server that was found to have diverged. */
    private static final class DivergedServer {
        private long firstMismatch;
        private @Nullable HashSpan span;
        private boolean isLocated; // whether the search for the server's first differing entry has run

        DivergedServer(long firstMismatch) {
            this.firstMismatch = firstMismatch;
        }
    }

    private final int interval;
    private Membership membership;
    private final NavigableMap<Long, Reports> recentReports = new TreeMap<>();
    private final Map<NodeId, DivergedServer> divergedServers = new SmallMap<>();
    private final Map<NodeId, Long> equalUpTo = new SmallMap<>();
    // For a server whose state was replaced, the last checkpoint whose report may still describe the old state.
    private final Map<NodeId, Long> replacedAt = new SmallMap<>();
    private @Nullable NodeId referenceServer;
    private @Nullable HashSpan reference;
    private long discardedUpTo;
    private long quietIndex; // the newest checkpoint that is not a multiple of the interval

    /** Creates a check without reports. */
    public DivergenceCheck(Membership membership, int interval) {
        this.membership = Objects.requireNonNull(membership, "membership");
        this.interval = interval;
    }

    /** Sets the membership whose quorum decides later reports, and forgets removed members. */
    public void membership(Membership next) {
        membership = Objects.requireNonNull(next, "next");
        SortedSet<NodeId> removed = new TreeSet<>(equalUpTo.keySet());
        removed.addAll(divergedServers.keySet());
        recentReports.values().forEach(reports -> removed.addAll(reports.hashes.keySet()));
        removed.addAll(replacedAt.keySet());
        removed.removeIf(next::contains);
        removed.forEach(this::resetIgnoringDelayedReports);
        removed.forEach(replacedAt::remove);
    }

    /**
     * Records a server's hash at a checkpoint. A report is ignored if it is a duplicate, comes from a non-member, or
     * names a discarded checkpoint.
     *
     * @param hash empty if the server does not know its hash; the report is then ignored
     * @return the verdict, if the report leads to a new one
     */
    public Optional<Verdict> onReport(NodeId server, long checkpoint, OptionalLong hash) {
        if (!membership.contains(server) || checkpoint < 1) {
            return Optional.empty();
        }
        if (hash.isEmpty()) {
            return Optional.empty();
        }
        if (checkpoint <= Math.max(discardedUpTo, replacedAt.getOrDefault(server, 0L))) {
            return Optional.empty();
        }
        if (checkpoint % interval != 0 && checkpoint != quietIndex) {
            if (checkpoint < quietIndex) {
                return Optional.empty();
            }
            recentReports.remove(quietIndex);
            quietIndex = checkpoint;
        }
        Reports reports = recentReports.computeIfAbsent(checkpoint, _ -> new Reports());
        Long before = reports.hashes.put(server, hash.getAsLong());
        if (before != null && before == hash.getAsLong()) {
            return Optional.empty();
        }
        if (recentReports.size() > MAX_CHECKPOINTS) {
            discardedUpTo = recentReports.pollFirstEntry().getKey();
        }
        return checkpoint <= discardedUpTo ? Optional.empty() : decide(checkpoint, reports);
    }

    private Optional<Verdict> decide(long checkpoint, Reports reports) {
        if (reports.hashes.size() <= membership.voters().size() / 2) {
            return Optional.empty();
        }
        Map<NodeId, Long> results = resultsOf(reports.hashes);
        Long quorumHash = hashOfQuorum(results);
        if (quorumHash == null) {
            reports.isDecided = false;
            NavigableMap<NodeId, Long> trusted = new TreeMap<>(results);
            trusted.keySet().removeAll(divergedServers.keySet());
            return isQuorum(trusted.keySet())
                    ? Optional.of(new Verdict.Undecidable(checkpoint, trusted))
                    : Optional.empty();
        }
        SortedSet<NodeId> majority = new TreeSet<>();
        SortedSet<NodeId> newlyDiverged = new TreeSet<>();
        results.forEach((server, hash) -> {
            if (hash.equals(quorumHash)) {
                majority.add(server);
                recordMatch(server, checkpoint);
            } else if (recordMismatch(server, checkpoint)) {
                newlyDiverged.add(server);
            }
        });
        boolean newlyDecided = !reports.isDecided;
        reports.isDecided = true;
        if (!newlyDiverged.isEmpty()) {
            return Optional.of(new Verdict.Diverged(checkpoint, newlyDiverged, majority));
        }
        return newlyDecided ? Optional.of(new Verdict.Agreed(checkpoint)) : Optional.empty();
    }

    private static Map<NodeId, Long> resultsOf(Map<NodeId, Long> hashes) {
        Map<NodeId, Long> results = new TreeMap<>(hashes);
        results.replaceAll((_, hash) -> SplitHash.results(hash));
        return results;
    }

    private void recordMatch(NodeId server, long checkpoint) {
        equalUpTo.merge(server, checkpoint, Math::max);
        DivergedServer diverged = divergedServers.get(server);
        if (diverged != null && diverged.firstMismatch < checkpoint) {
            divergedServers.remove(server); // the server's state was replaced, or its hash could not match again
        }
    }

    /** Records a mismatch, and returns whether the server has newly diverged. */
    private boolean recordMismatch(NodeId server, long checkpoint) {
        if (equalUpTo(server) >= checkpoint) {
            return false; // a late report from before the server's state was replaced
        }
        DivergedServer diverged = divergedServers.get(server);
        if (diverged == null) {
            divergedServers.put(server, new DivergedServer(checkpoint));
            return true;
        }
        diverged.firstMismatch = Math.min(diverged.firstMismatch, checkpoint);
        return false;
    }

    private @Nullable Long hashOfQuorum(Map<NodeId, Long> hashes) {
        Long first = hashes.values().iterator().next();
        if (Collections.frequency(hashes.values(), first) == hashes.size()) {
            return isQuorum(hashes.keySet()) ? first : null;
        }
        for (long hash : new TreeSet<>(hashes.values())) {
            SortedSet<NodeId> same = new TreeSet<>(hashes.keySet());
            same.removeIf(server -> !Long.valueOf(hash).equals(hashes.get(server)));
            if (isQuorum(same)) {
                return hash;
            }
        }
        return null;
    }

    /** Whether every member except a witness has reported the same results at the newest checkpoint, and that is at least this index. */
    boolean isUnanimousFrom(long index) {
        return Set.copyOf(resultsOf(ofAllReplicasFrom(index)).values()).size() == 1;
    }

    /** The whole hashes at the newest checkpoint; none if it is before this index, or lacks a member other than a witness. */
    Map<NodeId, Long> ofAllReplicasFrom(long index) {
        if (recentReports.isEmpty() || recentReports.lastKey() < index) {
            return Map.of();
        }
        Map<NodeId, Long> hashes = recentReports.lastEntry().getValue().hashes;
        long replicas = membership.members().values().stream()
                .filter(member -> !member.witness())
                .count();
        return hashes.size() == replicas ? hashes : Map.of();
    }

    /** The whole hashes that are kept for this checkpoint. */
    Map<NodeId, Long> hashesAt(long checkpoint) {
        Reports reports = recentReports.get(checkpoint);
        return reports == null ? Map.of() : reports.hashes;
    }

    /** The last kept checkpoint at which all these servers have the same whole hash; 0 if there is none. */
    long lastEqual(Set<NodeId> servers) {
        for (long checkpoint : recentReports.descendingKeySet()) {
            Map<NodeId, Long> hashes = hashesAt(checkpoint);
            if (hashes.keySet().containsAll(servers)
                    && servers.stream().map(hashes::get).distinct().count() == 1) {
                return checkpoint;
            }
        }
        return 0;
    }

    boolean isQuorum(Set<NodeId> servers) {
        return isMajority(membership.voters(), servers)
                && (!membership.isJoint() || isMajority(membership.outgoingVoters(), servers));
    }

    private static boolean isMajority(SortedSet<NodeId> voters, Set<NodeId> servers) {
        int count = 0;
        for (NodeId voter : voters) {
            count += servers.contains(voter) ? 1 : 0;
        }
        return count > voters.size() / 2;
    }

    /**
     * Records a server's recent hashes. If the server has not diverged, its hashes serve as the reference for
     * comparisons.
     *
     * @return the newly located first differences. Locating one needs the diverged server's span, and the span of a
     *     server that agreed with the quorum at the checkpoint of the divergence
     */
    public List<FirstDifference> onSpan(NodeId server, HashSpan span) {
        DivergedServer diverged = divergedServers.get(server);
        if (diverged != null) {
            diverged.span = span;
        } else if (!divergedServers.isEmpty()) {
            referenceServer = server;
            reference = span;
        }
        List<FirstDifference> found = new ArrayList<>();
        divergedServers.forEach((other, state) -> locate(other, state).ifPresent(found::add));
        if (divergedServers.values().stream().allMatch(state -> state.isLocated)) {
            referenceServer = null;
            reference = null;
        }
        return found;
    }

    private Optional<FirstDifference> locate(NodeId server, DivergedServer diverged) {
        HashSpan divergedSpan = diverged.span;
        HashSpan referenceSpan = reference;
        if (divergedSpan == null || referenceSpan == null || referenceServer == null || diverged.isLocated) {
            return Optional.empty();
        }
        if (equalUpTo(referenceServer) < diverged.firstMismatch) {
            return Optional.empty(); // the reference is not verified up to that checkpoint
        }
        diverged.isLocated = true;
        diverged.span = null;
        return referenceSpan
                .firstDifference(divergedSpan, equalUpTo(server), diverged.firstMismatch)
                .map(indexes -> new FirstDifference(server, indexes));
    }

    long equalUpTo(NodeId server) {
        return equalUpTo.getOrDefault(server, 0L);
    }

    /**
     * Discards a server's reports because its state was replaced. Its reports for the checkpoints known so far may be
     * delayed ones and are ignored, so comparison resumes at the next checkpoint.
     */
    public void resetIgnoringDelayedReports(NodeId server) {
        reset(server);
        replacedAt.put(server, recentReports.isEmpty() ? discardedUpTo : recentReports.lastKey());
    }

    /**
     * Discards a server's reports because its state was replaced. Unlike with {@link #resetIgnoringDelayedReports}, new
     * reports count immediately, so the caller must filter out the reports about the old state.
     */
    public void reset(NodeId server) {
        replacedAt.remove(server);
        divergedServers.remove(server);
        equalUpTo.remove(server);
        recentReports.values().forEach(reports -> reports.hashes.remove(server));
        if (server.equals(referenceServer)) {
            referenceServer = null;
            reference = null;
        }
    }

    /** The servers that diverged, and have neither agreed again nor been forgotten since. */
    public SortedSet<NodeId> diverged() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(divergedServers.keySet()));
    }
}
