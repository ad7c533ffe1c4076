package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Corruption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads a snapshot that is stored as one file of checksummed blocks. */
final class SnapshotReader extends StoredSnapshot {

    private static final long NONE = -1;

    private final String name;
    private final DiskFile file;
    private final SnapshotHeader header;
    private final int headerBytes;
    private final ByteBuffer block;
    private long bufferedBlock = NONE; // number of the block in the buffer

    SnapshotReader(Disk disk, String name, DiskFile file, SnapshotHeader header) {
        super(disk);
        this.name = name;
        this.file = file;
        this.header = header;
        this.headerBytes = header.bytes();
        this.block = ByteBuffer.allocate(SnapshotBlock.HEAD_BYTES + header.payloadBytes(0));
    }

    @Override
    public SnapshotInfo info() {
        return header.info();
    }

    @Override
    void verify() throws IOException {
        CRC32C checksum = new CRC32C();
        for (long number = 0; header.payloadBytes(number) > 0; number++) {
            checksum.update(payload(number));
        }
        if ((int) checksum.getValue() != info().checksum()) {
            throw Corruption.ofSnapshot(disk, name, 0, "snapshot checksum mismatch");
        }
    }

    @Override
    ByteBuffer bytesAt(long position) throws IOException {
        return payload(position / SnapshotBlock.PAYLOAD_BYTES).position((int) (position % SnapshotBlock.PAYLOAD_BYTES));
    }

    private ByteBuffer payload(long number) throws IOException {
        int length = header.payloadBytes(number);
        if (bufferedBlock != number) {
            bufferedBlock = NONE;
            long position = SnapshotBlock.positionOf(number, headerBytes);
            BadBlocks.read(file, block.clear().limit(SnapshotBlock.HEAD_BYTES + length), position);
            if (!SnapshotBlock.isIntact(header, number, block, length)) {
                throw Corruption.ofSnapshot(disk, name, position, "block " + number + " of the snapshot is corrupt");
            }
            bufferedBlock = number;
        }
        return block.slice(SnapshotBlock.HEAD_BYTES, length);
    }

    @Override
    void closeFiles() throws IOException {
        file.close();
    }
}
