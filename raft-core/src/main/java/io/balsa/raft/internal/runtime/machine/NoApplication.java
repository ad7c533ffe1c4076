package io.balsa.raft.internal.runtime.machine;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import java.io.InputStream;
import java.util.Optional;

/** What a witness has in place of a state machine. */
public final class NoApplication implements StateMachine {

    /** A witness runs at every application level, so it holds up no deployment. */
    public static SupportedLevels levels(SupportedLevels declared) {
        return new SupportedLevels(declared.maxLibrary(), 1, Integer.MAX_VALUE);
    }

    @Override
    public byte[] apply(Command command) {
        throw new AssertionError("a witness executes no command");
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        return Optional.of(_ -> {});
    }

    @Override
    public void restore(InputStream in) {}
}
