package io.balsa.raft.fuzzing;

import static io.balsa.raft.fuzzing.Samples.IDENTITY;
import static io.balsa.raft.fuzzing.Samples.MEMBERSHIP;

import io.balsa.raft.Divergence;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.runtime.state.RecordJournal;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.runtime.state.SavedState;
import io.balsa.raft.internal.runtime.state.VerdictState;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.Inspections;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.log.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The parsers of a store's files and of a database's records. A store's input is a whole directory, which is recovered
 * and read, so the search also finds records that contradict each other.
 */
final class LogTargets {

    private static final int SEGMENT_BYTES = 4096;
    private static final int SCRUB_STEPS = 4;
    private static final LogPosition COVERED = new LogPosition(3, 1);

    private LogTargets() {}

    static List<Target<?>> all() {
        return List.of(
                store("store").seededWith(stores()),
                sharedStore(),
                journal(),
                ofDisk("inspection", Inspections::ofStore).seededWith(stores()).seededWith(SnapshotTargets.stores()),
                ofDisk("shared-inspection", Inspections::ofGroups).seededWith(sharedStores()));
    }

    static Target<Optional<StoredState>> store(String name) {
        return ofDisk(name, disk -> {
            try (Storage storage = storageOn(disk)) {
                return read(storage);
            }
        });
    }

    private static Target<?> sharedStore() {
        return ofDisk("shared-store", disk -> {
                    try (HostStorage host = hostOn(disk)) {
                        host.open(IDENTITY);
                        for (int group : host.groups()) {
                            try (Storage storage = host.group(group)) {
                                read(storage);
                            }
                        }
                        for (int step = 0; step < SCRUB_STEPS; step++) {
                            host.scrub();
                            host.collect();
                        }
                        return host.groups();
                    }
                })
                .seededWith(sharedStores());
    }

    private static <T> Target<Optional<T>> ofDisk(String name, Function<ImageDisk, T> reader) {
        return Target.ofBytes(name, image -> ImageDisk.of(image).map(reader))
                .throwing(StorageException.class)
                .checksummedBy(StoreChecksums::recompute)
                .allocating(8 << 20);
    }

    static Storage storageOn(Disk disk) {
        return FileStorage.builder(disk).segmentBytes(SEGMENT_BYTES).build();
    }

    private static HostStorage hostOn(Disk disk) {
        return SharedFileStorage.builder(disk).segmentBytes(SEGMENT_BYTES).build();
    }

    static StoredState read(Storage storage) {
        StoredState state = storage.open(IDENTITY, MEMBERSHIP);
        storage.commitRecord();
        LogPosition last = state.base();
        if (last.index() < state.last().index()) {
            for (EntryRun run : storage.read(last.index() + 1, state.last().index(), Integer.MAX_VALUE)) {
                Target.require(run.firstIndex() == last.index() + 1, "the log has a gap");
                last = run.lastPosition();
            }
        }
        Target.require(last.equals(state.last()), "the log does not end where the store says");
        state.snapshot().ifPresent(info -> readSnapshot(storage, info));
        for (int step = 0; step < SCRUB_STEPS; step++) {
            storage.scrub();
        }
        return state;
    }

    static void readSnapshot(Storage storage, SnapshotInfo info) {
        try (SnapshotSource source = storage.openSnapshot(info.last()).orElseThrow()) {
            ByteBuffer contents = ByteBuffer.allocate(Math.toIntExact(info.sizeBytes()));
            Target.require(source.read(0, contents) == info.sizeBytes(), "the snapshot is shorter than announced");
        }
    }

    /** After a crash, after a clean stop, and during a repair. */
    private static Stream<byte[]> stores() {
        ImageDisk disk = new ImageDisk();
        List<byte[]> images = new ArrayList<>();
        try (Storage storage = storageOn(disk)) {
            begin(storage);
            images.add(disk.image());
            extend(storage);
        }
        images.add(disk.image());

        disk.contents(FileNames.segment(0))[SegmentHeader.BYTES]++;
        try (Storage storage = storageOn(disk)) {
            storage.open(IDENTITY, MEMBERSHIP);
        }
        images.add(disk.image());
        return images.stream();
    }

