package io.balsa.raft.benchmarks.node;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.SplittableRandom;

/** A state machine that counts commands. It supports snapshots so that log growth does not skew results. */
final class CountingMachine implements StateMachine {

    private static final byte[] NO_RESULT = {};

    private final ApplyCost cost = new ApplyCost();
    private long commands;
    private volatile int paddingMib;

    @Override
    public byte[] apply(Command command) {
        cost.pay();
        commands++;
        return NO_RESULT;
    }

    ApplyCost cost() {
        return cost;
    }

    /** Adds this much incompressible data to later snapshots. */
    void padSnapshots(int mib) {
        paddingMib = mib;
    }

    /** How many it has applied; called where commands are applied. */
    long commands() {
        return commands;
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        long now = commands;
        return Optional.of(out -> {
            new DataOutputStream(out).writeLong(now);
            for (int i = 0; i < paddingMib; i++) {
                byte[] padding = new byte[1 << 20];
                new SplittableRandom(i).nextBytes(padding);
                out.write(padding);
            }
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        commands = new DataInputStream(in).readLong();
        in.transferTo(OutputStream.nullOutputStream());
    }
}
