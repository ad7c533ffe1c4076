package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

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

    /** Gives {@code Double.MIN_VALUE} the digits that the golden checksums were computed with (ADR 199). */
    static byte[] withOlderDigits(byte[] json) {
        return SHORTENS_DIGITS
                ? new String(json, ISO_8859_1).replace("5.0E-324", "4.9E-324").getBytes(ISO_8859_1)
                : json;
    }
}
