package io.balsa.raft.internal.shared.version;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The release of raft-core. Release N has the Maven version {@code 0.N.0}. Thread-safe. */
public final class Release {

    private static final String UNKNOWN = "unknown";
    private static final String VERSION = LibraryVersions.versionOfCore().orElse(UNKNOWN);
    private static final int NUMBER = numberOf(VERSION);

    private Release() {}

    /** The Maven version; {@code unknown} if the application's packaging has dropped the file that names it. */
    public static String version() {
        return VERSION;
    }

    /** The number in the {@linkplain #version version}; 0 if that is unknown. */
    public static int number() {
        return NUMBER;
    }

    /** The release for a message, such as {@code release 10}. */
    public static String name() {
        return "release " + (NUMBER == 0 ? UNKNOWN : NUMBER);
    }

    /** Returns 0 for any other text, such as the placeholder that an IDE has copied without filling it in. */
    static int numberOf(String version) {
        Matcher parts = Pattern.compile("0\\.(\\d{1,9})\\..+").matcher(version);
        return parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
    }
}
