package io.balsa.raft.internal.shared.adapter;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.IntPredicate;

/**
 * The replicas in this JVM. A thread without a state waits for their commands before a codec treats an unusual value otherwise than it
 * would on a command's own thread (ADR 234). The set decides no value. Thread-safe.
 */
public final class RunningStates {

    // Weak, because a simulated crash does not stop its node.
    private static final Set<ChangeScope> SCOPES =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private RunningStates() {}

    static void add(ChangeScope scope) {
        SCOPES.add(scope);
    }

    static void remove(ChangeScope scope) {
        SCOPES.remove(scope);
    }

    /** Waits for the open changes at these library levels. A change that waits for this thread in turn hangs. */
    public static void awaitChanges(IntPredicate levels, String use) {
        for (ChangeScope scope : SCOPES.toArray(new ChangeScope[0])) {
            if (levels.test(scope.libraryLevel())) {
                scope.threads().awaitEnd(scope.threads().change(), use);
            }
        }
    }
}
