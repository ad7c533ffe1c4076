package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;

/**
 * Asks whether the receiver would vote for the sender in the sender's next term, without disrupting the cluster by
 * starting that term (dissertation section 9.6).
 *
 * @param last the sender's last entry
 */
public record PreVote(long term, NodeId from, NodeId to, LogPosition last) implements Message {}
