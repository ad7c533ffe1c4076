package io.balsa.raft.storage.file;

import java.time.Instant;

/**
 * The term in which a restore or a forced membership begins its history (ADR 181).
 *
 * <p>The <em>clock's term</em> grows by one each second, which is faster than a cluster holds elections. A restore starts in that term, and
 * a force does not pass it. It is therefore above the terms of every earlier history, of which a backup knows nothing.
 *
 * @param now the time of the fork
 */
record ForkTerms(Instant now) {

    /** The Unix time of the clock's term 0, in November 2023. A later release must never raise it. */
    private static final long FIRST_SECOND = 1_700_000_000;

    /** Without a usable clock: more elections than a cluster is expected to hold between a backup and its loss. */
    private static final long SKIPPED_BY_RESTORE = 1_000_000;

    /** More elections than a survivor is expected to miss. */
    private static final long SKIPPED_BY_SURVIVOR = 10_000;

    /** A peer's stamp clamps a term to 2³¹ − 1, so the terms from here on are left to elections. */
    private static final long MAX_SKIPPED_TERM = 2_000_000_000;

    /** The term of a restore whose source has reached {@code highest}. */
    long ofRestore(long highest) {
        return isClockUsable(highest) ? clockTerm() : skip(highest, SKIPPED_BY_RESTORE);
    }

    /** The term of a forced survivor that has reached {@code highest}. */
    long ofSurvivor(long highest) {
        long skipped = skip(highest, SKIPPED_BY_SURVIVOR);
        return isClockUsable(highest) ? Math.min(skipped, clockTerm()) : skipped;
    }

    private long clockTerm() {
        return now.getEpochSecond() - FIRST_SECOND;
    }

    private boolean isClockUsable(long highest) {
        return highest < clockTerm() && clockTerm() <= MAX_SKIPPED_TERM;
    }

    private static long skip(long highest, long terms) {
        return Math.max(highest + 1, Math.min(highest + terms, MAX_SKIPPED_TERM));
    }
}
