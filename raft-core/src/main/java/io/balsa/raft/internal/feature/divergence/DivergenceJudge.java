package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.Divergence;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.internal.runtime.state.HashEpoch;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.IndexRange;
import io.balsa.raft.internal.runtime.state.SplitHash;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of divergence detection. It compares checkpoint hashes and locates the first differing entry. It
 * then notifies the diverged node until that node confirms its quarantine. This works even if the leader itself has
 * diverged. It also decides when the log needs a new {@link HashEpoch}. There is one instance per leadership, on the consensus thread.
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
        void undecidable(Verdict.Undecidable verdict, IndexRange difference);

        /** Reports that servers with equal results have written different data, unless the log already says so. */
        void writesDiffer(Verdict.Undecidable verdict, IndexRange difference);
    }

    /** A diverged server whose first differing entry is not known yet. */
    private record Suspect(long incarnation, Verdict.Diverged verdict, long sinceNanos) {}

    /** A server that was ordered into quarantine. */
    private record Finding(long incarnation, Divergence divergence, boolean confirmed) {}

    /** The comparison of the hashes that have one start. */
    private static final class Comparison {
        private final DivergenceCheck check;
        private final WriteCheck writes;
        private final long startIndex;
        private @Nullable Dispute dispute;

        Comparison(DivergenceCheck check, long startIndex) {
            this.check = check;
            this.writes = new WriteCheck(check, startIndex);
            this.startIndex = startIndex;
        }

        Optional<IndexRange> difference() {
            return dispute == null ? Optional.empty() : dispute.difference();
        }

        boolean isSettled() {
            return (dispute == null || dispute.difference().isPresent()) && writes.isSettled();
        }
    }

    private final int interval;
    private final MemberVersions versions = new MemberVersions();
    private final Actions actions;
    private final long timeoutNanos;
    private final Map<NodeId, Long> incarnations = new SmallMap<>();
    private final Map<NodeId, Suspect> suspects = new SmallMap<>();
    private final Map<NodeId, Finding> findings = new SmallMap<>();
    private Membership membership;
    private HashEpoch epoch = HashEpoch.FIRST;
    private long epochSinceNanos;
    private Comparison current;
    private @Nullable Comparison sealed; // null if the epoch has no seals
    private long repeatAtNanos;
    private List<Divergence> divergences = List.of();

    /** @param timeoutNanos how long to wait for a reply before retrying or proceeding without it */
    DivergenceJudge(Membership membership, int interval, long timeoutNanos, Actions actions) {
        this.membership = membership;
        this.interval = interval;
        this.current = new Comparison(new DivergenceCheck(membership, interval), 0);
        this.timeoutNanos = timeoutNanos;
        this.actions = actions;
    }

    List<Divergence> divergences() {
        return divergences;
    }

    MemberVersions versions() {
        return versions;
    }

    /** Where the servers first differ, if no majority agrees. */
    Optional<IndexRange> difference() {
        return sealed != null && sealed.difference().isPresent() ? sealed.difference() : current.difference();
    }

    /** Where servers with equal results first wrote different data. */
    Optional<IndexRange> writeDifference() {
        return sealed != null && sealed.writes.difference().isPresent()
                ? sealed.writes.difference()
                : current.writes.difference();
    }

    /** Follows the epoch at the end of the leader's log. */
    void epoch(HashEpoch next, long nowNanos) {
        if (next.startIndex() != epoch.startIndex()) {
            if (next.sealIndex() != epoch.sealIndex()) {
                sealed = next.sealIndex() == 0 ? null : current;
            }
            current = new Comparison(new DivergenceCheck(membership, interval), next.startIndex());
            epochSinceNanos = nowNanos;
        }
        epoch = next;
    }

    /**
     * The epoch that the log needs, if it is appended at {@code index}. A difference restarts the hashes only when it is first recorded,
     * so results that keep differing do not grow the log.
     */
    Optional<HashEpoch> nextEpoch(long index) {
        if (epoch.difference().isEmpty() && difference().isPresent()) {
            boolean sealsDiffer = sealed != null && sealed.difference().isPresent();
            return Optional.of((sealsDiffer ? epoch : epoch.restartedAt(index, epoch.resultsVersion()))
                    .withDifference(difference()));
        }
        if (epoch.difference().isPresent() && sealed != null && sealed.check.isUnanimousFrom(epoch.sealIndex())) {
            return Optional.of(epoch.withDifference(Optional.empty()));
        }
        OptionalInt version = versions.awaitingRestart(epoch, current.check);
        return version.isEmpty() ? Optional.empty() : Optional.of(epoch.restartedAt(index, version.getAsInt()));
    }

    /**
     * The epoch that records a difference of writes, or ends that record. It restarts no hashes, so the comparison of results goes on
     * unchanged. Hashes that have restarted since the difference say nothing about it.
     */
    Optional<HashEpoch> nextEpochForWrites() {
        Optional<IndexRange> recorded = epoch.writeDifference();
        if (recorded.isEmpty()) {
            return writeDifference().map(found -> epoch.withWriteDifference(Optional.of(found)));
        }
        return recorded.get().from() > epoch.startIndex()
                        && current.writes.isUnanimousFrom(recorded.get().to())
                ? Optional.of(epoch.withWriteDifference(Optional.empty()))
                : Optional.empty();
    }

    /** A new epoch replaces the seals, so it waits until the members have had time to report them, and for the verdict. */
    boolean allowsNextEpoch(long nowNanos) {
        return hasVerdicts() && (sealed == null || nowNanos - epochSinceNanos >= timeoutNanos);
    }

    private boolean hasVerdicts() {
        return suspects.isEmpty() && current.isSettled() && (sealed == null || sealed.isSettled());
    }

    private List<Comparison> comparisons() {
        return sealed == null ? List.of(current) : List.of(sealed, current);
    }

    /** Null for the other hashes before the epoch: the seals cover them, or an operator has accepted them. */
    private @Nullable Comparison comparisonAt(long index) {
        if (index >= epoch.startIndex()) {
            return current;
        }
        return index == epoch.sealIndex() ? sealed : null;
    }

    /** Whether no verdict waits for a timeout or a confirmation. */
    boolean isSettled() {
        return hasVerdicts()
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
            comparisons().forEach(comparison -> comparison.check.membership(inEffect));
            versions.retain(inEffect);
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
        Comparison comparison = comparisonAt(checkpoint);
        if (interval != 0 && comparison != null && !findings.containsKey(server)) {
            comparison
                    .check
                    .onReport(server, checkpoint, OptionalLong.of(hash))
                    .ifPresent(verdict -> judge(comparison, verdict, nowNanos));
            comparison
                    .writes
                    .onReport(checkpoint, hash, nowNanos)
                    .forEach(differing -> actions.requestHashes(differing, checkpoint));
        }
    }

    void onVersions(VersionReport report) {
        if (membership.contains(report.from())) {
            trackIncarnation(report.from(), report.incarnation());
            versions.put(report);
        }
    }

    /** A new incarnation invalidates all findings about the previous one. */
    private void trackIncarnation(NodeId server, long incarnation) {
        Long before = incarnations.put(server, incarnation);
        if (before != null && before != incarnation) {
            comparisons().forEach(comparison -> comparison.check.reset(server));
            versions.forget(server);
            suspects.remove(server);
            findings.remove(server);
            publishFindings();
        }
    }

    private void judge(Comparison comparison, Verdict verdict, long nowNanos) {
        Dispute dispute = comparison.dispute;
        if (verdict instanceof Verdict.Undecidable undecidable) {
            if (dispute == null) { // the first undecidable checkpoint is the most informative
                long equalUpTo = undecidable.hashes().keySet().stream()
                        .mapToLong(comparison.check::equalUpTo)
                        .min()
                        .orElse(0);
                dispute = new Dispute(undecidable, Math.max(equalUpTo, comparison.startIndex), nowNanos);
                comparison.dispute = dispute;
            }
            dispute.update(undecidable).forEach(server -> actions.requestHashes(server, verdict.checkpoint()));
            return;
        }
        // A server that replays its log agrees at the checkpoints before the dispute.
        if (dispute != null
                && (verdict instanceof Verdict.Diverged
                        || verdict.checkpoint() >= dispute.verdict().checkpoint())) {
            comparison.dispute = null;
        }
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
        Comparison comparison = comparisonAt(span.lastIndex());
        if (known != null && known == incarnation && comparison != null) {
            comparison.writes.onSpan(server, span);
            HashSpan results = span.map(SplitHash::results);
            if (comparison.dispute != null) {
                comparison.dispute.onSpan(server, results);
            }
            comparison.check.onSpan(server, results).forEach(this::establish);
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
            comparisons().forEach(comparison -> comparison.check.reset(server));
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
        if (sealed != null) {
            pollDispute(sealed, nowNanos);
            pollWrites(sealed.writes, nowNanos);
        }
        pollDispute(current, nowNanos);
        pollWrites(current.writes, nowNanos);
        if (nowNanos - repeatAtNanos >= 0) {
            repeatAtNanos = nowNanos + timeoutNanos;
            findings.values().stream()
                    .filter(finding -> !finding.confirmed)
                    .forEach(finding -> actions.orderQuarantine(finding.incarnation, finding.divergence));
        }
    }

    private void pollDispute(Comparison comparison, long nowNanos) {
        Dispute dispute = comparison.dispute;
        if (dispute == null) {
            return;
        }
        if (comparison.check.isUnanimousFrom(dispute.verdict().checkpoint())) {
            comparison.dispute = null; // the members that differed were removed
        } else if (dispute.establishIfDue(nowNanos, timeoutNanos)
                && epoch.difference().isEmpty()) {
            actions.undecidable(dispute.verdict(), dispute.difference().orElseThrow());
        }
    }

    private void pollWrites(WriteCheck writes, long nowNanos) {
        Optional<Verdict.Undecidable> located = writes.poll(nowNanos, timeoutNanos);
        if (located.isPresent() && epoch.writeDifference().isEmpty()) {
            actions.writesDiffer(located.get(), writes.difference().orElseThrow());
        }
    }

    /**
     * Establishes a divergence whose hashes did not arrive in time. The first difference lies between the last
     * checkpoint at which the server agreed and the checkpoint at which it differed.
     */
    private void establishWithoutHashes(NodeId server, Suspect differing) {
        Comparison comparison = comparisonAt(differing.verdict.checkpoint());
        if (comparison != null) {
            comparison.check.onSpan(server, NO_HASHES).forEach(this::establish);
            comparison
                    .check
                    .onSpan(differing.verdict.majority().first(), NO_HASHES)
                    .forEach(this::establish);
        }
        // Does nothing if the calls above have established the divergence.
        establish(server, new IndexRange(1, differing.verdict.checkpoint()));
    }
}
