package io.balsa.raft.session;

/**
 * The replicated state outside a {@link SessionTable} that decides what an entry does to it.
 *
 * @param libraryLevel the library level at that entry
 */
public record SessionScope(int libraryLevel) {

    /** The rules of the releases before {@link #LEVEL}. */
    public static final SessionScope BASELINE = new SessionScope(1);

    /** The library level that changes the rules. */
    public static final int LEVEL = 3;

    /** Whether a command takes space from the least recently used sessions when a shared limit is reached (ADR 80). */
    public boolean reclaimsResults() {
        return libraryLevel >= LEVEL;
    }
}
