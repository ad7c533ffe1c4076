package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.FileCapture;
import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A capture that the cluster's level allows to be stored as a file set.
 *
 * @param writing must run whatever lists or reads the capture's files
 */
public record FileSet(FileCapture capture, Writing writing) implements SnapshotWriter {

    /** Code that reads a snapshot from the application. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException;
    }

    /** Runs work with the levels of the captured state. */
    @FunctionalInterface
    public interface Writing {
        void run(Work work) throws IOException;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        writing.run(() -> capture.writeTo(out));
    }

    @Override
    public void close() {
        capture.close();
    }
}
