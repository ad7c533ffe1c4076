package io.balsa.raft.examples.kvstore.state;

import java.util.OptionalLong;

/**
 * A stored value and its expiry.
 *
 * @param value the value
 * @param expiresAt the log time at which the entry expires, in milliseconds since 1970, or {@link #NEVER}
 */
public record KvEntry(Bytes value, long expiresAt) {

    public static final long NEVER = Long.MAX_VALUE;

    static KvEntry lasting(Bytes value) {
        return new KvEntry(value, NEVER);
    }

    boolean isExpiredAt(long millis) {
        return expiresAt <= millis;
    }

    /** Returns the remaining time to live, or empty if the entry never expires. */
    public OptionalLong ttlMillis(long now) {
        return expiresAt == NEVER ? OptionalLong.empty() : OptionalLong.of(expiresAt - now);
    }
}
