package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests unreadable disk blocks. */
class BadBlockTest extends BothStores {

    private static final int BLOCK_BYTES = 4096;
    private static final int SEGMENT_BYTES = 8 * BLOCK_BYTES;
    private static final LogPosition SNAPSHOT = new LogPosition(20, 1);
    private static final LogPosition LAST = new LogPosition(300, 1);
    private static final CommitRecord CONTRADICTED = new CommitRecord(LAST, LAST);

    enum Stop {
        CLOSE,
        CRASH
    }

    private record Block(String file, long offset) {}

    BadBlockTest() {
        super(SEGMENT_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,CLOSE", "SINGLE,CRASH", "SHARED,CLOSE", "SHARED,CRASH"})
    void aStoreSurvivesAnyBadBlockOutsideItsHardStateAndReportsItsFormerLogEnd(Store store, Stop stop)
            throws IOException {
        fill(store);
        List<Block> blocks = blocks();
        assertThat(blocks).hasSizeGreaterThan(16);

        for (Block block : blocks) {
            fill(store);
            storage.writeCommitRecord(CONTRADICTED);
            stop(store, stop);
            disk.breakBlock(block.file, block.offset);

            // The two slots of the hard-state file differ, and the unreadable one may hold the newest vote.
            if (block.file.equals("hard-state")) {
                assertThatThrownBy(() -> open(store)).hasMessageContaining("a term and vote slot cannot be read");
            } else {
                assertRecovers(store, block);
            }
        }
    }

    private void assertRecovers(Store store, Block block) {
        StoredState state = open(store);
        assertThat(state.hardState()).as("%s", block).isEqualTo(vote(1));
        assertThat(storage.commitRecord()).as("%s", block).isEqualTo(CONTRADICTED);
        // promised() is where the log ended before any loss to corruption.
        assertThat(state.promised().isAtLeastAsUpToDateAs(LAST)).as("%s", block).isTrue();

        storage.writeHardState(vote(2));
        append(state.last().index() + 1, 600, 2);
        stop(store, Stop.CRASH);
        assertThat(open(store).promised()).as("%s", block).isEqualTo(new LogPosition(600, 2));
    }

    @ParameterizedTest
    @EnumSource
    void readersAndTheScrubberReportABadBlockInTheLog(Store store) throws IOException {
        fill(store);

        disk.breakBlock(firstFileEndingIn(".seg"), 2 * BLOCK_BYTES);

        assertThat(scrubFindsCorruption(store)).isTrue();
        assertThatThrownBy(() -> storage.read(1, LAST.index(), Integer.MAX_VALUE))
                .isInstanceOf(CorruptionException.class);
    }

    @ParameterizedTest
    @EnumSource
    void readersAndTheScrubberReportABadBlockInASnapshot(Store store) throws IOException {
        fill(store);

        disk.breakBlock(firstFileEndingIn(".snap"), BLOCK_BYTES);

        assertThat(scrubFindsCorruption(store)).isTrue();
        try (SnapshotSource source = storage.openSnapshot(SNAPSHOT).orElseThrow()) {
            assertThatThrownBy(() -> source.read(0, ByteBuffer.allocate(1))).isInstanceOf(CorruptionException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSegmentWithABadBlockIsNotReused(Store store) throws IOException {
        fill(store);
        append(301, 600, 1);
        List<String> segments =
                files().stream().filter(name -> name.endsWith(".seg")).toList();
        disk.breakBlock(segments.get(store == Store.SINGLE ? 1 : 0), 2 * BLOCK_BYTES);
        scrubFindsCorruption(store);
        snapshot(600, 2 * BLOCK_BYTES);
        storage.compact(600);
        scrubFindsCorruption(store);

        append(601, 1500, 1);

        stop(store, Stop.CRASH);
        assertThat(open(store).promised()).isEqualTo(new LogPosition(1500, 1));
    }

    @Test
    void theScrubberReplacesAnUnreadableCatalogCopy() throws IOException {
        fill(Store.SHARED);
        disk.breakBlock("catalog-b", 0);

        host.scrub();

        stop(Store.SHARED, Stop.CRASH);
        disk.breakBlock("catalog-a", 0);
        assertThat(open(Store.SHARED).hardState()).isEqualTo(vote(1));
    }

    @Test
    void aStoreWithTwoUnreadableCatalogCopiesIsRefused() throws IOException {
        fill(Store.SHARED);
        stop(Store.SHARED, Stop.CLOSE);

        disk.breakBlock("catalog-a", 0);
        disk.breakBlock("catalog-b", 0);

        assertThatThrownBy(() -> open(Store.SHARED)).isInstanceOf(CorruptionException.class);
    }

    @Test
    void onlyASyncedWriteOfTheWholeBlockRepairsIt() throws IOException {
        fill(Store.SINGLE);
        disk.breakBlock("hard-state", 0);

        try (DiskFile file = disk.open("hard-state")) {
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(128), 0)).hasMessage("Input/output error");
            file.writeAll(ByteBuffer.allocate(BLOCK_BYTES), 0);
            assertThat(file.read(ByteBuffer.allocate(1), 0)).isEqualTo(1);
        }

        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        try (DiskFile file = disk.open("hard-state")) {
            assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), 0)).hasMessage("Input/output error");
        }
    }

    private void fill(Store store) {
        disk = new SimulatedDisk("disk", SimulatedDisk.Faults.NONE);
        open(store);
        storage.writeHardState(vote(1));
        append(1, LAST.index(), 1);
        snapshot(SNAPSHOT.index(), 2 * BLOCK_BYTES);
    }

    private void stop(Store store, Stop stop) {
        if (stop == Stop.CRASH) {
            disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        } else {
            close(store);
        }
    }

    private void append(long from, long to, long term) {
        for (long index = from; index <= to; index += 60) {
            storage.append(run(index, term, (int) Math.min(60, to - index + 1)));
            storage.sync();
        }
    }

    private boolean scrubFindsCorruption(Store store) {
        if (store == Store.SHARED) {
            host.scrub();
        }
        return Stream.generate(storage::scrub)
                .limit(50)
                .anyMatch(step -> step.damage().isPresent());
    }

    private List<String> files() throws IOException {
        List<String> files = new ArrayList<>(disk.list());
        if (files.remove("group-0")) {
            disk.directory("group-0").list().forEach(name -> files.add("group-0/" + name));
        }
        return files.stream().sorted().toList();
    }

    private String firstFileEndingIn(String ending) throws IOException {
        return files().stream()
                .filter(name -> name.endsWith(ending))
                .findFirst()
                .orElseThrow();
    }

    /** All blocks except those of the identity file, whose loss cannot be repaired because it has no second copy. */
    private List<Block> blocks() throws IOException {
        List<Block> blocks = new ArrayList<>();
        for (String name : files()) {
            try (DiskFile file = disk.open(name)) {
                for (long at = 0; at < file.size() && !name.equals("identity"); at += BLOCK_BYTES) {
                    blocks.add(new Block(name, at));
                }
            }
        }
        return blocks;
    }
}
