package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import java.util.List;

/**
 * What a leader and a member report to each other about entries that have thrown (ADR 297). It counts only in its term. A leader's report is
 * a question if it has an {@code openIndex}. Otherwise it says how far the log is settled.
 *
 * @param openIndex the first entry that has thrown at the sender and has no verdict; otherwise 0
 * @param promisedIndex the entry from which on a member shows nothing, or is urged to; otherwise 0
 * @param shownIndex the last entry that the sender knows to be shown, here or elsewhere
 * @param commitIndex the sender's, which bounds the verdicts on those entries
 * @param ledTerms the recent terms that the sender has led without a restart since
 */
public record ApplyReport(
        long term,
        NodeId from,
        NodeId to,
        long openIndex,
        long promisedIndex,
        long shownIndex,
        long commitIndex,
        List<Long> ledTerms)
        implements NodeMessage {}
