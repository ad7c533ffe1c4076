package io.balsa.raft.examples.production;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A state machine that returns a unique invoice number for each command. */
final class Numbers implements StateMachine {

    private long last;

    @Override
    public byte[] apply(Command command) {
        last++;
        return encode(last);
    }

    /** Returns the highest number issued so far. Call it inside a read. */
    long last() {
        return last;
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] captured = encode(last);
        return Optional.of(out -> out.write(captured));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        last = decode(in.readNBytes(Long.BYTES));
    }

    private static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Decodes the number in a command's result. */
    static long decode(byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }
}
