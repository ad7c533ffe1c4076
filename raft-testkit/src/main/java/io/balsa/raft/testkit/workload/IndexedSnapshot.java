package io.balsa.raft.testkit.workload;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/** Prefixes a state machine's snapshot with the index of its last command, so that a restore can recover it. */
public final class IndexedSnapshot {

    /** Where a snapshot was captured, and by which build. */
    record Origin(Position position, Instance.Build build) {}

    private IndexedSnapshot() {}

    /** Captures a snapshot that begins with this index. */
    static Optional<SnapshotWriter> snapshot(StateMachine machine, long lastIndex) {
        return machine.snapshot().map(captured -> new Writer(captured, List.of(lastIndex)));
    }

    /** Captures a snapshot that begins with its {@link Origin}. */
    static Optional<SnapshotWriter> snapshot(Instance<?> instance, Position position) {
        List<Long> prefix = List.of(
                position.index(),
                (long) position.level(),
                position.advance(),
                instance.build() == Instance.Build.OLD ? 0L : 1L);
        return instance.machine().snapshot().map(captured -> new Writer(captured, prefix));
    }

    /** Reads the origin of a snapshot that this state machine is about to restore. */
    static Origin readOrigin(Instance<?> instance, InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        Position position = new Position(data.readLong(), (int) data.readLong(), data.readLong());
        Instance.Build build = data.readLong() == 0 ? Instance.Build.OLD : Instance.Build.NEW;
        return new Origin(position, instance.build() == Instance.Build.ONLY ? Instance.Build.ONLY : build);
    }

    /** Reads the index. The rest of the stream belongs to the state machine. */
    public static long readIndex(InputStream in) throws IOException {
        return new DataInputStream(in).readLong();
    }

    private record Writer(SnapshotWriter captured, List<Long> prefix) implements SnapshotWriter {

        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            for (long value : prefix) {
                data.writeLong(value);
            }
            data.flush();
            captured.writeTo(out);
        }

        @Override
        public void close() {
            captured.close();
        }
    }
}
