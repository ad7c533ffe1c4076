package io.balsa.raft.runtime.request;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread queue many proposals before it wakes their consensus agents. Otherwise the first few would start a round
 * alone, and the rest would need another. An agent that runs for another reason takes the proposals earlier.
 */
public final class DeferredWakeups {

    private static final ThreadLocal<@Nullable Map<Object, Runnable>> BY_AGENT = new ThreadLocal<>();

    private DeferredWakeups() {}

    /** Runs the action, which must not wait for its own proposals, and then wakes each of their agents once. */
    public static void during(Runnable action) {
        Map<Object, Runnable> wakeups = new LinkedHashMap<>();
        BY_AGENT.set(wakeups);
        try {
            action.run();
        } finally {
            BY_AGENT.remove();
            wakeups.values().forEach(Runnable::run);
        }
    }

    /** Whether the calling thread is inside {@link #during}, which then runs the wake-up. */
    public static boolean defer(Object agent, Runnable wakeup) {
        Map<Object, Runnable> wakeups = BY_AGENT.get();
        if (wakeups != null) {
            wakeups.putIfAbsent(agent, wakeup);
        }
        return wakeups != null;
    }
}
