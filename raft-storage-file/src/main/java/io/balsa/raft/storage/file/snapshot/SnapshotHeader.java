package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.LogBase;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The header of a snapshot file. After the {@linkplain FileStamp stamp}:
 *
 * <pre>
 *  96  u64  index of the last entry that the snapshot covers
 * 104  u64  term of that entry
 * 112  u64  index of the membership entry; 0 for the initial membership
 * 120  u64  length of the contents in bytes
 * 128  u32  CRC32C of the contents
 * 132  u32  length of the membership in bytes
 * 136       the membership, then zeros up to a multiple of 512
 * </pre>
 *
 * <p>In format 1 the {@linkplain SnapshotBlock blocks} follow the header. In format 2 a {@linkplain ManifestFile
 * manifest} follows it.
 *
 * @param identity the owner of the store
 * @param info the snapshot's metadata
 */
record SnapshotHeader(NodeIdentity identity, SnapshotInfo info, int format) {

    private static final int UNIT_BYTES = 512;
    private static final int MEMBERSHIP_LENGTH_AT = 132;
    private static final int MEMBERSHIP_AT = MEMBERSHIP_LENGTH_AT + Integer.BYTES;

    // Far more than any membership needs, so that a corrupt length cannot exhaust the memory.
    private static final int MAX_MEMBERSHIP_BYTES = 16 * 1024 * 1024;

    SnapshotHeader(NodeIdentity identity, SnapshotInfo info) {
        this(identity, info, FileStamp.FORMAT);
    }

    SnapshotHeader asFileSet() {
        return new SnapshotHeader(identity, info, FileStamp.FILE_SET_FORMAT);
    }

    boolean isFileSet() {
        return format == FileStamp.FILE_SET_FORMAT;
    }

    ByteBuffer encode() {
        byte[] membership = info.membership().encode();
        ByteBuffer block = FileStamp.begin(FileStamp.SNAPSHOT_MAGIC, bytesFor(membership.length), identity, format);
        block.putLong(info.last().index()).putLong(info.last().term()).putLong(info.membershipIndex());
        block.putLong(info.sizeBytes()).putInt(info.checksum());
        return FileStamp.seal(block.putInt(membership.length).put(membership));
    }

    /** The size of the encoding. */
    int bytes() {
        return bytesFor(info.membership().encode().length);
    }

    private static int bytesFor(int membershipBytes) {
        return (MEMBERSHIP_AT + membershipBytes + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES;
    }

    /** Reads the file's header; empty if it is corrupt or has an unsupported format. */
    static Optional<SnapshotHeader> read(DiskFile file) throws IOException {
        ByteBuffer first = BadBlocks.read(file, ByteBuffer.allocate(UNIT_BYTES), 0);
        int membershipBytes = first.limit() < UNIT_BYTES ? -1 : first.getInt(MEMBERSHIP_LENGTH_AT);
        if (membershipBytes < 0 || membershipBytes > MAX_MEMBERSHIP_BYTES) {
            return Optional.empty();
        }
        int length = bytesFor(membershipBytes);
        if (length == UNIT_BYTES) {
            return decode(first);
        }
        return length > file.size() ? Optional.empty() : decode(BadBlocks.read(file, ByteBuffer.allocate(length), 0));
    }

    private static Optional<SnapshotHeader> decode(ByteBuffer block) {
        if (!FileStamp.isIntact(block, FileStamp.SNAPSHOT_MAGIC) || !FileStamp.isSupported(block)) {
            return Optional.empty();
        }
        try {
            NodeIdentity identity = FileStamp.identityOf(block);
            LogPosition last = LogBase.decode(block);
            long membershipIndex = block.getLong();
            long sizeBytes = block.getLong();
            int checksum = block.getInt();
            byte[] membership = new byte[block.getInt()];
            block.get(membership);
            return Optional.of(new SnapshotHeader(
                    identity,
                    new SnapshotInfo(last, membershipIndex, Membership.decode(membership), sizeBytes, checksum),
                    FileStamp.formatOf(block)));
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return Optional.empty();
        }
    }

    /** The payload size of this block. Only the last block is short; blocks beyond it have 0. */
    int payloadBytes(long number) {
        return (int) Math.max(
                0, Math.min(SnapshotBlock.PAYLOAD_BYTES, info.sizeBytes() - number * SnapshotBlock.PAYLOAD_BYTES));
    }
}
