package io.balsa.raft.storage.file.directory;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The CRC32C of a store id followed by other bytes. A writer reuses one instance, which allocates nothing. Not
 * thread-safe.
 */
public final class HeaderChecksum {
    private final CRC32C crc = new CRC32C();
    private final byte[] salt;

    public HeaderChecksum(long storeId) {
        salt = ByteBuffer.allocate(Long.BYTES).putLong(storeId).array();
    }

    /** Computes the checksum of the remaining bytes, and consumes them. */
    public int of(ByteBuffer bytes) {
        crc.reset();
        crc.update(salt);
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
