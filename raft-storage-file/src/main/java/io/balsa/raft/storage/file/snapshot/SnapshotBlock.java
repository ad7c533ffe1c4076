package io.balsa.raft.storage.file.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A block of a snapshot file, with {@value #PAYLOAD_BYTES} bytes of content; the last may be shorter. Each block has a
 * checksum, so a read returns only verified bytes, and an interrupted transfer can keep its complete blocks.
 *
 * <pre>
 *   0  u32  CRC32C of the store id, the snapshot's last index and term, the zero-based block number
 *           (u64 each), and the payload
 *   4       payload
 * </pre>
 */
public final class SnapshotBlock {

    public static final int PAYLOAD_BYTES = 64 * 1024;
    static final int HEAD_BYTES = Integer.BYTES;
    static final int BYTES = HEAD_BYTES + PAYLOAD_BYTES;

    private SnapshotBlock() {}

    /** The file position of this block. */
    static long positionOf(long number, int headerBytes) {
        return headerBytes + number * BYTES;
    }

    /** Computes the checksum of a block, whose head and payload fill the buffer from 0 to its limit. */
    static int checksumOf(SnapshotHeader header, long number, ByteBuffer block) {
        ByteBuffer location = ByteBuffer.allocate(4 * Long.BYTES);
        location.putLong(header.identity().storeId());
        location.putLong(header.info().last().index())
                .putLong(header.info().last().term());
        location.putLong(number).flip();
        CRC32C crc = new CRC32C();
        crc.update(location);
        crc.update(block.duplicate().position(HEAD_BYTES));
        return (int) crc.getValue();
    }

    /** Whether the buffer holds this block, intact and with this payload size. */
    static boolean isIntact(SnapshotHeader header, long number, ByteBuffer block, int payloadBytes) {
        return block.limit() == HEAD_BYTES + payloadBytes && block.getInt(0) == checksumOf(header, number, block);
    }
}
