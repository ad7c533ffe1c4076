package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Writes a snapshot to one file, block by block, in bounded memory. Not thread-safe. */
final class SnapshotWriter implements DraftWriter {

    // Bounds the unsynced bytes, so that the final sync does not delay the log's syncs for long.
    static final long FORCE_EVERY_BYTES = 8L * 1024 * 1024;

    private final DiskFile file;
    private final SnapshotHeader header;
    private final int headerBytes;

    private final CRC32C checksum = new CRC32C();
    private ByteBuffer block = ByteBuffer.allocate(SnapshotBlock.HEAD_BYTES).position(SnapshotBlock.HEAD_BYTES);
    private long blocksWritten;
    private long unsyncedBytes; // the bytes written since the last sync

    private SnapshotWriter(DiskFile file, SnapshotHeader header) {
        this.file = file;
        this.header = header;
        this.headerBytes = header.bytes();
    }

    /**
     * Creates the file and writes the header.
     *
     * @param header the header to write. For a local snapshot, its size and checksum are 0 until {@link #finish}
     */
    static SnapshotWriter create(Disk disk, String name, SnapshotHeader header) throws IOException {
        SnapshotWriter writer = new SnapshotWriter(disk.create(name), header);
        try {
            return start(writer, /* resumed= */ false);
        } catch (IOException e) {
            disk.delete(name);
            throw e;
        }
    }

    /**
     * Resumes writing after the last complete block of a partial file.
     *
     * @return empty if the file's header is corrupt or differs from this one
     */
    static Optional<SnapshotWriter> resume(Disk disk, String name, SnapshotHeader header) throws IOException {
        DiskFile file = disk.open(name);
        boolean same = false;
        try {
            same = SnapshotHeader.read(file).filter(header::equals).isPresent();
        } finally {
            if (!same) {
                file.close();
            }
        }
        return same ? Optional.of(start(new SnapshotWriter(file, header), /* resumed= */ true)) : Optional.empty();
    }

    private static SnapshotWriter start(SnapshotWriter writer, boolean resumed) throws IOException {
        boolean started = false;
        try {
            writer.writeHeader(writer.header);
            if (resumed) {
                writer.keepCompleteBlocks();
            }
            started = true;
            return writer;
        } finally {
            if (!started) {
                writer.close();
            }
        }
    }

    private void writeHeader(SnapshotHeader written) throws IOException {
        file.writeAll(written.encode(), 0);
    }

    /**
     * Verifies and rewrites the complete blocks. After a failed sync they may exist only in the page cache, marked
     * clean, where no later sync would write them.
     */
    private void keepCompleteBlocks() throws IOException {
        boolean intact = true;
        while (intact && header.payloadBytes(blocksWritten) == SnapshotBlock.PAYLOAD_BYTES) {
            ByteBuffer found = BadBlocks.read(file, ByteBuffer.allocate(SnapshotBlock.BYTES), position(blocksWritten));
            intact = SnapshotBlock.isIntact(header, blocksWritten, found, SnapshotBlock.PAYLOAD_BYTES);
            if (intact) {
                checksum.update(found.duplicate().position(SnapshotBlock.HEAD_BYTES));
                writeBlock(found);
            }
        }
    }

    private long position(long number) {
        return SnapshotBlock.positionOf(number, headerBytes);
    }

    @Override
    public long position() {
        return blocksWritten * SnapshotBlock.PAYLOAD_BYTES + block.position() - SnapshotBlock.HEAD_BYTES;
    }

    @Override
    public boolean isComplete() {
        return info().equals(header.info());
    }

    /** The metadata of the bytes written so far. */
    private SnapshotInfo info() {
        SnapshotInfo info = header.info();
        return new SnapshotInfo(
                info.last(), info.membershipIndex(), info.membership(), position(), (int) checksum.getValue());
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        growBuffer(bytes.remaining());
        while (bytes.hasRemaining()) {
            int length = Math.min(bytes.remaining(), block.remaining());
            ByteBuffer part = bytes.slice().limit(length);
            checksum.update(part.duplicate());
            block.put(part);
            bytes.position(bytes.position() + length);
            if (block.position() == SnapshotBlock.BYTES) {
                writeStaged();
            }
        }
    }

    /**
     * Grows the buffer as needed, up to a whole block. It starts small because a small snapshot never fills a block.
     */
    private void growBuffer(long bytes) {
        if (bytes > block.remaining() && block.capacity() < SnapshotBlock.BYTES) {
            long wanted = Math.max(block.position() + bytes, 2L * block.capacity());
            block = ByteBuffer.allocate((int) Math.min(SnapshotBlock.BYTES, wanted))
                    .put(block.flip());
        }
    }

    private void writeStaged() throws IOException {
        block.flip();
        block.putInt(0, SnapshotBlock.checksumOf(header, blocksWritten, block));
        writeBlock(block);
        block.clear().position(SnapshotBlock.HEAD_BYTES);
    }

    private void writeBlock(ByteBuffer encodedBlock) throws IOException {
        unsyncedBytes += encodedBlock.remaining();
        file.writeAll(encodedBlock, position(blocksWritten));
        blocksWritten++;
        if (unsyncedBytes >= FORCE_EVERY_BYTES) {
            file.force();
            unsyncedBytes = 0;
        }
    }

    /** Writes the last block and syncs the file. No write may follow. */
    @Override
    public SnapshotInfo finish() throws IOException {
        SnapshotInfo info = info();
        if (block.position() > SnapshotBlock.HEAD_BYTES) {
            writeStaged();
        }
        if (!info.equals(header.info())) {
            writeHeader(new SnapshotHeader(header.identity(), info));
        }
        file.force();
        return info;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
