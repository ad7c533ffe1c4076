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

    private IndexedSnapshot() {}

    /** Captures a snapshot that begins with this index. */
    static Optional<SnapshotWriter> snapshot(StateMachine machine, long lastIndex) {
        return machine.snapshot().map(captured -> new Writer(captured, List.of(lastIndex)));
    }

    /** Captures a snapshot that begins with this position. Without log time, the index alone identifies it. */
    static Optional<SnapshotWriter> snapshot(StateMachine machine, Position position) {
        return Deadlines.usesTime(machine)
                ? machine.snapshot()
                        .map(captured -> new Writer(captured, List.of(position.index(), position.advances())))
                : snapshot(machine, position.index());
    }

    /** Reads the position of a snapshot of this state machine. */
    static Position readPosition(StateMachine machine, InputStream in) throws IOException {
        return new Position(readIndex(in), Deadlines.usesTime(machine) ? new DataInputStream(in).readLong() : 0);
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
