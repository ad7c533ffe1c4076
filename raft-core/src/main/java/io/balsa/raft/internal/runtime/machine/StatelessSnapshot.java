package io.balsa.raft.internal.runtime.machine;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.OutputStream;

/** The snapshot of a state machine that several groups share. It fails if it has content, so that each group keeps its own log. */
record StatelessSnapshot(SnapshotWriter view) implements SnapshotWriter {

    @Override
    public void writeTo(OutputStream out) throws IOException {
        Sink written = new Sink();
        view.writeTo(written);
        if (written.any) {
            throw new IOException(
                    "several groups share one state machine, which mixes their commands; create a new state machine"
                            + " for each group, and restart the host");
        }
    }

    @Override
    public void close() {
        view.close();
    }

    /** Whether the state machine's snapshot has a byte. */
    static boolean findsContent(StateMachine machine) {
        FirstByte sink = new FirstByte();
        try (SnapshotWriter view = machine.snapshot().orElse(_ -> {})) {
            view.writeTo(sink);
        } catch (IOException | RuntimeException _) {
            // Only content proves state. A snapshot that fails for another reason is reported when a group takes one.
        }
        return sink.written;
    }

    /** Stops a snapshot at its first byte. */
    private static final class FirstByte extends OutputStream {

        private boolean written;

        @Override
        public void write(int value) throws IOException {
            written = true;
            throw new IOException("the snapshot has content");
        }
    }

    private static final class Sink extends OutputStream {
        private boolean any;

        @Override
        public void write(int value) {
            any = true;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            any |= length > 0;
        }
    }
}
