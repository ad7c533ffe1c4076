package io.balsa.raft.internal.shared.session;

/**
 * The limits of a session table. They decide which commands run, so they must be the same on every server at all times:
 * changing {@link #STANDARD} requires a new format version.
 *
 * @param maxSessions the number of sessions; opening another evicts the least recently used
 * @param maxUnacknowledged how far a client's sequence numbers may run ahead of its acknowledgements before its
 *     commands are refused
 * @param maxUnacknowledgedInAll the number of results in all sessions; further commands are refused, unless the table
 *     {@linkplain SessionScope#reclaimsResults reclaims results}
 * @param maxResultBytes the result bytes per session; further results are recorded without their bytes
 * @param maxResultBytesInAll the result bytes in all sessions, with the same effect unless the table reclaims results
 */
public record SessionLimits(
        int maxSessions,
        int maxUnacknowledged,
        int maxUnacknowledgedInAll,
        int maxResultBytes,
        int maxResultBytesInAll) {

    /**
     * The limits that every server uses. A full table takes about 20 MiB: 8 MiB of results, and the overhead of 65536
     * records. It is outside the memory budget, which may differ between servers.
     */
    public static final SessionLimits STANDARD = new SessionLimits(4096, 1024, 1 << 16, 1 << 20, 1 << 23);

    public SessionLimits {
        if (maxSessions < 1
                || maxUnacknowledged < 1
                || maxUnacknowledgedInAll < 1
                || maxResultBytes < 0
                || maxResultBytesInAll < 0) {
            throw new IllegalArgumentException("session limits are too small");
        }
    }
}
