package io.balsa.raft.runtime.snapshot;

import io.balsa.raft.FileCapture;
import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;

/** A capture that the cluster's level allows to be stored as a file set. */
public record FileSet(FileCapture capture) implements SnapshotWriter {

    /** Code that reads a snapshot from the application. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        capture.writeTo(out);
    }

    @Override
    public void close() {
        capture.close();
    }
}
