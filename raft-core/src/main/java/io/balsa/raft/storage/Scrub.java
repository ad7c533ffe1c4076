package io.balsa.raft.storage;

import java.util.Objects;
import java.util.Optional;

/**
 * The result of one {@link Storage#scrub} step.
 *
 * @param pauseNanos how long to wait before the next step; {@link Long#MAX_VALUE} for ever
 * @param damage any corruption found; reported at every step until it is gone
 */
public record Scrub(long pauseNanos, Optional<Damage> damage) {

    /** Disables scrubbing. */
    public static final Scrub NEVER = new Scrub(Long.MAX_VALUE, Optional.empty());

    public Scrub {
        if (pauseNanos < 0) {
            throw new IllegalArgumentException("pauseNanos is negative: " + pauseNanos);
        }
        Objects.requireNonNull(damage, "damage");
    }

    /**
     * Corruption in previously written data.
     *
     * @param finding a description for operators
     * @param lastIndex a snapshot up to this index makes the corrupt data obsolete; 0 if a snapshot is corrupt, which
     *     any newer one replaces, or one committed again at the same position
     */
    public record Damage(String finding, long lastIndex) {

        public Damage {
            Objects.requireNonNull(finding, "finding");
        }
    }
}
