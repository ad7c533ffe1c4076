package io.balsa.raft.internal.shared.session;

import io.balsa.raft.internal.shared.version.LibraryFeature;

/**
 * The replicated state outside a {@link SessionTable} that decides what an entry does to it.
 *
 * @param libraryLevel the library level at that entry
 * @param historyId the history id at that entry
 */
public record SessionScope(int libraryLevel, long historyId) {

    /** The rules of library level 1. */
    public static final SessionScope BASELINE = new SessionScope(1, 0);

    /** Set in every id that is bound to a history, and in no log index. */
    private static final long BOUND = 1L << 62;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Whether a command takes space from the least recently used sessions when a shared limit is reached (ADR 80). */
    public boolean reclaimsResults() {
        return LibraryFeature.RECLAIMED_RESULTS.isActiveAt(libraryLevel);
    }

    /** Whether session ids depend on the history, and sessions end with it (ADR 81). */
    public boolean bindsSessions() {
        return LibraryFeature.BOUND_SESSIONS.isActiveAt(libraryLevel);
    }

    /** The id of the session that is opened at this index. A history counts its ids from an offset of its own. */
    long idAt(long index) {
        return bindsSessions() ? BOUND | ((((historyId * GOLDEN_RATIO) >>> 2) + index) & (BOUND - 1)) : index;
    }

    /** Whether this session id is bound to a history, so that no other history gives it out. */
    public static boolean isBound(long sessionId) {
        return sessionId >= BOUND;
    }
}
