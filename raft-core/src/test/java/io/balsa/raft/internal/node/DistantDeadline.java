package io.balsa.raft.internal.node;

import io.balsa.raft.Command;
import io.balsa.raft.TimedStateMachine;

/** A state machine that shows its log time. Any command sets a deadline an hour ahead. */
public final class DistantDeadline implements TimedStateMachine {

    private long deadline = NO_DEADLINE;
    private volatile long time;

    public long time() {
        return time;
    }

    @Override
    public byte[] apply(Command command) {
        deadline = command.time() + 3_600_000;
        return new byte[0];
    }

    @Override
    public long nextDeadline() {
        return deadline;
    }

    @Override
    public void advance(long now) {
        time = now;
    }
}
