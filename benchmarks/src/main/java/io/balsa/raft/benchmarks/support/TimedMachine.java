package io.balsa.raft.benchmarks.support;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TimedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** A state machine with one deadline, which each command postpones, as it would renew a lease. */
public final class TimedMachine implements TimedStateMachine {

    private static final byte[] NO_RESULT = {};
    private static final long TIMEOUT_MILLIS = 10_000;

    private long deadline = Long.MAX_VALUE;

    @Override
    public byte[] apply(Command command) {
        deadline = command.time() + TIMEOUT_MILLIS;
        return NO_RESULT;
    }

    @Override
    public long nextDeadline() {
        return deadline;
    }

    @Override
    public void advance(long now) {
        if (now >= deadline) {
            deadline = Long.MAX_VALUE;
        }
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        long copy = deadline;
        return Optional.of(out -> new DataOutputStream(out).writeLong(copy));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        deadline = new DataInputStream(in).readLong();
    }
}
