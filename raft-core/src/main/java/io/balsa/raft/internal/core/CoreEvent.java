package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import java.util.Optional;

/** A result or state change that the core reports to the runtime. */
public sealed interface CoreEvent {

    /**
     * The first {@code count} commands of a batch were appended to the log.
     *
     * @param batch the {@link Input.Proposed#batch}
     * @param firstIndex the index of the first command; the others follow consecutively
     * @param term the term of the entries
     */
    record Appended(long batch, long firstIndex, long term, int count) implements CoreEvent {}

    /**
     * The commands of a batch from the zero-based position {@code from} on were refused.
     *
     * @param batch the {@link Input.Proposed#batch}
     */
    record ProposalsRefused(long batch, int from, Refusal reason) implements CoreEvent {}

    /**
     * The read may be served once {@code index} is applied.
     *
     * @param read the {@link Input.ReadRequested#read}
     */
    record ReadReady(long read, long index) implements CoreEvent {}

    /**
     * The read cannot be served.
     *
     * @param read the {@link Input.ReadRequested#read}
     */
    record ReadFailed(long read, Refusal reason) implements CoreEvent {}

    /**
     * The leader may serve the read from its lease once {@code index} is applied. The result is valid only if the query
     * finishes before {@code untilNanos}; otherwise the runtime repeats the read without the lease.
     *
     * @param read the {@link Input.ReadRequested#read}
     * @param untilNanos the lease's expiry, on the clock of {@link Input.TimePassed#nowNanos}
     */
    record LeaseReady(long read, long index, long untilNanos) implements CoreEvent {}

    /** The server's role, term or leader has changed. */
    record RoleChanged(RaftRole role, long term, Optional<NodeId> leader) implements CoreEvent {}

    /**
     * The membership has changed, because a membership entry was appended or truncated.
     *
     * @param index the membership's log index
     */
    record MembershipChanged(Membership membership, long index) implements CoreEvent {}

    /**
     * The change is committed, and the joint phase, if there was one, is over.
     *
     * @param request the {@link Input.ChangeRequested#request}
     * @param index the membership's log index
     */
    record ChangeDone(long request, Membership membership, long index) implements CoreEvent {}

    /**
     * The requested change or transfer was not made.
     *
     * @param request the {@link Input.ChangeRequested#request} or {@link Input.TransferRequested#request}
     * @param cause a sentence for the operator, if the reason alone would not explain the refusal
     */
    record ChangeRefused(long request, ChangeRefusal reason, Optional<String> cause) implements CoreEvent {

        public ChangeRefused(long request, ChangeRefusal reason) {
            this(request, reason, Optional.empty());
        }
    }

    /**
     * The outcome of the change is unknown, for example because the leader stepped down first.
     *
     * @param request the {@link Input.ChangeRequested#request}
     */
    record ChangeUnknown(long request) implements CoreEvent {}

    /**
     * Another server has become the leader.
     *
     * @param request the {@link Input.TransferRequested#request}
     * @param leader the new leader, which may differ from the requested target
     */
    record TransferDone(long request, NodeId leader) implements CoreEvent {}

    /**
     * The leader reports that a peer has fallen silent, or is responding again.
     *
     * @param silent whether the peer is silent now
     * @param forNanos the time since its last message
     */
    record PeerSilence(NodeId peer, boolean silent, long forNanos) implements CoreEvent {}

    /**
     * A member has replied with a store id that differs from the one in the membership, so it has lost its votes and
     * entries. The leader makes that server a learner until it has caught up.
     */
    record StoreLost(NodeId peer, long knownStoreId, long storeId) implements CoreEvent {}

    /** Why a request was refused. */
    enum Refusal {
        /** This server is not the leader. {@link Ready#leader} names the leader, if known. */
        NOT_LEADER,
        /** Too many bytes are uncommitted or waiting for the disk. */
        OVERLOADED,
        /** The leader's disk is full, or those of too many followers. */
        DISK_FULL,
        /** A leadership transfer is in progress. */
        TRANSFER_IN_PROGRESS,
        /** The leader did not answer in time. */
        TIMED_OUT
    }
}
