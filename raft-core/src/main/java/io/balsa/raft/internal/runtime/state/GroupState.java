package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.internal.shared.session.SessionScope;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The feature levels and history as of a log index. The first no-op, activation entries and snapshots all carry this
 * state in the same encoding.
 *
 * @param confirmed false between an activation and the entry that repeats it after its commit. The repetition lets a
 *     node that restarts without a commit index know that the activation is final
 * @param initial whether this is the activation, not yet confirmed, by which a cluster's first leader raised the
 *     cluster to the level of {@link LibraryFeature#NEW_CLUSTER_MARK} or above; only releases 3 to 8 append one
 * @param policyPaused whether an operator has paused the membership policy; only with
 *     {@link LibraryFeature#POLICY_PAUSE}
 * @param pinnedFormat whether the group's {@link #valueFormat} differs from the default format of its library level
 * @param hashEpoch changes only with {@link LibraryFeature#HASH_RESTARTS}
 * @param skips empty without {@link LibraryFeature#LOGGED_SKIPS}
 */
public record GroupState(
        Levels levels,
        History history,
        boolean confirmed,
        KnownStores stores,
        boolean initial,
        boolean policyPaused,
        boolean pinnedFormat,
        HashEpoch hashEpoch,
        SkippedCommands skips) {

    public static final GroupState BASELINE =
            new GroupState(Levels.BASELINE, History.NONE, true, Collections.emptySortedMap());

    public GroupState(Levels levels, History history, boolean confirmed, SortedMap<NodeId, Long> storeIds) {
        this(
                levels,
                history,
                confirmed,
                new KnownStores(storeIds, false),
                false,
                false,
                false,
                HashEpoch.FIRST,
                SkippedCommands.NONE);
    }

    /**
     * The state that this node's first entry would set; empty if the node supports no history ids. Its library level is this node's
     * highest, which {@link #limitedTo} lowers to that of the other members.
     *
     * @param lowestApplication the lowest application level to start at. The caller must know that all initial members support it
     */
    public static Optional<GroupState> first(StoredState stored, SupportedLevels supported, int lowestApplication) {
        if (!LibraryFeature.HISTORY_IDS.isActiveAt(supported.maxLibrary())) {
            return Optional.empty();
        }
        int application = Math.max(supported.minApplication(), lowestApplication);
        Levels levels = new Levels(supported.maxLibrary(), application);
        // The id depends on the term. A leader that crashes can lose a first entry that other nodes have, but it keeps
        // its term, so its next first entry gets another id. The id also differs from the store id, because StoreMark
        // could not otherwise tell the history id from a plain mark.
        History history = History.of(
                (stored.identity().storeId() + 2 * (stored.hardState().currentTerm() + 1)) | 1);
        return Optional.of(new GroupState(levels, history, true, Collections.emptySortedMap()));
    }

    /** This {@linkplain #first first} state, at a library level no higher than the given one. */
    public GroupState limitedTo(int library) {
        Levels limited = new Levels(Math.min(library, levels.library()), levels.application());
        return new GroupState(
                limited, history, confirmed, stores, initial, policyPaused, pinnedFormat, hashEpoch, skips);
    }

    public GroupState withStores(KnownStores known) {
        return new GroupState(levels, history, confirmed, known, initial, policyPaused, pinnedFormat, hashEpoch, skips);
    }

    public GroupState withInitialStores(SortedMap<NodeId, Long> storeIds) {
        return withStores(new KnownStores(storeIds, false));
    }

    /** The stores that hold the seats until the log has a membership entry; none if an earlier release began the log. */
    public SortedMap<NodeId, Long> initialStores() {
        return history.upgraded() ? Collections.emptySortedMap() : stores.ids();
    }

    /**
     * The stores that may hold this history's data without its id. There are none below library level 2, where they could make an earlier
     * release trust another history.
     */
    public SortedMap<NodeId, Long> enrolledStores() {
        return requiresHistoryIds() ? stores.ids() : Collections.emptySortedMap();
    }

    /** Whether the run holds only commands, with or without sessions, and so leaves the state and the verdicts as they are. */
    public static boolean isUnchangedBy(EntryRun run) {
        if (run.kind() != EntryKind.SESSION) {
            return run.kind() == EntryKind.COMMAND;
        }
        ByteBuffer view = run.encoded();
        for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
            byte version = run.showPayload(index, view).hasRemaining() ? view.get() : 0;
            if (version == GroupStateCodec.VERSION || VerdictEntry.isVersion(version)) {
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
        return payload.hasRemaining() && payload.get(payload.position()) == GroupStateCodec.VERSION;
    }

    public boolean requiresHistoryIds() {
        return LibraryFeature.HISTORY_IDS.isActiveAt(levels.library());
    }

    SessionScope sessionScope() {
        return new SessionScope(levels.library(), history.id());
    }

    public GroupState confirm() {
        return new GroupState(levels, history, true, stores, false, policyPaused, pinnedFormat, hashEpoch, skips);
    }

    public GroupState withPolicyPaused(boolean paused) {
        return new GroupState(levels, history, confirmed, stores, initial, paused, pinnedFormat, hashEpoch, skips);
    }

    public GroupState withHashEpoch(HashEpoch epoch) {
        return new GroupState(levels, history, confirmed, stores, initial, policyPaused, pinnedFormat, epoch, skips);
    }

    public GroupState withSkips(SkippedCommands next) {
        return new GroupState(levels, history, confirmed, stores, initial, policyPaused, pinnedFormat, hashEpoch, next);
    }

    /** The format of the keys and values in the application's data. A raised library level does not change their encoding. */
    public ValueFormat valueFormat() {
        boolean stableLevel = ValueFormat.at(levels.library()).isStable();
        return (stableLevel == pinnedFormat ? ValueFormat.ORIGINAL : ValueFormat.STABLE).withLevel(levels.library());
    }

    /** This state, pinned to the given value format if the level's default format differs. */
    public GroupState keeping(ValueFormat format) {
        boolean pinned = format.isStable() != ValueFormat.at(levels.library()).isStable();
        return new GroupState(levels, history, confirmed, stores, initial, policyPaused, pinned, hashEpoch, skips);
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
            GroupState entry = decode(run.payload(index));
            // The leader may have appended the entry before it made a skip that precedes the entry.
            GroupState next = entry.withSkips(skips.logging(entry.skips.logged()));
            return Optional.of(next.stores.equals(stores) ? next.withStores(stores) : next); // keeps one copy
        }
        if (run.kind() == EntryKind.NO_OP && run.payload(index).hasRemaining()) {
            GroupState first = decode(run.payload(index));
            return index == 1 ? Optional.of(first) : Optional.empty();
        }
        // A leader starts its term with a no-op, so a membership that starts a term was forced offline.
        if (run.kind() == EntryKind.MEMBERSHIP && run.term() > previousTerm && history.exists()) {
            History fork = history.forkAt(new LogPosition(index, run.term()), previousTerm, run.copyOfPayload(index));
            return Optional.of(
                    new GroupState(levels, fork, true, stores, false, policyPaused, pinnedFormat, hashEpoch, skips));
        }
        return Optional.empty();
    }

    public byte[] encode() {
        return GroupStateCodec.encode(this);
    }

    /** Throws {@link IllegalArgumentException} unless the bytes are exactly what {@link #encode} writes. */
    public static GroupState decode(ByteBuffer bytes) {
        return GroupStateCodec.decode(bytes);
    }
}
