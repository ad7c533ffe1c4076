package io.balsa.raft.fuzzing;

import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.HeaderChecksum;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.log.RecordHeader;
import io.balsa.raft.storage.file.log.SegmentHeader;
import io.balsa.raft.storage.file.snapshot.SnapshotBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Recomputes the checksums of a store's image. It finds the records by their magic numbers. The offsets are those of
 * {@code docs/internals/storage-format.md} and {@code docs/internals/storage-shared.md}.
 */
final class StoreChecksums {

    private static final int RECORD_MAGIC = 0x42414c52;
    private static final int SHARED_RECORD_MAGIC = 0x42414c57;
    private static final int CATALOG_MAGIC = 0x42414c43;
    private static final int COMMITS_MAGIC = 0x42414c54;
    static final int SNAPSHOT_HEADER_BYTES = 512;

    /** Maps a header's old checksum to its new one, for the later records that chain to it. */
    private final Map<Integer, Integer> chain = new HashMap<>();

    private ByteBuffer file;

    private StoreChecksums() {}

    static byte[] recompute(byte[] image) {
        return ImageDisk.of(image).map(disk -> recomputeOn(disk).image()).orElse(image);
    }

    static ImageDisk recomputeOn(ImageDisk disk) {
        return new StoreChecksums().visit(disk);
    }

    private ImageDisk visit(ImageDisk disk) {
        List<String> names = new ArrayList<>(disk.list());
        names.sort(Comparator.comparing(SharedNames.CATALOGS::contains)); // a catalog refers to the log
        for (String name : names) {
            file = ByteBuffer.wrap(disk.contents(name));
            for (int at = 0; at + RecordHeader.BYTES <= file.limit(); at += Long.BYTES) {
                try {
                    visitRecord(at);
                } catch (IndexOutOfBoundsException e) {
                    // A record that reaches beyond its file stays corrupt.
                }
            }
        }
        return disk;
    }

    private void visitRecord(int at) {
        switch (file.getInt(at)) {
            case FileStamp.IDENTITY_MAGIC -> stamp(at, file.limit() - at);
            case FileStamp.HARD_STATE_MAGIC, FileStamp.REPAIR_MAGIC -> stamp(at, 128);
            case FileStamp.SNAPSHOT_MAGIC -> snapshot(at);
            case FileStamp.SEGMENT_MAGIC -> {
                rechain(at + 120);
                stamp(at, SegmentHeader.BYTES);
            }
            case RECORD_MAGIC -> {
                rechain(at + 40);
                run(at + RecordHeader.BYTES, file.getInt(at + 12), at + 44);
                header(at, RecordHeader.BYTES);
            }
            case SHARED_RECORD_MAGIC -> sharedRecord(at);
            case CATALOG_MAGIC -> {
                rechain(at + 36);
                rechain(at + 52);
                header(at, file.getInt(at + 8));
            }
            case COMMITS_MAGIC -> header(at, 4096);
            default -> {}
        }
    }

    private void sharedRecord(int at) {
        int length = file.getInt(at + 40);
        boolean hasEntries = file.getShort(at + 48) <= 2;
        rechain(at + 20);
        if (hasEntries) {
            run(at + 80, length, at + 44);
        } else if (fits(at + 80, length)) {
            file.putInt(at + 44, new HeaderChecksum(0).of(file.slice(at + 80, length)));
        }
        header(at, 80);
    }

    private void snapshot(int at) {
        int body = at + SNAPSHOT_HEADER_BYTES;
        long size = file.getLong(at + 120);
        if (file.getInt(at + 8) == FileStamp.FILE_SET_FORMAT) {
            byte[] manifest = SnapshotTargets.putManifestChecksum(Bytes.of(file.slice(body, file.limit() - body)));
            SnapshotInfo info = SnapshotTargets.describe(manifest);
            file.put(body, manifest).putLong(at + 120, info.sizeBytes()).putInt(at + 128, info.checksum());
        } else if (fits(body + 4, size)) {
            blocks(at, (int) size);
        }
        stamp(at, SNAPSHOT_HEADER_BYTES);
    }

    private void blocks(int header, int size) {
        CRC32C whole = new CRC32C();
        int at = header + SNAPSHOT_HEADER_BYTES;
        for (int number = 0, left = size; left > 0; number++, left -= SnapshotBlock.PAYLOAD_BYTES) {
            ByteBuffer payload = file.slice(at + 4, Math.min(left, SnapshotBlock.PAYLOAD_BYTES));
            byte[] covered = Bytes.of(
                    List.of(file.slice(header + 96, 16), ByteBuffer.allocate(8).putLong(0, number), payload));
            file.putInt(at, new HeaderChecksum(file.getLong(header + 24)).of(ByteBuffer.wrap(covered)));
            whole.update(payload);
            at += 4 + payload.limit();
        }
        file.putInt(header + 128, (int) whole.getValue());
    }

    private boolean fits(int at, long length) {
        return length > 0 && length <= file.limit() - at;
    }

    private void stamp(int at, int length) {
        FileStamp.seal(file.slice(at, length));
    }

    private void run(int at, int length, int copyAt) {
        if (fits(at, length)) {
            Bytes.putChecksum(file.array(), at + 4L, (long) at + length, at);
            file.putInt(copyAt, file.getInt(at));
        }
    }

    private void header(int at, int length) {
        int checksum = new HeaderChecksum(Samples.IDENTITY.storeId()).of(file.slice(at + 8, length - 8));
        chain.put(file.getInt(at + 4), checksum);
        file.putInt(at + 4, checksum);
    }

    private void rechain(int at) {
        file.putInt(at, chain.getOrDefault(file.getInt(at), file.getInt(at)));
    }
}
