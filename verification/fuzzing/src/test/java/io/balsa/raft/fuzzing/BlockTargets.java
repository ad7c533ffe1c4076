package io.balsa.raft.fuzzing;

import static io.balsa.raft.fuzzing.Samples.IDENTITY;
import static io.balsa.raft.fuzzing.Samples.MEMBERSHIP;

import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.snapshot.SnapshotBlock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The readers of stored snapshots of several blocks. Such a snapshot exceeds an input, so the input selects a prepared
 * store and edits its snapshot's files. The store is then recovered, receives what it lacks, and is read.
 *
 * <pre>
 *   input: the store's number and a flag (u8), edits
 *   edit:  file (u8), block (u8), distance from that block's start (i16), kind (u8), argument (i8)
 * </pre>
 */
final class BlockTargets {

    private static final int STORE_MASK = 3;
    private static final int RECOMPUTES_CHECKSUMS = 4;
    private static final int EDIT_BYTES = 6;

    /** The limit is too low for the edits to forge a checksum. */
    private static final int MAX_EDITS = 3;

    /** The chunk size does not divide the block size, so that reads and writes span blocks. */
    private static final int CHUNK_BYTES = 50_000;

    private static final int TAIL_BYTES = 100;

    @SuppressWarnings("ArrayRecordComponent") // stores are never compared
    private record Store(ImageDisk disk, byte[] stream) {}

    private BlockTargets() {}

    static Target<?> snapshotBlocks() {
        byte[] single = content(SnapshotBlock.PAYLOAD_BYTES);
        byte[] fileSet = SnapshotTargets.fileSet(List.of(
                SnapshotFile.copied("1.sst", () -> new ByteArrayInputStream(content(FileManifest.BLOCK_BYTES)))));
        List<Store> stores = List.of(
                received(single, single.length),
                received(single, single.length - 1),
                received(fileSet, fileSet.length),
                received(fileSet, fileSet.length - 1));
        return Target.ofBuffer(
                        "snapshot-blocks",
                        in -> in.hasRemaining() ? Optional.of(editAndRead(stores, in)) : Optional.empty())
                .throwing(StorageException.class)
                .allocating(8 << 20)
                .seededWith(IntStream.rangeClosed(0, STORE_MASK | RECOMPUTES_CHECKSUMS)
                        .mapToObj(first -> Arrays.copyOf(new byte[] {(byte) first}, 1 + EDIT_BYTES)));
    }

    /** Two whole blocks and a short one. */
    private static byte[] content(int blockBytes) {
        byte[] bytes = new byte[2 * blockBytes + TAIL_BYTES];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private static Store received(byte[] stream, int end) {
        ImageDisk disk = new ImageDisk();
        try (Storage storage = LogTargets.storageOn(disk)) {
            storage.open(IDENTITY, MEMBERSHIP);
            receive(storage, stream, end);
        }
        return new Store(disk, stream);
    }

    private static SnapshotInfo receive(Storage storage, byte[] stream, int end) {
        SnapshotInfo info = SnapshotTargets.describe(stream);
        try (SnapshotSink sink = storage.receiveSnapshot(info)) {
            for (long at = sink.position(); at < end; at = sink.position()) {
                sink.write(ByteBuffer.wrap(stream, (int) at, (int) Math.min(CHUNK_BYTES, end - at)));
            }
            return end == stream.length ? sink.commit() : info;
        }
    }

    private static SnapshotInfo editAndRead(List<Store> stores, ByteBuffer in) throws IOException {
        int first = in.get();
        Store store = stores.get(first & STORE_MASK);
        ImageDisk disk = store.disk.copy();
        List<String> names = disk.list().stream()
                .filter(name ->
                        FileNames.isSnapshot(name) || FileNames.isPartialSnapshot(name) || FileNames.isPooled(name))
                .toList();
        for (int i = 0; i < MAX_EDITS && in.remaining() >= EDIT_BYTES; i++) {
            edit(disk, names.get(Math.floorMod(in.get(), names.size())), in);
        }
        boolean forged = (first & RECOMPUTES_CHECKSUMS) != 0;
        try (Storage storage = LogTargets.storageOn(forged ? StoreChecksums.recomputeOn(disk) : disk)) {
            SnapshotInfo info = LogTargets.read(storage)
                    .snapshot()
                    .orElseGet(() -> receive(storage, store.stream, store.stream.length));
            byte[] read = readBackwards(storage, info);
            Target.require(forged || Arrays.equals(read, store.stream), "corrupt bytes are returned");
            return info;
        }
    }

    private static void edit(ImageDisk disk, String name, ByteBuffer in) throws IOException {
        byte[] bytes = disk.contents(name);
        int at = Math.floorMod(blockStart(name, in.get()) + in.getShort(), bytes.length + 1);
        int kind = in.get();
        byte argument = in.get();
        try (DiskFile file = disk.open(name)) {
            switch (kind & 3) {
                case 0 ->
                    file.writeAll(
                            ByteBuffer.wrap(new byte[] {(byte) (at < bytes.length ? bytes[at] + argument : argument)}),
                            at);
                case 1 -> file.writeAll(ByteBuffer.allocate(Long.BYTES).putLong(0, Recipe.nearBoundary(argument)), at);
                case 2 -> file.truncate(at);
                default -> { // a misdirected write
                    int from = Math.min(blockStart(name, argument), bytes.length);
                    System.arraycopy(bytes, from, bytes, at, bytes.length - Math.max(from, at));
                }
            }
        }
    }

    private static int blockStart(String name, int choice) {
        int number = Math.floorMod(choice, 3);
        return FileNames.isPooled(name)
                ? number * FileManifest.BLOCK_BYTES
                : StoreChecksums.SNAPSHOT_HEADER_BYTES + number * (Integer.BYTES + SnapshotBlock.PAYLOAD_BYTES);
    }

    private static byte[] readBackwards(Storage storage, SnapshotInfo info) {
        byte[] bytes = new byte[Math.toIntExact(info.sizeBytes())];
        try (SnapshotSource source = storage.openSnapshot(info.last()).orElseThrow()) {
            for (int end = bytes.length; end > 0; end -= CHUNK_BYTES) {
                int start = Math.max(0, end - CHUNK_BYTES);
                source.read(start, ByteBuffer.wrap(bytes, start, end - start));
            }
        }
        return bytes;
    }
}
