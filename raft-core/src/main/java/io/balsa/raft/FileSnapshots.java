package io.balsa.raft;

import io.balsa.raft.storage.FileManifest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * A state machine whose snapshots are sets of files, such as a database checkpoint. The file storage hard-links immutable
 * files and keeps each distinct file once, and a transfer skips the files that the receiver has. Other storages and
 * exports hold the files as one stream. File sets are not compressed.
 *
 * <p>File sets need library level 2, which every new cluster has. Below that level the node calls {@link #snapshot},
 * whose default copies the captured files into a stream. An application that already has stream snapshots keeps its own
 * {@code snapshot} and {@code restore(InputStream)}, and overrides {@link #capturesFiles}.
 *
 * <p>A linked file loses its permissions for other users, because the store is private.
 */
public interface FileSnapshots extends StateMachine {

    /**
     * Captures exactly the state applied so far, on the apply thread. Commands wait, so leave slow work to
     * {@link FileCapture#files}.
     *
     * @throws IOException on failure; the node logs it and retries later
     */
    FileCapture capture() throws IOException;

    /**
     * Replaces all state with the files that any node captured, on the apply thread. A file may turn out to be corrupt while
     * it is read, so write all of them to a staging directory before replacing anything.
     *
     * @param files valid during this call only
     * @throws IOException on failure; the node stops
     * @throws CorruptStateException if the files fail the database's checks; the node fetches another snapshot from a peer
     */
    void restore(SnapshotFiles files) throws IOException;

    @Override
    default void restore(InputStream in) throws IOException {
        restore(new SnapshotFiles(FileManifest.read(in).entries(), in, SnapshotFiles.Linker.NONE));
    }

    /**
     * Whether the next snapshot is a file set; true by default. Return false while a member may run a version of the
     * application that cannot restore one, that is, until {@link #levelChanged} reports the level that introduces them.
     */
    default boolean capturesFiles() {
        return true;
    }

    @Override
    default Optional<SnapshotWriter> snapshot() {
        try {
            return Optional.of(capture());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
