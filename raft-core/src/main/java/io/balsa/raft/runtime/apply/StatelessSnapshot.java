package io.balsa.raft.runtime.apply;

import io.balsa.raft.SnapshotWriter;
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
