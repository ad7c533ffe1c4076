package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/** A message from one server to another. */
public sealed interface Message
        permits AfterSync,
                AppendEntries,
                Heartbeat,
                HeartbeatReply,
                HistoryMessage,
                InstallSnapshot,
                InstallSnapshotReply,
                NodeMessage,
                PreVote,
                PreVoteReply,
                ReadReply,
                ReadRequest,
                RemovalInquiry,
                RemovalReply,
                RepairReply,
                RepairRequest,
                TimeoutNow {

    /** The sender's current term, or 0 for the few messages that belong to no term. */
    long term();

    /** The sender. */
    NodeId from();

    /** The receiver. */
    NodeId to();
}
