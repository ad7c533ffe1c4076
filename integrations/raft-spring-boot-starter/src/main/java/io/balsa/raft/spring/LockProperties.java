package io.balsa.raft.spring;

import io.balsa.raft.text.Durations;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the lock registry.
 *
 * @param timeToLive How long the locks of the LockRegistry outlive their process, from 500ms to 24h.
 */
@ConfigurationProperties(prefix = LockProperties.PREFIX, ignoreUnknownFields = false)
record LockProperties(@DefaultValue("10s") String timeToLive) {

    static final String PREFIX = "balsa.locks";

    /** Checks the range at startup, because the coordinator sees the value only at the first lock. */
    Duration timeToLiveDuration() {
        try {
            Duration parsed = Durations.parse(timeToLive.strip());
            if (parsed.compareTo(Duration.ofMillis(500)) < 0 || parsed.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException("it must be 500ms to 24h, but is " + timeToLive);
            }
            return parsed;
        } catch (IllegalArgumentException e) {
            throw RaftProperties.invalid(PREFIX + ".time-to-live", e);
        }
    }
}
