package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.IndexRange;
import io.balsa.raft.internal.runtime.state.SplitHash;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds where replicas with equal results first wrote different data, in the reports that a {@link DivergenceCheck} keeps. Any two
 * replicas suffice, because no replica is blamed. Not thread-safe.
 */
final class WriteCheck {

    private final DivergenceCheck reports;
    private final long startIndex;
    private @Nullable Dispute dispute;

    WriteCheck(DivergenceCheck reports, long startIndex) {
        this.reports = reports;
        this.startIndex = startIndex;
    }

    /** Compares the reports of a checkpoint, and returns the servers whose hashes are needed to locate a difference. */
    List<NodeId> onReport(long checkpoint, long hash, long nowNanos) {
        SortedMap<NodeId, Long> writes = new TreeMap<>();
        reports.hashesAt(checkpoint).forEach((server, other) -> {
            if (SplitHash.results(other) == SplitHash.results(hash) && knowsWrites(other)) {
                writes.put(server, SplitHash.writes(other));
            }
        });
        if (Set.copyOf(writes.values()).size() < 2) {
            return List.of();
        }
        Verdict.Undecidable verdict = new Verdict.Undecidable(checkpoint, writes);
        if (dispute == null) {
            dispute = new Dispute(verdict, Math.max(startIndex, reports.lastEqual(writes.keySet())), nowNanos);
        }
        return dispute.update(verdict);
    }

    private static boolean knowsWrites(long hash) {
        return SplitHash.writes(hash) != SplitHash.UNKNOWN_WRITES;
    }

    void onSpan(NodeId server, HashSpan span) {
        if (dispute != null && dispute.verdict().hashes().containsKey(server)) {
            dispute.onSpan(server, span.map(SplitHash::writes));
        }
    }

    /** Returns the dispute's verdict if this call has located the difference. */
    Optional<Verdict.Undecidable> poll(long nowNanos, long timeoutNanos) {
        if (dispute != null && isUnanimousFrom(dispute.verdict().checkpoint())) {
            dispute = null; // the states that differed were replaced or removed
        }
        return dispute != null && dispute.establishIfDue(nowNanos, timeoutNanos)
                ? Optional.of(dispute.verdict())
                : Optional.empty();
    }

    /** Whether all replicas are known to have written the same up to this index. */
    boolean isUnanimousFrom(long index) {
        Map<NodeId, Long> hashes = reports.ofAllReplicasFrom(index);
        return Set.copyOf(hashes.values()).size() == 1
                && knowsWrites(hashes.values().iterator().next());
    }

    Optional<IndexRange> difference() {
        return dispute == null ? Optional.empty() : dispute.difference();
    }

    boolean isSettled() {
        return dispute == null || dispute.difference().isPresent();
    }
}
