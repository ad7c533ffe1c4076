package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Stores;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import io.balsa.raft.storage.file.io.ForwardingFile;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Entries that are larger than a segment, in both storages. */
class LargeEntryTest {

    private static final int SEGMENT_BYTES = 16 << 10;

    /** Several parts of a scrub, and an odd length. */
    private static final int LARGE_BYTES = 600_001;

    private static final NodeIdentity HOST = new NodeIdentity("shop", NodeId.of(1), 5);
    private static final EntryRun FIRST = run(1, 1, "first");
    private static final EntryRun LARGE = large(2, LARGE_BYTES);
    private static final EntryRun MEDIUM = large(2, 4 * SEGMENT_BYTES + 1); // takes fewer writes, for the crash at each
    private static final EntryRun LAST = run(3, 1, "last");

    private final FaultyDisk disk = new FaultyDisk();

    enum Kind {
        NODE,
        HOST
    }

    /** A node's storage, or group 1 of a host's. */
    private record Store(Storage log, StoredState state, Optional<SharedFileStorage> host) implements AutoCloseable {

        static Store open(Kind kind, Disk disk) {
            return open(kind, disk, SEGMENT_BYTES);
        }

        static Store open(Kind kind, Disk disk, int segmentBytes) {
            if (kind == Kind.NODE) {
                Storage log =
                        FileStorage.builder(disk).segmentBytes(segmentBytes).build();
                return new Store(log, Samples.open(log), Optional.empty());
            }
            SharedFileStorage host =
                    SharedFileStorage.builder(disk).segmentBytes(segmentBytes).build();
            host.open(HOST);
            Storage log = host.group(1);
            return new Store(log, log.open(identityOf(1), INITIAL_MEMBERSHIP), Optional.of(host));
        }

        Store write(EntryRun... runs) {
            log.writeHardState(voted(1, 1));
            for (EntryRun run : runs) {
                log.append(run);
                log.sync();
            }
            return this;
        }

        List<EntryRun> runs() {
            return log.read(1, Long.MAX_VALUE, Integer.MAX_VALUE);
        }

        Storage secondGroup() {
            Storage group = host.orElseThrow().group(2);
            group.open(identityOf(2), INITIAL_MEMBERSHIP);
            group.writeHardState(voted(1, 1));
            return group;
        }

        void collect(int steps) {
            for (int i = 0; i < steps; i++) {
                host.ifPresent(SharedFileStorage::collect);
            }
        }

