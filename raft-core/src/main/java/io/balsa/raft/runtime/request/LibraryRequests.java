package io.balsa.raft.runtime.request;

import java.util.function.Supplier;

/**
 * Marks the requests that the library makes for itself, such as an endpoint's or a coordinator's. Their callbacks never block, so a node
 * or client completes them on its own thread instead of queueing them behind the application's callbacks (ADR 66).
 */
public final class LibraryRequests {

    private static final ThreadLocal<Boolean> ACTIVE = ThreadLocal.withInitial(() -> false);

    private LibraryRequests() {}

    /** Marks the requests that the action makes on this thread. Their futures must not reach the application. */
    public static <T> T during(Supplier<T> action) {
        Boolean before = ACTIVE.get();
        ACTIVE.set(true);
        try {
            return action.get();
        } finally {
            ACTIVE.set(before);
        }
    }

    /** Whether the calling thread is inside {@link #during}. */
    public static boolean isActive() {
        return ACTIVE.get();
    }
}
