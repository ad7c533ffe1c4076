package io.balsa.raft.storage.file.directory;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The first 96 bytes of every file header and hard-state slot: the file's type, checksum, format and owner. The first
 * three fields keep their offsets in all future formats.
 *
 * <pre>
 *   0  u32  magic
 *   4  u32  CRC32C of everything that follows, to the end of the block
 *   8  u32  format version: 2 in a file-set snapshot and in its store's identity file;
 *          3 in a shared store's identity file; otherwise 1
 *  12  u32  length of the cluster's name
 *  16  u64  node id
 *  24  u64  store id
 *  32  64 bytes: the cluster's name in ASCII, zero-padded
 * </pre>
 */
public final class FileStamp {

    public static final int BYTES = 96;
    public static final int FORMAT = 1;
    public static final int FILE_SET_FORMAT = 2;
    public static final int SHARED_FORMAT = 3;

    public static final int IDENTITY_MAGIC = 0x42414c49; // "BALI"
    public static final int HARD_STATE_MAGIC = 0x42414c48; // "BALH"
    public static final int SEGMENT_MAGIC = 0x42414c53; // "BALS"
    public static final int SNAPSHOT_MAGIC = 0x42414c50; // "BALP"
    public static final int REPAIR_MAGIC = 0x42414c4d; // "BALM"

    private static final long MAX_VERSION = 1L << 62;
    private static final int CRC_AT = 4;
    private static final int CHECKED_FROM = 8;
    private static final int FORMAT_AT = 8;
    private static final int NAME_LENGTH_AT = 12;
    private static final int NODE_AT = 16;
    private static final int STORE_AT = 24;
    private static final int NAME_AT = 32;

    private FileStamp() {}

    /** Allocates a block of {@code size} bytes, positioned after its stamp. Fill it in, then {@link #seal} it. */
    public static ByteBuffer begin(int magic, int size, NodeIdentity identity) {
        return begin(magic, size, identity, FORMAT);
    }

    public static ByteBuffer begin(int magic, int size, NodeIdentity identity, int format) {
        byte[] name = identity.cluster().getBytes(StandardCharsets.US_ASCII);
        ByteBuffer block = ByteBuffer.allocate(size);
        block.putInt(0, magic).putInt(FORMAT_AT, format).putInt(NAME_LENGTH_AT, name.length);
        block.putLong(NODE_AT, identity.node().value()).putLong(STORE_AT, identity.storeId());
        block.put(NAME_AT, name);
        return block.position(BYTES);
    }

    /** Stores the checksum and returns the block, ready to be written. */
    public static ByteBuffer seal(ByteBuffer block) {
        block.clear();
        return block.putInt(CRC_AT, crcOf(block));
    }

    /** Whether the block, from 0 to its limit, has this magic and a valid checksum. The format is not checked. */
    public static boolean isIntact(ByteBuffer block, int magic) {
        return block.limit() >= BYTES && block.getInt(0) == magic && block.getInt(CRC_AT) == crcOf(block);
    }

    /** Whether an intact identity or snapshot header has a format that this release reads. */
    public static boolean isSupported(ByteBuffer block) {
        return formatOf(block) == FORMAT || formatOf(block) == FILE_SET_FORMAT;
    }

    /**
     * Checks the stored version of a hard state or a catalog. No real one comes close to overflowing, after which a newer
     * state would compare as older.
     *
     * @throws IllegalArgumentException if it is out of range
     */
    public static long requireValidVersion(long version) {
        if (version < 1 || version > MAX_VERSION) {
            throw new IllegalArgumentException("implausible version " + version);
        }
        return version;
    }

    public static int formatOf(ByteBuffer block) {
        return block.getInt(FORMAT_AT);
    }

    /**
     * Decodes the owner of an intact block, and positions the block after the stamp.
     *
     * @throws IllegalArgumentException if the identity is invalid
     */
    public static NodeIdentity identityOf(ByteBuffer block) {
        byte[] name = new byte[NodeIdentity.MAX_CLUSTER_LENGTH];
        block.get(NAME_AT, name);
        int length = Math.clamp(block.getInt(NAME_LENGTH_AT), 0, name.length);
        block.position(BYTES);
        return new NodeIdentity(
                new String(Arrays.copyOf(name, length), StandardCharsets.US_ASCII),
                NodeId.of(block.getLong(NODE_AT)),
                block.getLong(STORE_AT));
    }

    private static int crcOf(ByteBuffer block) {
        CRC32C crc = new CRC32C();
        crc.update(block.duplicate().position(CHECKED_FROM));
        return (int) crc.getValue();
    }
}
