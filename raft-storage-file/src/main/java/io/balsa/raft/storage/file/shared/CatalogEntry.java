package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.LogBase;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The catalog's record of one group.
 *
 * @param epoch a counter that increases whenever the group's whole log is dropped, which includes a deletion. Log
 *     records with another epoch are ignored
 * @param base the log begins after this position
 * @param promised the log's last position before it lost entries; zero if none were lost
 * @param syncedSnapshot the index of a snapshot whose directory entry is known to be durable, or {@link #DISCARDING}
 * @param replica the group's identity and initial membership on this host; empty if the group was deleted
 */
public record CatalogEntry(
        int id,
        State state,
        HardState hardState,
        int epoch,
        LogPosition base,
        LogPosition promised,
        long syncedSnapshot,
        Optional<IdentityFile> replica) {

    /**
     * A value of {@code syncedSnapshot}: the log was discarded, and the snapshots must still be renamed so that
     * recovery ignores them.
     */
    static final long DISCARDING = Long.MAX_VALUE;

    private static final int FIXED_BYTES = 66;
    private static final List<State> STATE_CODES = List.of(State.LIVE, State.DELETING, State.DELETED);

    enum State {
        LIVE,
        DELETING,
        DELETED
    }

    /** The entry of a group that was never stored. It equals a tombstone with term 0. */
    static CatalogEntry absent(int id) {
        return new CatalogEntry(
                id, State.DELETED, HardState.INITIAL, 0, LogPosition.ZERO, LogPosition.ZERO, 0, Optional.empty());
    }

    CatalogEntry created(IdentityFile owner) {
        return new CatalogEntry(
                id, State.LIVE, hardState, epoch + 1, LogPosition.ZERO, LogPosition.ZERO, 0, Optional.of(owner));
    }

    CatalogEntry tombstone(State next) {
        return new CatalogEntry(
                id, next, hardState, epoch + 1, LogPosition.ZERO, LogPosition.ZERO, 0, Optional.empty());
    }

    CatalogEntry withInitialMembership(Membership next) {
        Optional<IdentityFile> replaced = Optional.of(identityFile().withInitialMembership(next));
        return new CatalogEntry(id, state, hardState, epoch, base, promised, syncedSnapshot, replaced);
    }

    CatalogEntry withHardState(HardState next) {
        return new CatalogEntry(id, state, next, epoch, base, promised, syncedSnapshot, replica);
    }

    CatalogEntry withTermAtLeast(long term) {
        return term > hardState.currentTerm() ? withHardState(new HardState(term, Optional.empty())) : this;
    }

    CatalogEntry withBase(LogPosition next) {
        return new CatalogEntry(id, state, hardState, epoch, next, promised, syncedSnapshot, replica);
    }

    /** Drops the whole log, by starting a new epoch. The new log begins after this position. */
    CatalogEntry restartedAfter(LogPosition next) {
        return new CatalogEntry(id, state, hardState, epoch + 1, next, promised, syncedSnapshot, replica);
    }

    CatalogEntry withPromised(LogPosition next) {
        return new CatalogEntry(id, state, hardState, epoch, base, next, syncedSnapshot, replica);
    }

    /** Raises {@code promised} to this position, unless it is already as up-to-date. */
    CatalogEntry withPromisedAtLeast(LogPosition last) {
        return promised.isAtLeastAsUpToDateAs(last) ? this : withPromised(last);
    }

    CatalogEntry withSyncedSnapshot(long index) {
        return new CatalogEntry(id, state, hardState, epoch, base, promised, index, replica);
    }

    public boolean isLive() {
        return state == State.LIVE;
    }

    public IdentityFile identityFile() {
        return replica.orElseThrow();
    }

    byte[] encode() {
        if (replica.isEmpty()) {
            return encodeChange();
        }
        NodeIdentity identity = identityFile().identity();
        byte[] name = identity.cluster().getBytes(StandardCharsets.US_ASCII);
        byte[] membership = identityFile().initialMembership().encode();
        ByteBuffer out =
                ByteBuffer.allocate(FIXED_BYTES + name.length + Long.BYTES + Integer.BYTES + membership.length);
        out.put(encodeChange()).put(FIXED_BYTES - 1, (byte) name.length).put(name);
        return out.putLong(identity.storeId())
                .putInt(membership.length)
                .put(membership)
                .array();
    }

    /**
     * Encodes the entry without the replica's identity and initial membership, which an earlier batch of the catalog
     * already holds.
     */
    byte[] encodeChange() {
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES).putInt(id).put((byte) STATE_CODES.indexOf(state));
        out.putLong(hardState.currentTerm())
                .putLong(hardState.votedFor().map(NodeId::value).orElse(0L));
        out.putInt(epoch).putLong(base.index()).putLong(base.term());
        return out.putLong(promised.index())
                .putLong(promised.term())
                .putLong(syncedSnapshot)
                .array();
    }

    /** Throws {@link IllegalArgumentException} if the entry is invalid, and {@link BufferUnderflowException} if it is truncated. */
    static CatalogEntry decode(ByteBuffer in, NodeId host, Map<Integer, CatalogEntry> earlier) {
        int id = in.getInt();
        int code = Byte.toUnsignedInt(in.get());
        if (id < 0 || code >= STATE_CODES.size()) {
            throw new IllegalArgumentException("group " + id + " in state " + code);
        }
        State state = STATE_CODES.get(code);
        HardState hardState = new HardState(
                in.getLong(),
                Optional.of(in.getLong()).filter(vote -> vote != 0).map(NodeId::of));
        int epoch = in.getInt();
        LogPosition base = LogBase.decode(in);
        LogPosition promised = new LogPosition(in.getLong(), in.getLong());
        long syncedSnapshot = in.getLong();
        String name = new String(readBytes(in, in.get()), StandardCharsets.US_ASCII);
        Optional<IdentityFile> replica = Optional.empty();
        if (!name.isEmpty()) {
            replica = Optional.of(new IdentityFile(
                    new NodeIdentity(name, host, in.getLong()), Membership.decode(readBytes(in, in.getInt()))));
        } else if (state == State.LIVE) {
            replica = Optional.ofNullable(earlier.get(id)).flatMap(CatalogEntry::replica);
            if (replica.isEmpty()) {
                throw new IllegalArgumentException("a change of group " + id + ", which was not created");
            }
        }
        return new CatalogEntry(id, state, hardState, epoch, base, promised, syncedSnapshot, replica);
    }

    private static byte[] readBytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
