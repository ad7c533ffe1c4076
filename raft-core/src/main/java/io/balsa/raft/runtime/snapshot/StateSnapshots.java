package io.balsa.raft.runtime.snapshot;

import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.Levels;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotSource;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Captures and restores a state machine as either a stream or a file set. Apply thread only. */
public final class StateSnapshots {

    private StateSnapshots() {}

    /** A capture that the cluster's level allows to be stored as a file set. */
    public record FileSet(FileCapture capture) implements SnapshotWriter {

        @Override
        public void writeTo(OutputStream out) throws IOException {
            capture.writeTo(out);
        }

        @Override
        public void close() {
            capture.close();
        }
    }

    /** Captures the state in the form that the levels at the applied index allow. */
    public static Optional<SnapshotWriter> capture(StateMachine machine, Levels levels) {
        if (machine instanceof FileSnapshots files
                && LibraryFeature.FILE_SETS.isActiveAt(levels.library())
                && files.capturesFiles()) {
            try {
                return Optional.of(new FileSet(files.capture()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return machine.snapshot();
    }

    /** Restores the state from {@code content}, which was opened on {@code source}. */
    public static void restore(StateMachine machine, SnapshotContent.Opened content, SnapshotSource source)
            throws IOException {
        if (machine instanceof FileSnapshots files) {
            restoreFiles(files, content, source);
        } else if (content.files().isPresent()) {
            throw new IOException("the snapshot is a file set, but this node's state machine does not implement"
                    + " FileSnapshots; run the version of the application that wrote it");
        } else {
            machine.restore(content.state());
        }
    }

    private static void restoreFiles(FileSnapshots machine, SnapshotContent.Opened content, SnapshotSource source)
            throws IOException {
        PushbackInputStream in = new PushbackInputStream(content.state(), FileManifest.PREFIX_BYTES);
        if (content.files().isPresent()) {
            machine.restore(new SnapshotFiles(content.files().get(), in, source::link));
        } else if (SnapshotContent.isFileSet(in)) {
            // The default snapshot() wrote this, and restore(InputStream) may be overridden for an older format.
            machine.restore(new SnapshotFiles(FileManifest.read(in).entries(), in, SnapshotFiles.Linker.NONE));
        } else {
            machine.restore(in);
        }
    }
}
