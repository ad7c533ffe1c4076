package io.balsa.raft.internal.core.message;

import io.balsa.raft.storage.LogPosition;

/**
 * The reply to a {@link JoinProbe}, whose incarnation and time it repeats.
 *
 * @param historyId a history that is known to be committed: that of the sender's data or, from an empty node, the prober's;
 *     otherwise 0
 * @param refusal why the prober cannot join or, if there is no data, bootstrap; empty if the sender knows no reason
 * @param confirms whether the sender has led since the prober started, and has the prober in a committed membership
 * @param last the end of the sender's log
 */
public record JoinProbeReply(
        long incarnation,
        long sentNanos,
        boolean hasData,
        long historyId,
        String refusal,
        boolean confirms,
        LogPosition last)
        implements JoinMessage {}
