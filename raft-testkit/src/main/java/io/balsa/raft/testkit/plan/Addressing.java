package io.balsa.raft.testkit.plan;

import io.balsa.raft.testkit.draws.Draws;
import java.time.Duration;

/** The kind of address at which self-managed nodes reach each other. The times are those of the HTTP transport with default settings. */
public enum Addressing {
    /** The kernel reports a dead process at once. */
    LOOPBACK(Duration.ofSeconds(3)),
    /** Packets to a dead process may vanish. */
    IP(Duration.ofSeconds(10)),
    /** Like {@link #IP}, and each process caches the results of its name lookups. */
    NAME(Duration.ofSeconds(40));

    /** The longest time that a running node needs to reach a peer that has just started. */
    public final Duration reconnectTime;

    Addressing(Duration reconnectTime) {
        this.reconnectTime = reconnectTime;
    }

    static Addressing of(long seed) {
        Draws draws = Draws.stream(seed, "addressing");
        return draws.chance(0.7) ? LOOPBACK : draws.chance(0.6) ? IP : NAME;
    }
}
