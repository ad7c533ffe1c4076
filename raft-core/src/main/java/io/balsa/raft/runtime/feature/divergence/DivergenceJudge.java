package io.balsa.raft.runtime.feature.divergence;

import io.balsa.raft.Divergence;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.runtime.state.HashSpan;
import io.balsa.raft.runtime.state.IndexRange;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The leader's side of divergence detection. It compares checkpoint hashes and locates the first differing entry. It
 * then notifies the diverged node until that node confirms its quarantine. This works even if the leader itself has
 * diverged. There is one instance per leadership, on the consensus thread.
 */
final class DivergenceJudge {

    private static final HashSpan NO_HASHES = HashSpan.of(1);

    /** The effects of the judge's decisions. */
    interface Actions {

        /** Requests the hashes leading to a checkpoint. The reply, if any, arrives at {@link #onSpan}. */
        void requestHashes(NodeId server, long checkpoint);

        /** Orders an incarnation into quarantine. The reply, if any, arrives at {@link #onQuarantined}. */
        void orderQuarantine(long incarnation, Divergence divergence);

        /** Reports a divergence, once per server. */
        void found(Divergence divergence);

        /** Reports that no majority agrees on a hash. Not called again until a majority has agreed in between. */
        void undecidable(Verdict.Undecidable verdict);
    }

    /** A diverged server whose first differing entry is not known yet. */
    private record Suspect(long incarnation, Verdict.Diverged verdict, long sinceNanos) {}

    /** A server that was ordered into quarantine. */
    private record Finding(long incarnation, Divergence divergence, boolean confirmed) {}

    private final DivergenceCheck check;
    private final Actions actions;
    private final long timeoutNanos;
    private final NavigableMap<NodeId, Long> incarnations = new TreeMap<>();
    private final NavigableMap<NodeId, Suspect> suspects = new TreeMap<>();
    private final NavigableMap<NodeId, Finding> findings = new TreeMap<>();
    private Membership membership;
    private Optional<Verdict.Undecidable> undecided = Optional.empty();
    private long undecidedSinceNanos;
    private boolean saidUndecidable;
    private long repeatAtNanos;
    private List<Divergence> divergences = List.of();

    /** @param timeoutNanos how long to wait for a reply before retrying or proceeding without it */
    DivergenceJudge(Membership membership, int interval, long timeoutNanos, Actions actions) {
        this.membership = membership;
        this.check = new DivergenceCheck(membership, interval);
        this.timeoutNanos = timeoutNanos;
        this.actions = actions;
    }

    List<Divergence> divergences() {
        return divergences;
    }

    /** Whether no verdict waits for a timeout or a confirmation. */
    boolean isSettled() {
        return suspects.isEmpty()
                && (undecided.isEmpty() || saidUndecidable)
                && (findings.isEmpty() || findings.values().stream().allMatch(Finding::confirmed));
    }

    private void publishFindings() {
        divergences = findings.values().stream().map(Finding::divergence).toList();
    }

