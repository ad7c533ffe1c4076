package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The replicas in this JVM that run below library level 6. Such a replica hangs if its command needs another thread to decode an absent
 * document (ADR 217). The set decides no value. Thread-safe.
 */
public final class OlderStates {

    // Weak, because a simulated crash does not stop its node.
    private static final Set<ChangeScope> SCOPES =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private OlderStates() {}

    static void setListed(ChangeScope scope, boolean isListed) {
        var _ = isListed ? SCOPES.add(scope) : SCOPES.remove(scope);
    }

    /** Whether this thread reads an absent document as empty. A thread without a state always does. */
    public static boolean readsAbsentAsEmpty() {
        int level = Call.current().stateLevel();
        if (level != Call.NO_LEVEL) {
            return LibraryFeature.EMPTY_REFERENCES.isActiveAt(level);
        }
        for (ChangeScope older : SCOPES.toArray(new ChangeScope[0])) {
            older.threads().awaitEnd(older.threads().change(), "below library level 6, an absent Optional is decoded");
        }
        return true;
    }
}
