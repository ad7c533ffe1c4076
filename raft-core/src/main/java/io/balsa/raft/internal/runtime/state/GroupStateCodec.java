package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Levels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The encoding of a {@link GroupState}, which {@code docs/internals/storage-format.md} specifies. No other class knows its invented members. */
final class GroupStateCodec {

    /**
     * A fake enrolled id that replaces the flag {@link #PINNED} below library level 3. At those levels a node of an
     * earlier release may still join. That node would refuse an unknown flag, but ignores an enrolled id that is not a
     * member (ADR 96).
     */
    private static final NodeId PINNED_MARK = NodeId.of(0x7F_43_4F_44_45_43_00_00L);

    /** A fake enrolled id that stands for an empty seat, where the enrolled members are no longer the initial voters. */
    private static final NodeId WINDOW_MARK = NodeId.of(0x7F_57_49_4E_44_4F_57_00L);

    private static final byte CONFIRMED = 1;
    private static final byte INITIAL = 2;
    private static final byte PAUSED = 4;
    private static final byte PINNED = 8;
    private static final byte RESTARTED = 16;
    private static final byte WRITES_DIFFER = 32;
    private static final byte SKIPS = 64;

    /**
     * The first byte of the encoding. A release without feature levels stops when it meets a session entry with this
     * version.
     */
    static final byte VERSION = 2;

    private GroupStateCodec() {}

    static byte[] encode(GroupState state) {
        Levels levels = state.levels();
        HashEpoch hashEpoch = state.hashEpoch();
        SortedMap<NodeId, Long> members = new TreeMap<>(state.stores().ids());
        if (state.stores().windowRecorded()) {
            members.put(WINDOW_MARK, 0L);
        }
        int flags =
                (state.initial() ? INITIAL : state.confirmed() ? CONFIRMED : 0) | (state.policyPaused() ? PAUSED : 0);
        if (state.pinnedFormat() && state.valueFormat().isStable()) {
            members.put(PINNED_MARK, 0L);
        } else if (state.pinnedFormat()) {
            flags |= PINNED;
        }
        flags |= hashEpoch.isRestarted() ? RESTARTED : 0;
        flags |= hashEpoch.writeDifference().isPresent() ? WRITES_DIFFER : 0;
        flags |= state.skips().isEmpty() ? 0 : SKIPS;
        int epochBytes = (hashEpoch.isRestarted() ? HashEpoch.BYTES : 0)
                + (hashEpoch.writeDifference().isPresent() ? 2 * Long.BYTES : 0);
        ByteBuffer out = ByteBuffer.allocate(2
                + 3 * Integer.BYTES
                + HistoryCodec.sizeBytes(state.history())
                + members.size() * 2 * Long.BYTES
                + epochBytes
                + (state.skips().isEmpty() ? 0 : state.skips().sizeBytes()));
        out.put(VERSION).put((byte) flags).putInt(levels.library()).putInt(levels.application());
        HistoryCodec.write(state.history(), out);
        out.putInt(members.size());
        members.forEach((id, store) -> out.putLong(id.value()).putLong(store));
        if (hashEpoch.isRestarted()) {
            hashEpoch.writeTo(out);
        }
        hashEpoch.writeDifference().ifPresent(range -> out.putLong(range.from()).putLong(range.to()));
        if (!state.skips().isEmpty()) {
            state.skips().writeTo(out);
        }
        return out.array();
    }

    static GroupState decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.slice();
        try {
            byte version = in.get();
            byte flags = in.get();
            int stage = flags & ~(PAUSED | PINNED | RESTARTED | WRITES_DIFFER | SKIPS);
            Levels levels = new Levels(in.getInt(), in.getInt());
            History history = HistoryCodec.read(in);
            SortedMap<NodeId, Long> enrolled = new TreeMap<>();
            for (int left = in.getInt(); left > 0; left--) {
                enrolled.put(NodeId.of(in.getLong()), in.getLong());
            }
            // A leader of an earlier release may carry PINNED_MARK over to level 3, where the mark means nothing.
            boolean marked = !ValueFormat.at(levels.library()).isStable() && enrolled.remove(PINNED_MARK) != null;
            boolean windowRecorded = enrolled.remove(WINDOW_MARK, 0L);
            HashEpoch hashEpoch = (flags & RESTARTED) == 0 ? HashEpoch.FIRST : HashEpoch.readFrom(in);
            if ((flags & WRITES_DIFFER) != 0) {
                hashEpoch = hashEpoch.withWriteDifference(Optional.of(new IndexRange(in.getLong(), in.getLong())));
            }
            GroupState state = new GroupState(
                    levels,
                    history,
                    stage == CONFIRMED,
                    new KnownStores(SmallMap.copyOf(enrolled), windowRecorded),
                    stage == INITIAL,
                    (flags & PAUSED) != 0,
                    marked || (flags & PINNED) != 0,
                    hashEpoch,
                    (flags & SKIPS) == 0 ? SkippedCommands.NONE : SkippedCommands.readFrom(in));
            if (!ByteBuffer.wrap(encode(state)).equals(bytes)) {
                throw new IllegalArgumentException("unknown encoding of feature levels, version " + version);
            }
            return state;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "unknown encoding of feature levels, " + bytes.remaining() + " bytes", e);
        }
    }
}
