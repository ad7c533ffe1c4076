package io.balsa.raft.drills.witness;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A state machine that keeps every command, in order. A command's result is its position, and a query returns the number of commands. */
class Journal implements StateMachine, QueryHandler {

    private final List<byte[]> commands = new ArrayList<>();
    private volatile boolean skewed;

    long timeMillis;

    /** The id that a command starts with, and its checksum. */
    static long fingerprintOf(byte[] command) {
        CRC32C checksum = new CRC32C();
        checksum.update(command);
        return (long) ByteBuffer.wrap(command).getInt() << Integer.SIZE | checksum.getValue();
    }

    static byte[] resultOf(int position) {
        return ByteBuffer.allocate(Integer.BYTES + 1).putInt(position).array();
    }

    @Override
    public byte[] apply(Command command) {
        byte[] result = resultOf(commands.size());
        result[Integer.BYTES] = (byte) (skewed ? 1 : 0);
        commands.add(command.data());
        return result;
    }

    /** From now on, the results differ from those of the other replicas, in the byte after the position. */
    void skew() {
        skewed = true;
    }

    List<Long> fingerprints() {
        return commands.stream().map(Journal::fingerprintOf).toList();
    }

    @Override
    public byte[] query(byte[] query) {
        return resultOf(commands.size());
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        return Optional.of(capture());
    }

    @Override
    public Optional<StateContents> captureContents() {
        SnapshotWriter writer = capture();
        return Optional.of(parts -> writer.writeTo(parts.apply("commands")));
    }

    private SnapshotWriter capture() {
        List<byte[]> copy = List.copyOf(commands);
        long capturedMillis = timeMillis;
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeLong(capturedMillis);
            out.writeInt(copy.size());
            for (byte[] command : copy) {
                out.writeInt(command.length);
                out.write(command);
            }
        };
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        timeMillis = in.readLong();
        commands.clear();
        for (int left = in.readInt(); left > 0; left--) {
            commands.add(in.readNBytes(in.readInt()));
        }
    }

    /** Always has a deadline, so its leader keeps recording the log time. */
    static final class Timed extends Journal implements TimedStateMachine {

        @Override
        public long nextDeadline() {
            return timeMillis + 200;
        }

        @Override
        public void advance(long now) {
            if (now < timeMillis) {
                throw new IllegalStateException("the log time fell from " + timeMillis + " to " + now);
            }
            timeMillis = now;
        }
    }
}
