package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.io.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A snapshot that is being written under a temporary name. After a failure the file is deleted, to free its space. */
final class SnapshotDraft implements SnapshotSink {

    private final Snapshots snapshots;
    private final String file;
    private final SnapshotInfo expected;
    private final boolean fromLeader;
    private final DraftWriter writer;
    private Optional<SnapshotInfo> fileSet = Optional.empty();
    private boolean open = true;

    /**
     * Creates a draft in this file.
     *
     * @param expected the metadata; its size and checksum are known only if {@code fromLeader} is true
     */
    SnapshotDraft(Snapshots snapshots, String file, SnapshotInfo expected, boolean fromLeader, DraftWriter writer) {
        this.snapshots = snapshots;
        this.file = file;
        this.expected = expected;
        this.fromLeader = fromLeader;
        this.writer = writer;
    }

    @Override
    public long position() {
        return fileSet.map(SnapshotInfo::sizeBytes).orElseGet(writer::position);
    }

    @Override
    public void write(ByteBuffer bytes) {
        requireOpen();
        if (fileSet.isPresent()) {
            throw new IllegalStateException("nothing can follow the files of a snapshot");
        }
        if (fromLeader && writer.position() + bytes.remaining() > expected.sizeBytes()) {
            throw corruptTransfer("more bytes arrived than announced");
        }
        try {
            writer.write(bytes);
        } catch (DamagedSnapshotException e) {
            throw corruptTransfer(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw discardAfter(e);
        }
    }

    @Override
    public void writeFiles(List<SnapshotFile> files, SnapshotFile.Progress progress) {
        requireOpen();
        if (fromLeader || position() > 0) {
            throw new IllegalStateException("files must be the whole content of a local snapshot");
        }
        try {
            fileSet = Optional.of(snapshots.writeFiles(file, expected, files, () -> {
                progress.step();
                snapshots.requireOpen();
            }));
        } catch (IOException e) {
            throw discardAfter(e);
        }
    }

    @Override
    public SnapshotInfo commit() {
        requireOpen();
        if (fromLeader && !writer.isComplete()) {
            throw corruptTransfer("size or checksum mismatch");
        }
        try {
            SnapshotInfo info = fileSet.isPresent() ? fileSet.get() : writer.finish();
            writer.close();
            snapshots.publish(file, info);
            markClosed();
            return info;
        } catch (IOException e) {
            throw discardAfter(e);
        }
    }

    private void requireOpen() {
        if (!open) {
            throw new IllegalStateException("cannot write to the " + expected + ": the sink is closed");
        }
        snapshots.requireOpen();
    }

    private DamagedSnapshotException corruptTransfer(String problem) {
        DamagedSnapshotException corruption = new DamagedSnapshotException(
                "the " + expected + " was corrupted in transfer: " + problem + "; the leader must resend it");
        discard(corruption);
        return corruption;
    }

    private StorageException discardAfter(IOException e) {
        snapshots.freeSpaceAfter(e);
        StorageException failure = new StorageException(
                "the " + expected + " could not be written to " + file + ": " + IoErrors.reasonOf(e), e);
        discard(failure);
        return failure;
    }

    private void discard(StorageException reason) {
        markClosed();
        try (writer) {
            snapshots.delete(file);
        } catch (IOException e) {
            reason.addSuppressed(e); // the next snapshot or startup deletes the file
        }
    }

    private void markClosed() {
        open = false;
        snapshots.onDraftEnded(this);
    }

    @Override
    public void close() {
        if (!open) {
            return;
        }
        markClosed();
        try (writer) {
            if (!fromLeader) {
                snapshots.delete(file);
            }
        } catch (IOException e) {
            throw new StorageException("the " + expected + " could not be closed: " + IoErrors.reasonOf(e), e);
        }
    }

    /** Closes the file without deleting it. */
    void abandon() throws IOException {
        open = false;
        writer.close();
    }
}
