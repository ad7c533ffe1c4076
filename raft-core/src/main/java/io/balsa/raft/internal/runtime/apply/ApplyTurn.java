package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.Clock;
import org.jspecify.annotations.Nullable;

/** Limits how long one cycle applies commands, so that a long run delays neither results nor other groups. Apply thread only. */
final class ApplyTurn {

    /** After this many commands of a turn, the clock is read only once per that many. */
    private static final int STRIDE = 16;

    private final @Nullable Clock clock; // null if the turn has no time limit
    private long endNanos;
    private int commands;
    private boolean over;

    ApplyTurn(@Nullable Clock clock) {
        this.clock = clock;
    }

    /** For a database with its own thread, whose transactions should be large. */
    static ApplyTurn endless() {
        return new ApplyTurn(null);
    }

    void begin(long nowNanos, long lengthNanos) {
        endNanos = nowNanos + lengthNanos;
        commands = 0;
        over = false;
    }

    void afterCommand() {
        if (++commands < STRIDE || commands % STRIDE == 0) {
            checkTime();
        }
    }

    void checkTime() {
        over |= clock != null && clock.nanoTime() - endNanos >= 0;
    }

    void end() {
        over = true;
    }

    /** False until a command has been applied, so every turn makes progress. */
    boolean isOver() {
        return over;
    }
}
