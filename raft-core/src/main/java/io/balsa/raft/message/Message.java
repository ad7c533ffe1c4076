package io.balsa.raft.message;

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

    /** Calls the method of {@code handler} for this kind of message. */
    void dispatch(Handler handler);

    /** One method for each kind of message, so that a new kind does not compile until every role handles it. */
    interface Handler {

        /** A server asks whether it could win an election. */
        void onPreVote(PreVote request);

        /** The reply to {@link #onPreVote}. */
        void onPreVoteReply(PreVoteReply reply);

        /** A candidate asks for a vote. */
        void onRequestVote(RequestVote request);

        /** The reply to {@link #onRequestVote}. */
        void onRequestVoteReply(RequestVoteReply reply);

        /** A leader replicates entries. */
        void onAppendEntries(AppendEntries request);

        /** A follower has the entries on its disk. */
        void onAppendEntriesAccepted(AppendEntriesAccepted reply);

        /** A follower lacks the entry that precedes the new ones. */
        void onAppendEntriesRejected(AppendEntriesRejected reply);

        /** A leader asserts its leadership. */
        void onHeartbeat(Heartbeat request);

        /** A follower acknowledges a heartbeat. */
        void onHeartbeatReply(HeartbeatReply reply);

        /** A follower asks for a read index. */
        void onReadRequest(ReadRequest request);

        /** The reply to {@link #onReadRequest}. */
        void onReadReply(ReadReply reply);

        /** A leader sends a chunk of its snapshot. */
        void onInstallSnapshot(InstallSnapshot request);

        /** The reply to {@link #onInstallSnapshot}. */
        void onInstallSnapshotReply(InstallSnapshotReply reply);

        /** A leader asks the receiver to start an election. */
        void onTimeoutNow(TimeoutNow request);

        /** A follower under repair asks where the leader's log ends. */
        void onRepairRequest(RepairRequest request);

        /** The reply to {@link #onRepairRequest}. */
        void onRepairReply(RepairReply reply);

        /** A replica asks whether it was removed. */
        void onRemovalInquiry(RemovalInquiry request);

        /** The reply to {@link #onRemovalInquiry}. It is for the runtime, not for the core. */
        void onRemovalReply(RemovalReply reply);

        /** A message about feature levels or history ids. It is for the runtime, not for the core. */
        void onHistoryMessage(HistoryMessage message);

        /** A message for the runtime, not for the core. */
        void onNodeMessage(NodeMessage message);
    }
}