    /** Whether this server is not known to differ. */
    boolean trusts(NodeId server) {
        return !suspects.containsKey(server) && !findings.containsKey(server);
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object, so identity is a cheap test
    void membership(Membership inEffect) {
        if (membership != inEffect) {
            membership = inEffect;
            check.membership(inEffect);
            incarnations.keySet().removeIf(server -> !inEffect.contains(server));
            suspects.keySet().removeIf(server -> !inEffect.contains(server));
            findings.keySet().removeIf(server -> !inEffect.contains(server));
            publishFindings();
        }
    }

    void onReport(NodeId server, long incarnation, long checkpoint, long hash, long nowNanos) {
        if (!membership.contains(server)) {
            return;
        }
        trackIncarnation(server, incarnation);
        if (!findings.containsKey(server)) {
            check.onReport(server, checkpoint, OptionalLong.of(hash)).ifPresent(verdict -> judge(verdict, nowNanos));
        }
    }

    /** A new incarnation invalidates all findings about the previous one. */
    private void trackIncarnation(NodeId server, long incarnation) {
        Long before = incarnations.put(server, incarnation);
        if (before != null && before != incarnation) {
            check.reset(server);
            suspects.remove(server);
            findings.remove(server);
            publishFindings();
        }
    }

    private void judge(Verdict verdict, long nowNanos) {
        if (verdict instanceof Verdict.Undecidable undecidable) {
            if (undecided.isEmpty()) {
                undecidedSinceNanos = nowNanos;
            }
            // Keep the first undecidable checkpoint, which is the most informative. Update its verdict as more reports
            // for that checkpoint arrive.
            undecided = undecided
                    .filter(first -> first.checkpoint() != verdict.checkpoint())
                    .or(() -> Optional.of(undecidable));
            return;
        }
        undecided = Optional.empty();
        saidUndecidable = false;
        if (verdict instanceof Verdict.Diverged diverged) {
            for (NodeId server : diverged.minority()) {
                suspects.put(server, new Suspect(incarnations.getOrDefault(server, 0L), diverged, nowNanos));
            }
            SortedSet<NodeId> witnesses = new TreeSet<>(diverged.minority());
            witnesses.addAll(diverged.majority());
            witnesses.forEach(server -> actions.requestHashes(server, diverged.checkpoint()));
        }
    }

    /** Records the hashes that a server was asked for. */
    void onSpan(NodeId server, long incarnation, HashSpan span) {
        Long known = incarnations.get(server);
        if (known != null && known == incarnation) {
            check.onSpan(server, span).forEach(this::establish);
        }
    }

    private void establish(FirstDifference found) {
        establish(found.server(), found.indexes());
    }

    private void establish(NodeId server, IndexRange indexes) {
        Suspect differing = suspects.remove(server);
        if (differing != null) {
            Divergence divergence =
                    new Divergence(server, indexes.from(), indexes.to(), differing.verdict.checkpoint());
            findings.put(server, new Finding(differing.incarnation, divergence, false));
            publishFindings();
            actions.found(divergence);
            actions.orderQuarantine(differing.incarnation, divergence);
        }
    }

    /** A server confirms that it is in quarantine. */
    void onQuarantined(long incarnation, Divergence divergence) {
        NodeId server = divergence.server();
        if (membership.contains(server)) {
            trackIncarnation(server, incarnation);
            suspects.remove(server);
            findings.put(server, new Finding(incarnation, divergence, true));
            publishFindings();
        }
    }

    /** Expires hash requests and repeats unconfirmed quarantine orders. */
    void poll(long nowNanos) {
        if (!suspects.isEmpty()) {
            new TreeMap<>(suspects).forEach((server, differing) -> {
                if (nowNanos - differing.sinceNanos >= timeoutNanos) {
                    establishWithoutHashes(server, differing);
                }
            });
        }
        // Wait before reporting an undecidable checkpoint, because a report that is yet to come may decide it.
        if (undecided.isPresent() && !saidUndecidable && nowNanos - undecidedSinceNanos >= timeoutNanos) {
            saidUndecidable = true;
            actions.undecidable(undecided.get());
        }
        if (nowNanos - repeatAtNanos >= 0) {
            repeatAtNanos = nowNanos + timeoutNanos;
            findings.values().stream()
                    .filter(finding -> !finding.confirmed)
                    .forEach(finding -> actions.orderQuarantine(finding.incarnation, finding.divergence));
        }
    }

    /**
     * Establishes a divergence whose hashes did not arrive in time. The first difference lies between the last
     * checkpoint at which the server agreed and the checkpoint at which it differed.
     */
    private void establishWithoutHashes(NodeId server, Suspect differing) {
        check.onSpan(server, NO_HASHES).forEach(this::establish);
        check.onSpan(differing.verdict.majority().first(), NO_HASHES).forEach(this::establish);
        // Does nothing if the calls above have established the divergence.
        establish(server, new IndexRange(1, differing.verdict.checkpoint()));
    }
}
