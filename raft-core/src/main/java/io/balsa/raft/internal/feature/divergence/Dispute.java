package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.IndexRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A checkpoint at which no majority agrees. It collects the servers' hashes while a late report may still decide it. */
final class Dispute {

    private final long sinceNanos;
    private final long equalUpTo;
    private final Map<NodeId, HashSpan> spans = new TreeMap<>();
    private Verdict.Undecidable verdict;
    private Optional<IndexRange> difference = Optional.empty();

    /** @param equalUpTo the servers are known to agree up to this index */
    Dispute(Verdict.Undecidable verdict, long equalUpTo, long sinceNanos) {
        this.verdict = verdict;
        this.equalUpTo = Math.min(equalUpTo, verdict.checkpoint() - 1);
        this.sinceNanos = sinceNanos;
    }

    Verdict.Undecidable verdict() {
        return verdict;
    }

    /** Where the servers first differ; empty until the dispute is established. */
    Optional<IndexRange> difference() {
        return difference;
    }

    /** Takes a verdict about the same checkpoint, and returns the servers whose hashes are still needed. */
    List<NodeId> update(Verdict.Undecidable latest) {
        if (difference.isPresent() || latest.checkpoint() != verdict.checkpoint()) {
            return List.of();
        }
        verdict = latest;
        return latest.hashes().keySet().stream()
                .filter(server -> !spans.containsKey(server))
                .toList();
    }

    void onSpan(NodeId server, HashSpan span) {
        if (difference.isEmpty() && span.lastIndex() >= verdict.checkpoint()) {
            spans.putIfAbsent(server, span);
        }
    }

    /** Locates the earliest difference between any two servers once the timeout has passed. Returns whether this call did so. */
    boolean establishIfDue(long nowNanos, long timeoutNanos) {
        if (difference.isPresent() || nowNanos - sinceNanos < timeoutNanos) {
            return false;
        }
        List<IndexRange> ranges = new ArrayList<>();
        for (HashSpan one : spans.values()) {
            for (HashSpan other : spans.values()) {
                one.firstDifference(other, equalUpTo, verdict.checkpoint()).ifPresent(ranges::add);
            }
        }
        long from = ranges.stream().mapToLong(IndexRange::from).min().orElse(equalUpTo + 1);
        long to = ranges.stream().mapToLong(IndexRange::to).min().orElse(verdict.checkpoint());
        difference = Optional.of(new IndexRange(from, to));
        spans.clear();
        return true;
    }
}
