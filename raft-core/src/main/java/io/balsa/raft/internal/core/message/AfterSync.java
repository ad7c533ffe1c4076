package io.balsa.raft.internal.core.message;

/**
 * A message that depends on the sender's persistent state, and may be sent only once that state is durable ("before
 * responding to RPCs", figure 3.1; dissertation section 3.8).
 *
 * <p>RequestVote is such a message, because it asserts the candidate's term and its vote for itself. Heartbeats and
 * pre-votes promise nothing, and AppendEntries promises nothing about the leader's own disk (section 10.2.1).
 */
public sealed interface AfterSync extends Message
        permits AppendEntriesAccepted, AppendEntriesRejected, RequestVote, RequestVoteReply {}
