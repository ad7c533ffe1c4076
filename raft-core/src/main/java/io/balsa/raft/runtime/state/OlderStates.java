package io.balsa.raft.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.async.ThreadLevels;
import io.balsa.raft.level.LibraryFeature;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Lists the replicas in this JVM whose state machines run below the latest library level (ADR 207). An application's own thread may be
 * working for one of them, and must then behave as earlier releases did. Thread-safe.
 */
public final class OlderStates {

    // The keys are weak, because a simulated crash does not stop its node. Both are guarded by the first.
    private static final Map<ChangeScope, Integer> LEVELS = new WeakHashMap<>();
    private static final Set<ChangeScope> LATEST = Collections.newSetFromMap(new WeakHashMap<>());

    private OlderStates() {}

    static void setLevel(ChangeScope scope, int level) {
        synchronized (LEVELS) {
            remove(scope);
            if (level < Levels.LATEST_LIBRARY) {
                LEVELS.put(scope, level);
            } else {
                LATEST.add(scope);
            }
        }
    }

    static void remove(ChangeScope scope) {
        synchronized (LEVELS) {
            LEVELS.remove(scope);
            LATEST.remove(scope);
        }
    }

    /** Whether the feature is active in this thread's state or, if no node has given the thread a state, in all states of this JVM. */
    public static boolean isActiveForThread(LibraryFeature feature) {
        int level = ThreadLevels.library();
        if (level != ThreadLevels.NONE) {
            return feature.isActiveAt(level);
        }
        synchronized (LEVELS) {
            return LEVELS.values().stream().allMatch(feature::isActiveAt);
        }
    }

    /**
     * The level of the older replica in whose open change a wrapper may have built this command. A replica at the same index comes first,
     * but a wrapper need not keep the index.
     */
    static OptionalInt levelOf(Command command) {
        OptionalInt atOtherIndex = OptionalInt.empty();
        synchronized (LEVELS) {
            for (Map.Entry<ChangeScope, Integer> older : LEVELS.entrySet()) {
                if (older.getKey().isApplying(command.index())) {
                    return OptionalInt.of(older.getValue());
                } else if (older.getKey().threads().isOpen()) {
                    atOtherIndex = OptionalInt.of(older.getValue());
                }
            }
            return atOtherIndex.isPresent() && LATEST.stream().noneMatch(scope -> scope.isApplying(command.index()))
                    ? atOtherIndex
                    : OptionalInt.empty();
        }
    }
}
