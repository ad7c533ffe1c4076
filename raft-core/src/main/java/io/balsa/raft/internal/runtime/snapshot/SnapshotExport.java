package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.shared.io.FileAccess;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Writes one {@link ExportedSnapshot}, chunk by chunk, on the snapshot thread. */
public final class SnapshotExport {

    private static final int PART_BYTES = 1 << 18;

    /** The destination of an export. */
    public interface Target {

        /** Where to write; called once, first. */
        OutputStream open() throws IOException;

        /** Everything is written. */
        void finish() throws IOException;

        /** Cleans up after a failure. Never throws. */
        void abandon();
    }

    private final Storage storage;
    private final ExportedSnapshot file;
    private final Target target;
    private final BooleanSupplier cancelled;
    private final BiConsumer<Optional<SnapshotInfo>, Optional<RaftException>> whenDone;
    private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
    private @Nullable SnapshotSource source;
    private @Nullable OutputStream out;
    private long position;
    private boolean inTarget; // whether a call to the target, which is application code, is in progress

    /** @param whenDone receives the snapshot or the failure, once, on the snapshot thread */
    public SnapshotExport(
            Storage storage,
            ExportedSnapshot file,
            Target target,
            BooleanSupplier cancelled,
            BiConsumer<Optional<SnapshotInfo>, Optional<RaftException>> whenDone) {
        this.storage = storage;
        this.file = file;
        this.target = target;
        this.cancelled = cancelled;
        this.whenDone = whenDone;
    }

    /** Writes one chunk and returns whether the export has ended. */
    boolean writeSome() {
        if (cancelled.getAsBoolean()) {
            stop();
            return true;
        }
        try {
            if (!writePart()) {
                return false;
            }
        } catch (Throwable e) { // even an Error from the application's target fails only the export
            fail(new ChangeRefusedException(ChangeRefusal.SNAPSHOT_FAILED, e));
            if (!inTarget && e instanceof Error error) {
                throw error; // from the storage, so it stops the node
            }
            return true;
        }
        close();
        whenDone.accept(Optional.of(file.info()), Optional.empty());
        return true;
    }

    private boolean writePart() throws IOException {
        SnapshotSource from = source == null ? begin() : source;
        int count = from.read(position, part.clear());
        position += count;
        boolean last = position >= file.info().sizeBytes() || count == 0;
        inTarget = true;
        if (count > 0 && out != null) {
            out.write(part.array(), 0, count);
        }
        if (last) {
            target.finish();
        }
        inTarget = false;
        return last;
    }

    private SnapshotSource begin() throws IOException {
        SnapshotSource opened = storage.openSnapshot(file.info().last())
                .orElseThrow(() -> new IOException("a newer snapshot has replaced it"));
        source = opened;
        if (!opened.info().equals(file.info())) {
            throw new IOException("another snapshot at the same position has replaced it");
        }
        inTarget = true;
        out = target.open();
        out.write(file.header());
        inTarget = false;
        return opened;
    }

    /** The node stops, or the caller has cancelled the export. */
    void stop() {
        fail(new NodeStoppedException("the node stopped before the snapshot was exported"));
    }

    private void fail(RaftException failure) {
        close();
        target.abandon();
        whenDone.accept(Optional.empty(), Optional.of(failure));
    }

    private void close() {
        if (source != null) {
            try {
                source.close();
            } catch (StorageException _) {
                source = null; // reading has ended, so a failure to close is harmless
            }
        }
    }

    /** The caller's stream, which is left open. */
    public record StreamTarget(OutputStream out) implements Target {

        @Override
        public OutputStream open() {
            return out;
        }

        @Override
        public void finish() throws IOException {
            out.flush();
        }

        @Override
        public void abandon() {}
    }

    /** A new file. */
    public static final class FileTarget implements Target {

        private final Path path;
        private @Nullable FileChannel channel;

        public FileTarget(Path path) {
            this.path = path;
        }

        @Override
        public OutputStream open() throws IOException {
            return Channels.newOutputStream(channel());
        }

        void write(ByteBuffer bytes, long position) throws IOException {
            long next = position;
            while (bytes.hasRemaining()) {
                next += channel().write(bytes, next);
            }
        }

        private FileChannel channel() throws IOException {
            if (channel == null) {
                channel = FileAccess.PRIVATE.open(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW);
            }
            return channel;
        }

        @Override
        public void finish() throws IOException {
            if (channel != null) {
                channel.force(true);
                channel.close();
                syncFolder();
            }
        }

        /** Makes the directory entry durable, where the platform allows it. */
        private void syncFolder() {
            Path folder = path.toAbsolutePath().getParent();
            if (folder == null) {
                return;
            }
            try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
                names.force(true);
            } catch (IOException _) {
                channel = null; // best effort
            }
        }

        /** Deletes the file only if this export created it. */
        @Override
        public void abandon() {
            if (channel == null) {
                return;
            }
            try {
                channel.close();
                Files.deleteIfExists(path);
            } catch (IOException _) {
                channel = null; // the future reports the original failure
            }
        }
    }
}
