package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.identity.VoterIdentities;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** An event that drives the core. Replaying the same inputs produces the same outputs. */
public sealed interface Input {

    /** The server has started from its stored state. Sent once. Only {@link TimePassed} and {@link InitialStores} may come before it. */
    record Started() implements Input {}

    /**
     * Advances the clock. Send it before the other inputs of the same moment.
     *
     * @param nowNanos a monotonic time with an arbitrary origin
     */
    record TimePassed(long nowNanos) implements Input {}

    /**
     * A message has arrived.
     *
     * @param readiness whether the sender could take over as the leader; used with a heartbeat reply, and with an
     *     acknowledgement if it is {@link Readiness#RESTORING}
     */
    record Received(Message message, Readiness readiness) implements Input {

        /** A message from a sender that is ready. */
        public Received(Message message) {
            this(message, Readiness.READY);
        }
    }

    /**
     * The application proposes these commands, in order. The reply is {@link CoreEvent.Appended},
     * {@link CoreEvent.ProposalsRefused}, or both if only some commands fit.
     *
     * @param batch identifies the batch in the reply
     * @param kind {@link EntryKind#COMMAND} or {@link EntryKind#SESSION}, for all commands
     */
    record Proposed(long batch, EntryKind kind, List<byte[]> commands) implements Input {

        /** Commands without a client session. */
        public Proposed(long batch, List<byte[]> commands) {
            this(batch, EntryKind.COMMAND, commands);
        }
    }

    /**
     * The application requests a read index. The reply is {@link CoreEvent.ReadReady} or {@link CoreEvent.ReadFailed}.
     *
     * @param read a unique id for the reply
     * @param lease whether the leader may skip the quorum round and reply with {@link CoreEvent.LeaseReady} (section
     *     6.4.1)
     */
    record ReadRequested(long read, boolean lease) implements Input {

        /** A read that a quorum must confirm. */
        public ReadRequested(long read) {
            this(read, false);
        }
    }

    /** A follower waits to apply this committed entry, so a leader should not leave the announcement to its next heartbeat. */
    record CommitAwaited(NodeId follower, long index) implements Input {}

    /** The writes of all {@link Ready} batches up to {@code number} are durable. */
    record Persisted(long number) implements Input {}

    /**
     * The disk has become full, or has free space again. Pending writes are not lost: they wait for space.
     *
     * @param hasSpace whether there is free space; assumed true until the first such input
     */
    record DiskSpaceChanged(boolean hasSpace) implements Input {}

    /**
     * The storage has read old entries for a lagging follower.
     *
     * @param follower the follower named in the {@link Load.Entries}
     * @param runs entries from {@link Load.Entries#fromIndex} on; empty if they could not be read
     */
    record Loaded(NodeId follower, List<EntryRun> runs) implements Input {}

    /** The transport suspects that recent messages to this peer were lost. It may be wrong. */
    record Unreachable(NodeId peer) implements Input {}

    /**
     * The peer's process appears dead: its connection closed and its address refuses new ones. The report may be wrong,
     * or the peer may have restarted since.
     */
    record PeerGone(NodeId peer) implements Input {}

    /**
     * The storage has read a snapshot chunk for a follower.
     *
     * @param load the request
     * @param data empty if the snapshot was deleted or is unreadable
     * @param terms sent with the chunk
     */
    record ChunkLoaded(Load.Chunk load, Optional<SnapshotBytes> data, TermStarts terms) implements Input {
        public ChunkLoaded(Load.Chunk load, Optional<SnapshotBytes> data) {
            this(load, data, TermStarts.NONE);
        }
    }

    /**
     * The storage has handled the chunk in {@link SnapshotWork#chunk}.
     *
     * @param snapshot the snapshot that the chunk belongs to
     * @param received the bytes stored so far, which are not durable yet
     */
    record ChunkStored(SnapshotInfo snapshot, long received) implements Input {}

    /** A leader's snapshot is complete, durable and visible in the storage, but not yet installed. */
    record SnapshotReceived(SnapshotInfo snapshot) implements Input {}

