package io.balsa.raft.jackson;

import tools.jackson.databind.cfg.PackageVersion;

/** What the Jackson on the class path is known to do. The soak runs these tests on the oldest and the newest version. */
final class JacksonVersion {

    private static final int MINOR = PackageVersion.VERSION.getMinorVersion();

    static final boolean READS_ABSENT_ATOMIC_REFERENCES = MINOR >= 1;
    static final boolean READS_DATES_OF_ANY_YEAR = MINOR >= 1;
    static final boolean FILLS_IN_PRIMITIVES = MINOR >= 2;
    static final boolean SHORTENS_DIGITS = MINOR >= 3;
    static final boolean KEEPS_TYPES_OF_VIEWS = MINOR >= 3;

    private JacksonVersion() {}
}
