package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Stores;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ScrubTest: The scrubber")
class ScrubTest {

    private static final int STEPS = 100; // enough for several rounds
    private static final String FIRST_SEGMENT = FileNames.segment(0);
    private static final LogPosition COVERED = new LogPosition(4, 1);

    private final FaultyDisk disk = new FaultyDisk();

    @AutoClose
    private final FileStorage storage = FileStorage.builder(disk)
            .segmentBytes(Workload.SEGMENT_BYTES)
            .scrubBytesPerSecond(1_000_000)
            .build();

    /** Writes entries 1 to 3 to the first two segments, and 4 to 6 to the active one. */
    ScrubTest() {
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.append(runOfSize(1, 1, 3000));
        storage.append(runOfSize(2, 1, 2000));
        storage.append(run(3, 1, "c"));
        storage.append(runOfSize(4, 1, 3500));
        storage.append(run(5, 1, "e", "f"));
        storage.sync();
    }

    private Optional<Scrub.Damage> scrubUntilFinding() {
        Optional<Scrub.Damage> found = Optional.empty();
        for (int i = 0; i < STEPS && found.isEmpty(); i++) {
            found = storage.scrub().damage();
        }
        return found;
    }

    private void flip(String file, int position) {
        disk.bytes(file)[position] ^= 0x10;
    }

    @Test
    @DisplayName("finds nothing in an intact store, and keeps running")
    void intactStore() {
        takeSnapshot(storage, COVERED, 100_000);

        assertThat(scrubUntilFinding()).isEmpty();
        assertThat(storage.scrub().pauseNanos()).isLessThan(Long.MAX_VALUE);
    }

    @Test
    @DisplayName("closes a snapshot that was replaced, so that its deletion frees the space")
    void closesAReplacedSnapshot() {
        takeSnapshot(storage, COVERED, 2_000_000);
        int idle = disk.openFiles();
        storage.scrub();
        assertThat(disk.openFiles()).isEqualTo(idle + 1);

        takeSnapshot(storage, new LogPosition(6, 1), 100);
        storage.scrub();

        assertThat(disk.openFiles()).isEqualTo(idle);
    }

    @Test
    @DisplayName("reads the snapshot and all inactive segments in a round, at no more than the configured rate")
    void rate() {
        takeSnapshot(storage, COVERED, 100_000);
        long nanos = 0;
        int rounds = 0;
        long readNanos = 0;
        while (rounds < 2) {
            long pause = storage.scrub().pauseNanos();
            nanos += pause;
            rounds += pause == 1_000_000_000 ? 1 : 0; // between two rounds
            readNanos += pause == 1_000_000_000 || rounds != 1 ? 0 : pause;
        }

        // At 1 MB/s, a round reads a snapshot of 100,000 bytes and about 9,000 bytes of segments.
        assertThat(readNanos / 1000).isBetween(105_000L, 115_000L);
        assertThat(nanos).isGreaterThan(2_000_000_000L);
    }

    @Test
    @DisplayName("finds a corrupt record in an inactive segment, and reports the index that a snapshot must cover")
    void corruptRecord() {
        flip(FIRST_SEGMENT, SegmentHeader.BYTES + 200);

        Scrub.Damage damage = scrubUntilFinding().orElseThrow();

        assertThat(damage.finding()).contains(FIRST_SEGMENT).contains("byte " + SegmentHeader.BYTES);
        assertThat(damage.lastIndex()).isEqualTo(1);
        assertThat(storage.scrub().damage())
                .as("still reported before compaction")
                .hasValue(damage);
        takeSnapshot(storage, COVERED, 100_000);
        assertThat(storage.scrub().damage())
                .as("still reported before compaction")
                .hasValue(damage);
        storage.compact(damage.lastIndex());
        assertThat(scrubUntilFinding()).isEmpty();
    }

    @Test
    @DisplayName("finds a corrupt segment header")
    void corruptHeader() {
        String second = Stores.secondSegment(disk);
        flip(second, 20);

        Scrub.Damage damage = scrubUntilFinding().orElseThrow();

        assertThat(damage.finding()).contains(second).contains("header");
        assertThat(damage.lastIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName("reports a corrupt snapshot until a newer one exists")
    void corruptSnapshot() {
        takeSnapshot(storage, COVERED, 100_000);
        flip(FileNames.snapshot(COVERED), 70_000);

        Scrub.Damage damage = scrubUntilFinding().orElseThrow();

        assertThat(damage.finding()).contains(FileNames.snapshot(COVERED)).contains("block 1");
        assertThat(damage.lastIndex()).isZero();
        LogPosition newer = new LogPosition(5, 1);
        takeSnapshot(storage, newer, 10);
        assertThat(scrubUntilFinding()).isEmpty();
    }

    @Test
    @DisplayName("skips segments that are compacted during a round")
    void compactedMeanwhile() {
        storage.scrub();
        storage.scrub();
        takeSnapshot(storage, COVERED, 100_000);
        storage.compact(4);

        assertThat(scrubUntilFinding()).isEmpty();
        assertThat(disk.list()).filteredOn(FileNames::isSegment).hasSize(1);
    }

    @Test
    @DisplayName("is disabled by a rate of 0")
    void disabled() {
        FileStorage disabled =
                FileStorage.builder(new FaultyDisk()).scrubBytesPerSecond(0).build();
        open(disabled);

        assertThat(disabled.scrub()).isEqualTo(Scrub.NEVER);
        disabled.close();
    }
}
