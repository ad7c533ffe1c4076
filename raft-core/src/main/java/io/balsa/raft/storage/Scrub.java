package io.balsa.raft.storage;

import java.util.Objects;
import java.util.Optional;

/**
 * The result of one step of {@link Storage#scrub}, the background verification of stored data.
 *
 * @param pauseNanos how long to wait before the next step; {@link Long#MAX_VALUE} to stop scrubbing
 * @param damage any corruption found; reported at every step until the corrupt data is replaced or deleted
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
     * @param lastIndex the index that a new snapshot must cover to make the corrupt entries obsolete. It is 0 if the
     *     corrupt data is a snapshot; that snapshot is then replaced by a newer one, or by another at the same position
     */
    public record Damage(String finding, long lastIndex) {

        public Damage {
            Objects.requireNonNull(finding, "finding");
        }
    }
}
