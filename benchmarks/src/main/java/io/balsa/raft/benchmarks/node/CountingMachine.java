package io.balsa.raft.benchmarks.node;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** A state machine that counts commands. It supports snapshots so that log growth does not skew results. */
final class CountingMachine implements StateMachine {

    private static final byte[] NO_RESULT = {};

    private final ApplyCost cost = new ApplyCost();
    private long commands;

    @Override
    public byte[] apply(Command command) {
        cost.pay();
        commands++;
        return NO_RESULT;
    }

    ApplyCost cost() {
        return cost;
    }

    /** How many it has applied; called where commands are applied. */
    long commands() {
        return commands;
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        long now = commands;
        return Optional.of(out -> new DataOutputStream(out).writeLong(now));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        commands = new DataInputStream(in).readLong();
    }
}
