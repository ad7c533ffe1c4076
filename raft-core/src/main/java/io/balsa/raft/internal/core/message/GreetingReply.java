package io.balsa.raft.internal.core.message;

import io.balsa.raft.storage.LogPosition;

/**
 * The reply to a {@link Greeting}, whose incarnation and time it repeats.
 *
 * @param historyId a history that is known to be committed: that of the sender's data or, from an empty node, the greeter's;
 *     otherwise 0
 * @param refusal why the greeter cannot join or, if there is no data, bootstrap; empty if the sender knows no reason
 * @param confirms whether the sender has led since the greeter started, and has the greeter in a committed membership
 * @param last the end of the sender's log
 */
public record GreetingReply(
        long incarnation,
        long sentNanos,
        boolean hasData,
        long historyId,
        String refusal,
        boolean confirms,
        LogPosition last)
        implements JoinMessage {}
