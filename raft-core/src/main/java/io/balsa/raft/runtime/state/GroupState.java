package io.balsa.raft.runtime.state;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.session.SessionScope;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The feature levels and history as of a log index. The first no-op, activation entries and snapshots all carry this
 * state in the same encoding, which {@code docs/internals/storage-format.md} specifies.
 *
 * @param confirmed false between an activation and the entry that repeats it after its commit. The repetition lets a
 *     node that restarts without a commit index know that the activation is final
 * @param enrolled the members' store ids when library level 2 was activated: those stores may hold data without a
 *     history id. In the first entry, and until the log has a membership entry, the map holds the initial voters'
 *     stores instead (ADR 25)
 * @param initial whether this is the activation, not yet confirmed, by which a cluster's first leader raised the
 *     cluster to the level of {@link LibraryFeature#NEW_CLUSTER_MARK} or above
 * @param policyPaused whether an operator has paused the membership policy; only with
 *     {@link LibraryFeature#POLICY_PAUSE}
 * @param pinnedFormat whether the group's {@link #valueFormat} differs from the default format of its library level
 * @param hashEpoch changes only with {@link LibraryFeature#HASH_RESTARTS}
 */
public record GroupState(
        Levels levels,
        History history,
        boolean confirmed,
        SortedMap<NodeId, Long> enrolled,
        boolean initial,
        boolean policyPaused,
        boolean pinnedFormat,
        HashEpoch hashEpoch) {

    public static final GroupState BASELINE =
            new GroupState(Levels.BASELINE, History.NONE, true, Collections.emptySortedMap());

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

    /**
     * The first byte of the encoding. A release without feature levels stops when it meets a session entry with this
     * version.
     */
    private static final byte VERSION = 2;

    public GroupState(Levels levels, History history, boolean confirmed, SortedMap<NodeId, Long> enrolled) {
        this(levels, history, confirmed, enrolled, false, false, false, HashEpoch.FIRST);
    }

    /**
     * The state that this node's first entry would set; empty if the node supports no history ids. Releases without
     * feature levels ignore that entry's payload, so the group starts above the baseline only if no initial member can
     * run such a release. Only a sole member starts at its highest library level, because only that node knows that all
     * members support the level.
     *
     * @param lowest the lowest levels to start at. The caller must know that all initial members support them
     */
    public static Optional<GroupState> first(StoredState stored, SupportedLevels supported, Levels lowest) {
        if (!LibraryFeature.HISTORY_IDS.isActiveAt(supported.maxLibrary())) {
            return Optional.empty();
        }
        int application = Math.max(supported.minApplication(), lowest.application());
        int common = Math.max(lowest.library(), application > 1 ? LibraryFeature.HISTORY_IDS.level() : 1);
        int library = stored.initialMembership().members().size() == 1 ? supported.maxLibrary() : common;
        Levels levels = new Levels(library, application);
        // The id depends on the term. A leader that crashes can lose a first entry that other nodes have, but it keeps
        // its term, so its next first entry gets another id. The id also differs from the store id, because StoreMark
        // could not otherwise tell the history id from a plain mark.
        History history = History.of(
                (stored.identity().storeId() + 2 * (stored.hardState().currentTerm() + 1)) | 1);
        GroupState first = new GroupState(levels, history, true, Collections.emptySortedMap());
        return Optional.of(first.keeping(ValueFormat.STABLE, supported.maxLibrary()));
    }

    public GroupState withEnrolled(SortedMap<NodeId, Long> stores) {
        return new GroupState(levels, history, confirmed, stores, initial, policyPaused, pinnedFormat, hashEpoch);
    }

    /** Whether some member's log may still have an empty seat, which the enrolled map shows as a store id of 0 (ADR 25). */
    public boolean recordsOpenWindow() {
        return enrolled.containsValue(0L);
    }

    public GroupState withOpenWindow(boolean open) {
        SortedMap<NodeId, Long> stores = new TreeMap<>(enrolled);
        if (open) {
            stores.put(WINDOW_MARK, 0L);
        } else {
            stores.values().removeIf(store -> store == 0);
        }
        return withEnrolled(stores);
    }

    /** Whether the run holds only commands, with or without sessions, and so leaves the state as it is. */
    public static boolean isUnchangedBy(EntryRun run) {
        if (run.kind() != EntryKind.SESSION) {
            return run.kind() == EntryKind.COMMAND;
        }
        ByteBuffer view = run.encoded();
        for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
            if (run.showPayload(index, view).hasRemaining() && view.get() == VERSION) {
                return false;
            }
        }
        return true;
    }

    static boolean isActivation(EntryRun run, long index) {
        if (run.kind() != EntryKind.SESSION) {
            return false;
        }
        ByteBuffer payload = run.payload(index);
        return payload.hasRemaining() && payload.get(payload.position()) == VERSION;
    }

    public boolean requiresHistoryIds() {
        return LibraryFeature.HISTORY_IDS.isActiveAt(levels.library());
    }

    SessionScope sessionScope() {
        return new SessionScope(levels.library(), history.id());
    }

    public GroupState confirm() {
        return new GroupState(levels, history, true, enrolled, false, policyPaused, pinnedFormat, hashEpoch);
    }

    public GroupState withPolicyPaused(boolean paused) {
        return new GroupState(levels, history, confirmed, enrolled, initial, paused, pinnedFormat, hashEpoch);
    }

    public GroupState withHashEpoch(HashEpoch epoch) {
        return new GroupState(levels, history, confirmed, enrolled, initial, policyPaused, pinnedFormat, epoch);
    }

    /** The format of the keys and values in the application's data. A raised library level does not change it. */
    public ValueFormat valueFormat() {
        boolean stableLevel = ValueFormat.at(levels.library()) == ValueFormat.STABLE;
        return stableLevel == pinnedFormat ? ValueFormat.ORIGINAL : ValueFormat.STABLE;
    }

    /**
     * This state, pinned to the given value format if the level's default format differs. The format is not pinned if a
     * member runs an earlier release, which would write the default format anyway.
     *
     * @param commonLibrary the highest library level that all members support, as far as is known
     */
    public GroupState keeping(ValueFormat format, int commonLibrary) {
        boolean pinned = LibraryFeature.PINNED_VALUE_FORMAT.isActiveAt(commonLibrary)
                && format != ValueFormat.at(levels.library());
        return new GroupState(levels, history, confirmed, enrolled, initial, policyPaused, pinned, hashEpoch);
    }

    /**
     * This activation, marked as {@link #initial} if it raises {@code current} to the level of
     * {@link LibraryFeature#NEW_CLUSTER_MARK} or above. Only a cluster's first leader calls this.
     */
    public GroupState byFirstLeader(GroupState current) {
        boolean crosses = !LibraryFeature.NEW_CLUSTER_MARK.isActiveAt(current.levels.library())
                && LibraryFeature.NEW_CLUSTER_MARK.isActiveAt(levels.library());
        return new GroupState(levels, history, confirmed, enrolled, crosses, policyPaused, pinnedFormat, hashEpoch);
    }

    /** Whether the entry at {@code index}, which holds this state, shows that no earlier release has ever run the cluster. */
    boolean completesBootstrap(long index) {
        return initial || (index == 1 && LibraryFeature.NEW_CLUSTER_MARK.isActiveAt(levels.library()));
    }

    /**
     * The state after an entry, if the entry changes it.
     *
     * @param previousTerm the term of the preceding entry
     * @throws IllegalArgumentException if this release does not understand the entry
     */
    public Optional<GroupState> after(EntryRun run, long index, long previousTerm) {
        if (isActivation(run, index)) {
            GroupState next = decode(run.payload(index));
            return Optional.of(next.enrolled.equals(enrolled) ? next.withEnrolled(enrolled) : next); // keeps one copy
        }
        if (run.kind() == EntryKind.NO_OP && run.payload(index).hasRemaining()) {
            GroupState first = decode(run.payload(index));
            return index == 1 ? Optional.of(first) : Optional.empty();
        }
        // A leader starts its term with a no-op, so a membership that starts a term was forced offline.
        if (run.kind() == EntryKind.MEMBERSHIP && run.term() > previousTerm && history.exists()) {
            History fork = history.forkAt(new LogPosition(index, run.term()), previousTerm, run.copyOfPayload(index));
            return Optional.of(
                    new GroupState(levels, fork, true, enrolled, false, policyPaused, pinnedFormat, hashEpoch));
        }
        return Optional.empty();
    }

    public byte[] encode() {
        SortedMap<NodeId, Long> members = new TreeMap<>(enrolled);
        int flags = (initial ? INITIAL : confirmed ? CONFIRMED : 0) | (policyPaused ? PAUSED : 0);
        if (pinnedFormat && valueFormat() == ValueFormat.STABLE) {
            members.put(PINNED_MARK, 0L);
        } else if (pinnedFormat) {
            flags |= PINNED;
        }
        flags |= hashEpoch.isRestarted() ? RESTARTED : 0;
        int epochBytes = hashEpoch.isRestarted() ? HashEpoch.BYTES : 0;
        ByteBuffer out = ByteBuffer.allocate(
                2 + 3 * Integer.BYTES + history.sizeBytes() + members.size() * 2 * Long.BYTES + epochBytes);
        out.put(VERSION).put((byte) flags).putInt(levels.library()).putInt(levels.application());
        history.writeTo(out);
        out.putInt(members.size());
        members.forEach((id, store) -> out.putLong(id.value()).putLong(store));
        if (hashEpoch.isRestarted()) {
            hashEpoch.writeTo(out);
        }
        return out.array();
    }

    /** Throws {@link IllegalArgumentException} unless the bytes are exactly what {@link #encode} writes. */
    public static GroupState decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.slice();
        try {
            byte version = in.get();
            byte flags = in.get();
            int stage = flags & ~(PAUSED | PINNED | RESTARTED);
            Levels levels = new Levels(in.getInt(), in.getInt());
            History history = History.readFrom(in);
            SortedMap<NodeId, Long> enrolled = new TreeMap<>();
            for (int left = in.getInt(); left > 0; left--) {
                enrolled.put(NodeId.of(in.getLong()), in.getLong());
            }
            // A leader of an earlier release may carry PINNED_MARK over to level 3, where the mark means nothing.
            boolean marked =
                    ValueFormat.at(levels.library()) == ValueFormat.ORIGINAL && enrolled.remove(PINNED_MARK) != null;
            GroupState state = new GroupState(
                    levels,
                    history,
                    stage == CONFIRMED,
                    SmallMap.copyOf(enrolled),
                    stage == INITIAL,
                    (flags & PAUSED) != 0,
                    marked || (flags & PINNED) != 0,
                    (flags & RESTARTED) == 0 ? HashEpoch.FIRST : HashEpoch.readFrom(in));
            if (!ByteBuffer.wrap(state.encode()).equals(bytes)) {
                throw new IllegalArgumentException("unknown encoding of feature levels, version " + version);
            }
            return state;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "unknown encoding of feature levels, " + bytes.remaining() + " bytes", e);
        }
    }
}