    /**
     * A snapshot of the local state machine is durable, so the entries that it covers may be compacted.
     *
     * @param trailingEntries how many covered entries to keep from now on, for lagging followers
     * @param urgentIndex compact through this index as soon as a snapshot covers it, because entries up to it are
     *     corrupt on disk; 0 if none are
     */
    record SnapshotTaken(SnapshotInfo snapshot, long trailingEntries, long urgentIndex) implements Input {}

    /**
     * An operator requests a membership change. The reply is {@link CoreEvent.ChangeDone}, {@link CoreEvent.ChangeRefused} or
     * {@link CoreEvent.ChangeUnknown}.
     *
     * @param request a unique id for the reply
     * @param repeatable whether to accept steps that an earlier attempt has already begun or completed
     */
    record ChangeRequested(long request, MembershipChange change, boolean repeatable) implements Input {

        /** A change that is refused if any of its steps has already been made. */
        public ChangeRequested(long request, MembershipChange change) {
            this(request, change, false);
        }
    }

    /**
     * An operator requests a leadership transfer. The reply is {@link CoreEvent.TransferDone} or
     * {@link CoreEvent.ChangeRefused}.
     *
     * @param request a unique id for the reply
     * @param target the next leader; if empty, the leader chooses
     */
    record TransferRequested(long request, Optional<NodeId> target) implements Input {}

    /**
     * The first entry of the log names these stores. Until the log has a membership entry, they count as if the initial
     * membership recorded them. The core forgets them when it appends a leader's first entry or installs a snapshot.
     *
     * @param stores a store id for each initial voter; 0 for a voter that the first leader had not heard from
     */
    record InitialStores(SortedMap<NodeId, Long> stores) implements Input {}

    /** A voter has confirmed this server's empty seat. */
    record SeatConfirmed(VoterIdentities.Confirmation confirmation) implements Input {}

    /**
     * Sets the entry that this server appends if it wins an election with an empty log. Ignored if the log has entries.
     *
     * @param campaign whether to start that election now, because an operator has asked for the bootstrap
     */
    record FirstEntryChosen(Bootstrapping.FirstEntry entry, boolean campaign) implements Input {}

    /** Turns PreVote on or off. */
    record PreVoteSwitched(boolean on) implements Input {}

    /** Sets the send window of every follower. Messages already in flight are unaffected. */
    record WindowChanged(SendWindow window) implements Input {}

    /** An input from the host of a multi-group server. A standalone node gets only {@link SpaceNeeded}. */
    sealed interface FromHost extends Input {}

    /** Stops the heartbeat and election timers. Leases and lease promises still expire as usual. */
    record Quiesced() implements FromHost {}

    /**
     * Restarts the timers.
     *
     * @param silentNanos for each peer that was quiescent too, the time since the last contact with its host
     */
    record Resumed(SortedMap<NodeId, Long> silentNanos) implements FromHost {}

    /** The peer's host was alive at this time. That counts as contact for the election and CheckQuorum timers. */
    record HostContact(NodeId peer, long nanos) implements FromHost {}

    /**
     * The host is <em>crowded</em> while many of its groups are not quiescent. Heartbeats and repeated pre-votes are
     * then spaced further apart.
     */
    record Crowded(boolean crowded) implements FromHost {}

    /**
     * Allows or forbids a leader to skip heartbeats while its followers acknowledge new entries. Each leadership starts with skipping
     * forbidden.
     */
    record SkippedRoundsAllowed(boolean allowed) implements FromHost {}

    /** Allows or forbids the server to start elections. A hosted server starts with elections forbidden. */
    record ElectionsAllowed(boolean allowed) implements FromHost {}

    /**
     * Requests compaction up to the newest snapshot, because the entries that it covers are unreadable or their space
     * is needed.
     */
    record SpaceNeeded() implements FromHost {}

    /**
     * A witness may drop its entries up to this committed index, because the other members have them. The leader that grants the floor
     * gets this input first, and then the witness.
     */
    record FloorReached(long index) implements FromHost {}
}
