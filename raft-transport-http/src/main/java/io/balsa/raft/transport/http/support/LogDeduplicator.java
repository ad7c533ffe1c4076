package io.balsa.raft.transport.http.support;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the last logged state of each subject, so that only changes are logged and not every retry. Evicts the
 * least recently used subject when full. Thread-safe.
 */
public final class LogDeduplicator {

    private static final int MAX_SUBJECTS = 256;

    private final Map<String, String> lastStates = new LinkedHashMap<>();

    /** Records the subject's state, and returns whether it differs from the previous one. */
    public synchronized boolean hasChanged(String subject, String state) {
        boolean changed = !state.equals(lastStates.remove(subject));
        if (lastStates.size() == MAX_SUBJECTS) {
            lastStates.remove(lastStates.keySet().iterator().next());
        }
        lastStates.put(subject, state);
        return changed;
    }

    /** Forgets the subject, so that its next state counts as a change. */
    public synchronized void forget(String subject) {
        lastStates.remove(subject);
    }
}
