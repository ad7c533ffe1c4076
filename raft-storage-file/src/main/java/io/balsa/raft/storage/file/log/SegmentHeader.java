package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.LogBase;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The first {@value #BYTES} bytes of a segment. After the {@linkplain FileStamp stamp}:
 *
 * <pre>
 *  96  u64  base: the log offset of this file's first byte
 * 104  u64  index of the last entry before this segment, 0 if none
 * 112  u64  term of that entry, 0 if none
 * 120  u32  chain value that the first record continues from
 * 124  u32  1 if the file is reused, 0 if it is new
 * </pre>
 *
 * @param identity the owner of the store
 * @param base the log offset of the file's first byte; a record's log offset is {@code base + position}
 * @param previousEntry the log's last entry when the segment was started
 * @param chain the chain value of the preceding record; 0 in the first segment
 * @param reused whether the file held an earlier segment, whose bytes remain until they are overwritten
 */
public record SegmentHeader(NodeIdentity identity, long base, LogPosition previousEntry, int chain, boolean reused) {

    public static final int BYTES = 512;

    /** The header of a segment in a new file. */
    public SegmentHeader(NodeIdentity identity, long base, LogPosition previousEntry, int chain) {
        this(identity, base, previousEntry, chain, false);
    }

    /** This header for a recycled file. */
    SegmentHeader inReusedFile() {
        return new SegmentHeader(identity, base, previousEntry, chain, /* reused= */ true);
    }

    public ByteBuffer encode() {
        ByteBuffer block = FileStamp.begin(FileStamp.SEGMENT_MAGIC, BYTES, identity);
        block.putLong(base)
                .putLong(previousEntry.index())
                .putLong(previousEntry.term())
                .putInt(chain);
        block.putInt(reused ? 1 : 0);
        return FileStamp.seal(block);
    }

    /** Reads the named file's header; empty if it is corrupt or has another format. */
    static Optional<SegmentHeader> read(Disk disk, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            return decode(BadBlocks.read(file, ByteBuffer.allocate(BYTES), 0));
        }
    }

    /** Decodes a header; empty if it is corrupt or has another format. */
    static Optional<SegmentHeader> decode(ByteBuffer block) {
        if (block.limit() != BYTES
                || !FileStamp.isIntact(block, FileStamp.SEGMENT_MAGIC)
                || FileStamp.formatOf(block) != FileStamp.FORMAT) {
            return Optional.empty();
        }
        try {
            NodeIdentity identity = FileStamp.identityOf(block);
            long base = block.getLong();
            LogPosition previousEntry = LogBase.decode(block);
            return Optional.of(new SegmentHeader(identity, base, previousEntry, block.getInt(), block.getInt() == 1));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
