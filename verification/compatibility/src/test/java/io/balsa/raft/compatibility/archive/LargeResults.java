package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A counter whose results are so large that those of two rounds exceed what all sessions may keep. */
final class LargeResults implements Application, StateMachine {

    private static final int RESULT_BYTES = 1_000_000;

    private long count;

    @Override
    public StateMachine machine() {
        return this;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands("a", "b", "c", "d", "e");
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("sequel");
    }

    @Override
    public List<String> state() {
        return List.of("count " + count);
    }

    @Override
    public byte[] apply(Command command) {
        return Arrays.copyOf(Texts.bytes(++count), RESULT_BYTES);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] captured = Texts.bytes(count);
        return Optional.of(out -> out.write(captured));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        count = Long.parseLong(Texts.text(in.readAllBytes()));
    }
}
