package io.balsa.raft.internal.shared.access;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets a thread queue many proposals before it wakes their consensus agents. Otherwise the first few would start a round
 * alone, and the rest would need another. An agent that runs for another reason takes the proposals earlier. Not thread-safe.
 */
public final class DeferredWakeups implements AutoCloseable {

    private final Map<Object, Runnable> byAgent = new LinkedHashMap<>();

    public void defer(Object agent, Runnable wakeup) {
        byAgent.putIfAbsent(agent, wakeup);
    }

    /** Wakes each agent once. The thread must not wait for its proposals before this call. */
    @Override
    public void close() {
        byAgent.values().forEach(Runnable::run);
    }
}