    /** After a crash, and after a clean stop with a second group deleted. */
    private static Stream<byte[]> sharedStores() {
        ImageDisk disk = new ImageDisk();
        byte[] crashed;
        try (HostStorage host = hostOn(disk)) {
            host.open(IDENTITY);
            Storage first = host.group(1);
            begin(first);
            crashed = disk.image();
            try (Storage second = host.group(2)) {
                second.open(IDENTITY, MEMBERSHIP);
                second.append(Samples.runs().get(0));
            }
            extend(first);
            host.delete(2);
        }
        return Stream.of(crashed, disk.image());
    }

    private static void begin(Storage storage) {
        storage.open(IDENTITY, MEMBERSHIP);
        storage.writeHardState(new HardState(1, Optional.of(Samples.TWO)));
        for (EntryRun run : Samples.runs().subList(0, 3)) {
            storage.append(run);
            storage.sync();
        }
    }

    /** Overwrites an entry from a second segment, and compacts the log. */
    private static void extend(Storage storage) {
        storage.writeHardState(new HardState(2, Optional.empty()));
        storage.append(EntryRun.of(4, 2, EntryKind.COMMAND, List.of(new byte[SEGMENT_BYTES - 900])));
        storage.append(EntryRun.of(5, 2, EntryKind.MEMBERSHIP, List.of(MEMBERSHIP.encode())));
        storage.sync();
        try (SnapshotSink sink = storage.beginSnapshot(COVERED, 2, MEMBERSHIP)) {
            sink.write(ByteBuffer.wrap(Samples.payload()));
            sink.commit();
        }
        storage.compact(1);
        storage.writeCommitRecord(new CommitRecord(COVERED, new LogPosition(5, 2)));
    }

    private static byte[] journalWith(VerdictState verdicts) {
        SavedState state = new SavedState(
                new SavedState.Progress(Samples.POSITION, 2, 10, Optional.of(new ResultHashes.Saved(1, 8, 2)), 500),
                new SavedState.Replica(
                        IDENTITY,
                        2,
                        MEMBERSHIP,
                        Samples.GROUP_STATE,
                        Optional.of(new Divergence(Samples.ONE, 3, 4, 8)),
                        OptionalLong.empty()),
                Samples.sessions(),
                TermStarts.NONE,
                verdicts);
        RecordJournal journal = new RecordJournal();
        List<byte[]> records = new ArrayList<>(journal.replace(state).puts().values());
        Samples.apply(state.sessions(), 5, new SessionRequest.Command(1, 3, 1, ByteBuffer.allocate(1)));
        records.addAll(journal.update(state).puts().values());
        Samples.apply(state.sessions(), 6, new SessionRequest.Close(2));
        Samples.apply(state.sessions(), 7, new SessionRequest.Open(100));
        records.addAll(journal.update(state).puts().values());
        return join(records);
    }

    /** The input has each record after its length (u16). */
    private static Target<Optional<SavedState>> journal() {
        return Target.<Optional<SavedState>>ofBytes(
                        "record-journal",
                        input -> input.length < Short.BYTES
                                ? Optional.empty()
                                : Optional.of(new RecordJournal().read(split(input))))
                .throwing(IOException.class)
                .allocating(2L * SessionLimits.STANDARD.maxResultBytes())
                .checksummedBy(input -> join(split(input).values().stream()
                        .map(Bytes::putFinalChecksum)
                        .toList()))
                .roundTrip(read -> join(
                        new RecordJournal().replace(read.orElseThrow()).puts().values()))
                .seededWith(journalWith(VerdictState.NONE), journalWith(new VerdictState(3, 5, List.of(7L, 8L))));
    }

    private static Map<Long, byte[]> split(byte[] input) {
        Map<Long, byte[]> records = new TreeMap<>();
        for (ByteBuffer in = ByteBuffer.wrap(input); in.remaining() >= Short.BYTES; ) {
            byte[] record = new byte[Math.min(Short.toUnsignedInt(in.getShort()), in.remaining())];
            in.get(record);
            records.put((long) records.size(), record);
        }
        return records;
    }

    private static byte[] join(Collection<byte[]> records) {
        return Bytes.written(out -> {
            for (byte[] record : records) {
                out.writeShort(record.length);
                out.write(record);
            }
        });
    }
}
