package io.balsa.raft.version;

/**
 * The number of this release, which the build takes from the property {@code balsa.release}. Releases share one Maven version, so only the
 * number tells them apart. Thread-safe.
 */
public final class Release {

    private static final int NUMBER = LibraryVersions.releaseOfCore();

    private Release() {}

    /** The release of raft-core; 0 if the application's packaging has dropped the file that names it. */
    public static int number() {
        return NUMBER;
    }

    /** The release for a message, such as {@code release 7}. */
    public static String name() {
        return NUMBER == 0 ? "release unknown" : "release " + NUMBER;
    }
}