        boolean scrubFindsCorruption(int steps) {
            for (int i = 0; i < steps; i++) {
                host.ifPresent(SharedFileStorage::scrub);
                collect(1);
                if (log.scrub().damage().isPresent()) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public void close() {
            log.close();
            host.ifPresent(SharedFileStorage::close);
        }
    }

    private static NodeIdentity identityOf(int group) {
        return new NodeIdentity(NodeIdentity.groupName(HOST.cluster(), group), HOST.node(), 10 + group);
    }

    private static EntryRun large(long index, int bytes) {
        byte[] payload = new byte[bytes];
        new Random(index).nextBytes(payload);
        return EntryRun.of(index, 1, EntryKind.COMMAND, List.of(payload));
    }

    private static void compact(Storage log, long index) {
        try (SnapshotSink sink = log.beginSnapshot(new LogPosition(index, 1), 0, INITIAL_MEMBERSHIP)) {
            sink.commit();
        }
        log.compact(index);
    }

    /** Leaves enough dead records behind the large entry that the collector copies it. */
    private static void addGarbage(Store store) {
        Storage other = store.secondGroup();
        other.append(large(1, store.runs().get(1).sizeBytes() + 4 * SEGMENT_BYTES));
        other.append(run(2, 1, "x"));
        other.sync();
        compact(other, 2);
    }

    private static String largestSegment(FaultyDisk disk) {
        return disk.list().stream()
                .filter(name -> name.endsWith(".seg"))
                .max(Comparator.comparingInt(name -> disk.bytes(name).length))
                .orElseThrow();
    }

    private static int logBytes(FaultyDisk disk) {
        return disk.list().stream()
                .filter(name -> name.endsWith(".seg"))
                .mapToInt(name -> disk.bytes(name).length)
                .sum();
    }

    @ParameterizedTest
    @EnumSource
    void reportsTheFreeSpaceOfItsVolume(Kind kind, @TempDir Path directory) {
        try (Store store = Store.open(kind, new NioDisk(directory))) {
            assertThat(store.log().usableBytes())
                    .isBetween(1L, directory.toFile().getTotalSpace());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aVolumeThatReportsNoSizeIsNotFull() {
        NioDisk sizeless = new NioDisk(Path.of("/proc"));

        assertThat(sizeless.usableBytes()).isEqualTo(Long.MAX_VALUE);
        assertThat(sizeless.isFull(new IOException("Input/output error"))).isFalse();
    }

    @Test
    void recycledSegmentsCountAsFreeSpace() {
        Disk withoutFreeSpace = new ForwardingDisk(disk) {
            @Override
            public long usableBytes() {
                return 0;
            }
        };
        try (Store store = Store.open(Kind.NODE, withoutFreeSpace)) {
            for (int index = 1; index <= 6; index++) {
                store.write(large(index, SEGMENT_BYTES * 3 / 4));
            }
            assertThat(store.log.usableBytes()).isZero();

            compact(store.log, 6);

            assertThat(store.log.usableBytes()).isBetween(SEGMENT_BYTES + 1L, 2L * SEGMENT_BYTES);
        }
    }

    @Test
    void aHostCompactsItsGroupsForACommandThatWasRefused() {
        try (Store store = Store.open(Kind.HOST, disk).write(FIRST, large(2, SEGMENT_BYTES * 3 / 4))) {
            SharedFileStorage host = store.host.orElseThrow();
            assertThat(host.groupsToCompact()).isEmpty();

            host.onSpaceNeeded();

            assertThat(host.groupsToCompact()).containsExactly(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aCrashAtAnyStepLeavesTheEntryWholeOrAbsent(Kind kind) {
        boolean cut = true;
        for (int step = 0; cut; step++) {
            FaultyDisk running = new FaultyDisk();
            Store store = Store.open(kind, running).write(FIRST);
            List<EntryRun> synced = new ArrayList<>(List.of(FIRST));
            running.cutPowerAt(running.trace().size() + step);
            cut = Stores.endsInPowerCut(() -> List.of(MEDIUM, LAST).forEach(run -> {
                store.write(run);
                synced.add(run);
            }));

            for (FaultyDisk.Crash mode : FaultyDisk.Crash.values()) {
                FaultyDisk crashed = running.crash(mode, Samples.seededRandom(step));
                try (Store recovered = Store.open(kind, crashed)) {
                    List<EntryRun> runs = recovered.runs();
                    assertThat(runs).startsWith(synced.toArray(EntryRun[]::new)).isSubsetOf(FIRST, MEDIUM, LAST);
                    assertThat(recovered.state.promised()).isEqualTo(recovered.state.last());
                    List.of(FIRST, MEDIUM, LAST).subList(runs.size(), 3).forEach(recovered::write);
                }
                try (Store reopened = Store.open(kind, crashed)) {
                    assertThat(reopened.runs()).containsExactly(FIRST, MEDIUM, LAST);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theSpaceOfATornEntryIsFreedWithTheNextSegment(Kind kind) {
        Store.open(kind, disk).write(FIRST, LARGE);
        Stores.flip(disk, largestSegment(disk), LARGE_BYTES / 2);
        FaultyDisk crashed = disk.copy();

        try (Store store = Store.open(kind, crashed)) {
            store.write(large(2, SEGMENT_BYTES / 2), large(3, SEGMENT_BYTES / 2));
        }

        assertThat(logBytes(crashed)).isLessThan(LARGE_BYTES / 2);
    }

    @ParameterizedTest
    @EnumSource
    void aLaterTermReplacesTheEntry(Kind kind) {
        EntryRun replacement = run(2, 2, "replacement");
        try (Store store = Store.open(kind, disk).write(FIRST, LARGE)) {
            store.log.writeHardState(voted(2, 2));
            store.log.append(replacement);
            store.log.sync();
        }

        try (Store store = Store.open(kind, disk)) {
            assertThat(store.runs()).containsExactly(FIRST, replacement);
        }
    }

    @ParameterizedTest
    @EnumSource
    void corruptionAtStartupIsRepairedByWritingTheEntryAgain(Kind kind) {
        Store.open(kind, disk).write(FIRST, LARGE, LAST).close();
        Stores.flip(disk, largestSegment(disk), LARGE_BYTES / 2);

        try (Store store = Store.open(kind, disk)) {
            assertThat(store.state.last()).isEqualTo(FIRST.lastPosition());
            assertThat(store.state.promised()).isEqualTo(LAST.lastPosition());
            store.write(LARGE, LAST).log.finishRepair();
            store.log.sync();
        }

        try (Store store = Store.open(kind, disk)) {
            assertThat(store.runs()).containsExactly(FIRST, LARGE, LAST);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theScrubberFindsCorruptionInEveryPartOfTheEntry(Kind kind) {
        int bodyAt = kind == Kind.NODE ? 512 + 48 : 80;
        for (int position : List.of(0, 5, 300_000, LARGE.sizeBytes() - 1)) {
            FaultyDisk scrubbed = new FaultyDisk();
            try (Store store = Store.open(kind, scrubbed).write(FIRST, LARGE, LAST)) {
                assertThat(store.scrubFindsCorruption(30)).isFalse();

                Stores.flip(scrubbed, largestSegment(scrubbed), bodyAt + position);

                assertThat(store.scrubFindsCorruption(30)).as("at %d", position).isTrue();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theScrubberReadsTheEntryInParts(Kind kind) {
        AtomicInteger largestRead = new AtomicInteger();
        Disk watched = new ForwardingDisk(disk) {
            @Override
            public DiskFile open(String name) throws IOException {
                return new ForwardingFile(super.open(name)) {
                    @Override
                    public int read(ByteBuffer into, long position) throws IOException {
                        largestRead.accumulateAndGet(into.capacity(), Math::max);
                        return super.read(into, position);
                    }
                };
            }
        };

        try (Store store = Store.open(kind, watched).write(FIRST, LARGE, LAST)) {
            store.scrubFindsCorruption(30);
        }

        assertThat(largestRead).hasValue(256 << 10);
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskRefusesTheEntryUntilThereIsSpace(Kind kind) {
        try (Store store = Store.open(kind, disk).write(FIRST)) {
            store.log.hasRoom();
            disk.limitFreeSpace(LARGE_BYTES / 2);

            assertThatThrownBy(() -> store.write(LARGE)).isInstanceOf(StorageFullException.class);
            assertThat(Store.open(kind, disk.copy()).runs()).containsExactly(FIRST);
            disk.removeSpaceLimit();

            assertThat(store.write(LARGE, LAST).runs()).containsExactly(FIRST, LARGE, LAST);
        }
    }

    @ParameterizedTest
    @EnumSource
    void compactionFreesAnEntryThatHasFilledTheDisk(Kind kind) {
        try (Store store = Store.open(kind, disk, 512 << 10).write(FIRST)) {
            store.log.hasRoom();
            disk.limitFreeSpace(LARGE_BYTES - 100_000); // the entry needs a part of the reserve
            store.write(LARGE);
            assertThat(store.log.hasRoom()).isFalse();

            compact(store.log, 2);
            store.collect(5);

            assertThat(logBytes(disk)).isLessThan(LARGE_BYTES / 2);
            assertThat(store.log.hasRoom()).isTrue();
        }
    }

    @Test
    void aHostCompactsOtherGroupsForAnEntryThatDoesNotFit() {
        try (Store store = Store.open(Kind.HOST, disk).write(FIRST)) {
            Storage other = store.secondGroup();
            other.append(large(1, SEGMENT_BYTES * 3 / 4));
            other.sync();
            disk.limitFreeSpace(LARGE_BYTES / 2);
            assertThat(store.host.orElseThrow().groupsToCompact()).isEmpty();

            assertThatThrownBy(() -> store.write(LARGE)).isInstanceOf(StorageFullException.class);

            assertThat(other.hasRoom()).isTrue();
            assertThat(store.host.orElseThrow().groupsToCompact()).containsExactly(2);
        }
    }

    @Test
    void theCollectorCopiesALiveEntryOnAFullDisk() {
        try (Store store = Store.open(Kind.HOST, disk).write(FIRST, LARGE, LAST)) {
            store.log.hasRoom();
            addGarbage(store);
            int before = logBytes(disk);
            disk.limitFreeSpace(0);

            store.collect(10);

            assertThat(store.runs()).containsExactly(FIRST, LARGE, LAST);
            assertThat(logBytes(disk)).isLessThan(before - LARGE_BYTES / 2);
            assertThat(store.log.hasRoom()).isTrue();
        }
    }

    @Test
    void theCollectorPausesAfterACopyThatDoesNotFitAndResumesLater() {
        try (Store store = Store.open(Kind.HOST, disk).write(FIRST, LARGE, LAST)) {
            addGarbage(store);
            disk.limitFreeSpace(LARGE_BYTES / 2);
            store.collect(5);
            int before = logBytes(disk);
            long zeros = disk.zerosWritten();

            store.collect(20);
            assertThat(disk.zerosWritten()).isEqualTo(zeros);
            disk.removeSpaceLimit();
            store.collect(50);

            assertThat(logBytes(disk)).isLessThan(before - LARGE_BYTES / 2);
            assertThat(store.runs()).containsExactly(FIRST, LARGE, LAST);
        }
    }

    @Test
    void aCrashAtAnyStepOfTheCopyKeepsTheEntry() {
        try (Store store = Store.open(Kind.HOST, disk).write(FIRST, MEDIUM, LAST)) {
            addGarbage(store);
        }
        boolean cut = true;
        for (int step = 0; cut; step++) {
            FaultyDisk running = disk.copy();
            Store store = Store.open(Kind.HOST, running);
            running.cutPowerAt(running.trace().size() + step);
            cut = Stores.endsInPowerCut(() -> store.collect(10));

            List<FaultyDisk.Crash> modes = List.of(FaultyDisk.Crash.values());
            FaultyDisk.Crash mode = modes.get(step % modes.size());
            try (Store recovered = Store.open(Kind.HOST, running.crash(mode, Samples.seededRandom(step)))) {
                assertThat(recovered.runs()).containsExactly(FIRST, MEDIUM, LAST);
            }
            assertThat(cut || logBytes(running) < 2 * MEDIUM.sizeBytes()).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aReadLeavesNoLargeDirectBuffer(Kind kind, @TempDir Path directory) {
        readsBackFromFiles(kind, directory, 16 << 20);
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource
    void theLargestEntryIsKept(Kind kind, @TempDir Path directory) {
        readsBackFromFiles(kind, directory, (128 << 20) + 256);
    }

    private static void readsBackFromFiles(Kind kind, Path directory, int bytes) {
        EntryRun large = large(2, bytes);
        Store.open(kind, new NioDisk(directory), bytes / 2)
                .write(FIRST, large, LAST)
                .close();
        long before = directBytes();

        try (Store store = Store.open(kind, new NioDisk(directory), bytes / 2)) {
            assertThat(store.runs()).containsExactly(FIRST, large, LAST);
            assertThat(store.scrubFindsCorruption(bytes / 200_000)).isFalse();
        }

        assertThat(directBytes() - before).isLessThan(bytes / 2);
    }

    @Test
    void aLargeHeapBufferIsWrittenAndReadWithoutADirectCopyOfItsSize(@TempDir Path directory) throws IOException {
        byte[] bytes = new byte[(4 << 20) + 1];
        new Random(1).nextBytes(bytes);
        ByteBuffer read = ByteBuffer.allocate(bytes.length + 1);
        long before = directBytes();

        try (DiskFile file = new NioDisk(directory).create("file")) {
            file.writeAll(ByteBuffer.wrap(bytes), 7);
            file.readAll(read, 7);
        }

        assertThat(read.mismatch(ByteBuffer.wrap(bytes))).isEqualTo(-1);
        assertThat(directBytes() - before).isLessThan(256 << 10);
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
