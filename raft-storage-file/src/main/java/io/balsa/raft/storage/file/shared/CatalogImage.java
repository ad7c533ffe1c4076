package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Corruption;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The contents of a catalog file: a batch with all groups, then batches of changes with consecutive versions.
 *
 * @param start where the shared log begins
 * @param synced the log is durable at least up to here
 * @param file the name of the copy that was read
 */
public record CatalogImage(
        long version, WalMark start, WalMark synced, SortedMap<Integer, CatalogEntry> entries, String file) {

    static final int HEADER_BYTES = 56;

    private static final int MAGIC = 0x42414c43; // "BALC"
    private static final int LENGTH_AT = 8;
    private static final int POSITION_AT = 12;
    private static final int VERSION_AT = 16;
    private static final int MARKS_AT = 24;
    private static final int MAX_BYTES = 1 << 30;

    static CatalogImage empty() {
        return new CatalogImage(
                0, WalMark.startOf(0), WalMark.startOf(0), new TreeMap<>(), SharedNames.CATALOGS.getFirst());
    }

    /** An atomic change of the catalog. */
    record Batch(long version, WalMark start, WalMark synced, List<byte[]> entries) {

        ByteBuffer encode(long storeId, int position) {
            int length = HEADER_BYTES
                    + entries.stream().mapToInt(entry -> entry.length).sum();
            ByteBuffer out = ByteBuffer.allocate((int) WalHeader.aligned(length));
            out.putInt(MAGIC).putInt(0).putInt(length).putInt(position).putLong(version);
            start.encode(out);
            synced.encode(out);
            entries.forEach(out::put);
            return out.putInt(
                            WalHeader.CHECKSUM_AT,
                            WalHeader.checksum(storeId, out.slice(LENGTH_AT, length - LENGTH_AT)))
                    .clear();
        }
    }

    /** The bytes of one of the catalog's two files. They are empty if the file is missing or unreadable. */
    record Copy(String name, ByteBuffer bytes, long storeId) {

        static Copy read(Disk disk, String name, long storeId) throws IOException {
            try (DiskFile file = disk.open(name)) {
                BadBlocks bad = new BadBlocks();
                ByteBuffer bytes = bad.readAll(file, ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES)), 0);
                return new Copy(name, bad.isEmpty() ? bytes : ByteBuffer.allocate(0), storeId);
            }
        }

        private boolean hasBatchAt(int at) {
            if (bytes.limit() - at < HEADER_BYTES
                    || bytes.getInt(at) != MAGIC
                    || bytes.getInt(at + POSITION_AT) != at) {
                return false;
            }
            int length = bytes.getInt(at + LENGTH_AT);
            return length >= HEADER_BYTES
                    && length <= bytes.limit() - at
                    && bytes.getInt(at + WalHeader.CHECKSUM_AT)
                            == WalHeader.checksum(storeId, bytes.slice(at + LENGTH_AT, length - LENGTH_AT));
        }

        private List<ByteBuffer> batches() {
            List<ByteBuffer> batches = new ArrayList<>();
            int at = 0;
            while (hasBatchAt(at) && bytes.getLong(at + VERSION_AT) == bytes.getLong(VERSION_AT) + batches.size()) {
                int length = bytes.getInt(at + LENGTH_AT);
                batches.add(bytes.slice(at, length));
                at += (int) WalHeader.aligned(length);
            }
            return batches;
        }

        /**
         * The version of the last batch in the file's unbroken sequence of intact batches; 0 if its first batch is
         * corrupt.
         */
        long version() {
            int count = batches().size();
            return count == 0 ? 0 : bytes.getLong(VERSION_AT) + count - 1;
        }

        private boolean hasBatchAfter(long version) {
            for (int at = 0; at < bytes.limit(); at += WalHeader.ALIGNMENT) {
                if (hasBatchAt(at) && bytes.getLong(at + VERSION_AT) > version) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Reads the copy with the higher version. */
    public static CatalogImage read(Disk disk, NodeIdentity host, List<String> files) throws IOException {
        List<Copy> copies = new ArrayList<>();
        for (String name : SharedNames.CATALOGS) {
            copies.add(
                    files.contains(name)
                            ? Copy.read(disk, name, host.storeId())
                            : new Copy(name, ByteBuffer.allocate(0), 0));
        }
        Copy newest = Collections.max(copies, Comparator.comparingLong(Copy::version));
        long version = newest.version();
        if (version == 0 || copies.stream().anyMatch(copy -> copy.hasBatchAfter(version))) {
            throw lost(disk);
        }
        CatalogImage image = empty();
        for (ByteBuffer batch : newest.batches()) {
            batch.position(MARKS_AT);
            image = new CatalogImage(version, WalMark.decode(batch), WalMark.decode(batch), image.entries, newest.name);
            try {
                FileStamp.requireValidVersion(version);
                while (batch.hasRemaining()) {
                    CatalogEntry entry = CatalogEntry.decode(batch, host.node(), image.entries);
                    image.entries.put(entry.id(), entry);
                }
            } catch (IllegalArgumentException | BufferUnderflowException e) {
                throw Corruption.undecodable(disk, newest.name, batch.getInt(POSITION_AT), e);
            }
        }
        return image;
    }

    public CatalogEntry requireGroup(Disk disk, int group) {
        CatalogEntry entry = entries.get(group);
        if (entry == null || !entry.isLive()) {
            throw new StorageException(
                    "the store in " + disk + " has no group " + group + (entry == null ? "" : ": it was deleted"));
        }
        return entry;
    }

    static CorruptionException lost(Disk disk) {
        return Corruption.of(
                disk,
                SharedNames.CATALOGS.getFirst(),
                0,
                0,
                "the newest terms and votes are lost from both copies of the catalog");
    }
}
