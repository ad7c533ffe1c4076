package io.balsa.raft.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.async.ThreadLevels;
import io.balsa.raft.level.LibraryFeature;
import java.util.Map;
import java.util.OptionalInt;
import java.util.WeakHashMap;

/**
 * Lists the replicas in this JVM whose state machines run below the latest library level (ADR 207). An application's own thread may be
 * working for one of them, and must then behave as earlier releases did. Thread-safe.
 */
public final class OlderStates {

    // The keys are weak, because a simulated crash does not stop its node. Guarded by itself.
    private static final Map<ChangeScope, Integer> LEVELS = new WeakHashMap<>();

    private OlderStates() {}

    static void setLevel(ChangeScope scope, int level) {
        synchronized (LEVELS) {
            var unused = level < Levels.LATEST_LIBRARY ? LEVELS.put(scope, level) : LEVELS.remove(scope);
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

    /** The level of a listed replica that is running a command at the same index. A wrapper may have made this command from that one. */
    static OptionalInt levelOf(Command command) {
        synchronized (LEVELS) {
            return LEVELS.entrySet().stream()
                    .filter(entry -> entry.getKey().isApplying(command.index()))
                    .mapToInt(Map.Entry::getValue)
                    .findAny();
        }
    }
}
