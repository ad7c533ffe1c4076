package io.balsa.raft.testkit.membership;

import io.balsa.raft.testkit.Draws;
import java.time.Duration;

/** The kind of address at which a run's nodes reach each other. The times are those of the HTTP transport with default settings. */
enum Addressing {
    /** The kernel reports a dead process at once. */
    LOOPBACK(Duration.ofSeconds(3)),
    /** Packets to a dead process may vanish. */
    IP(Duration.ofSeconds(10)),
    /** Like {@link #IP}, and each process caches its lookups. */
    NAME(Duration.ofSeconds(40));

    final Duration reconnectTime;

    Addressing(Duration reconnectTime) {
        this.reconnectTime = reconnectTime;
    }

    static Addressing draw(Draws draws) {
        return draws.chance(0.7) ? LOOPBACK : draws.chance(0.6) ? IP : NAME;
    }

    /** How much longer than five election timeouts an empty node listens before it bootstraps. */
    long extraListeningNanos() {
        return reconnectTime.toNanos() - 4 * Template.TIMEOUT;
    }
}
