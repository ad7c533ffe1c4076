package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/** Writes a captured state straight to an {@link ExportedSnapshot} file, so it needs no space in the storage. Snapshot thread only. */
public final class ExportSink implements SnapshotSink {

    private final String cluster;
    private final SnapshotAgent.Label label;
    private final SnapshotExport.FileTarget file;
    private final BooleanSupplier cancelled;
    private final long headerBytes;
    private final CRC32C checksum = new CRC32C();
    private long position;
    private boolean committed;

    /** Does no I/O: the first write creates the file. */
    public ExportSink(String cluster, SnapshotAgent.Label label, Path path, BooleanSupplier cancelled) {
        this.cluster = cluster;
        this.label = label;
        this.cancelled = cancelled;
        file = new SnapshotExport.FileTarget(path);
        headerBytes = soFar().header().length;
    }

    private ExportedSnapshot soFar() {
        int crc = (int) checksum.getValue();
        return new ExportedSnapshot(
                cluster, new SnapshotInfo(label.last(), label.membershipIndex(), label.membership(), position, crc));
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void write(ByteBuffer bytes) {
        long at = headerBytes + position;
        position += bytes.remaining();
        checksum.update(bytes.duplicate());
        writeAt(bytes, at);
    }

    /** The header comes last, because it holds the size and the checksum. */
    @Override
    public SnapshotInfo commit() {
        ExportedSnapshot whole = soFar();
        writeAt(ByteBuffer.wrap(whole.header()), 0);
        try {
            file.finish();
        } catch (IOException e) {
            throw new StorageException("cannot sync the backup: " + e, e);
        }
        committed = true;
        return whole.info();
    }

    private void writeAt(ByteBuffer bytes, long at) {
        if (cancelled.getAsBoolean()) {
            throw new StorageException("the backup was cancelled");
        }
        try {
            file.write(bytes, at);
        } catch (IOException e) {
            throw new StorageException("cannot write the backup: " + e, e);
        }
    }

    @Override
    public void close() {
        if (!committed) {
            file.abandon();
        }
    }
}
