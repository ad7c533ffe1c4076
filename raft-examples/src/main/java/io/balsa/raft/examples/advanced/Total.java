package io.balsa.raft.examples.advanced;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A sum that exposes lost or duplicated commands. */
final class Total implements StateMachine {

    private long total;

    /** Encodes a command that adds this amount. The command's result is the new total. */
    static byte[] add(long amount) {
        return ByteBuffer.allocate(Long.BYTES).putLong(amount).array();
    }

    long total() {
        return total;
    }

    @Override
    public byte[] apply(Command command) {
        total += command.buffer().getLong();
        return add(total);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] captured = add(total);
        return Optional.of(out -> out.write(captured));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        total = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).getLong();
    }
}
