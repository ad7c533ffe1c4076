package io.balsa.raft.testkit.membership;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A state machine that lists its commands, and returns each one's position in the list, from 1. */
final class Journal implements StateMachine {

    final List<String> lines = new ArrayList<>();

    private final Runnable onCaptured;

    Journal(Runnable onCaptured) {
        this.onCaptured = onCaptured;
    }

    @Override
    public byte[] apply(Command command) {
        lines.add(new String(command.data(), StandardCharsets.UTF_8));
        return ByteBuffer.allocate(Integer.BYTES).putInt(lines.size()).array();
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        onCaptured.run();
        byte[] bytes = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        return Optional.of(out -> out.write(bytes));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        lines.clear();
        new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(lines::add);
    }
}
