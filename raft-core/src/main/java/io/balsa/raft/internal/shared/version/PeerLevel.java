package io.balsa.raft.internal.shared.version;

/** The library level that every peer must support. A peer without it is refused (ADR 225). */
public final class PeerLevel {

    /** The highest level of release 9, which no earlier release has. */
    public static final int REQUIRED = 7;

    private PeerLevel() {}

    /** The level for a node with this highest level. Only a node that writes an old log for a test or an import has a lower one. */
    public static int requiredBy(int maxLibrary) {
        return Math.min(REQUIRED, maxLibrary);
    }
}
