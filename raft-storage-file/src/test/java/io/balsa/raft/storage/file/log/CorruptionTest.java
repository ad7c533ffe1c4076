package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.closedStore;
import static io.balsa.raft.storage.file.fixture.Stores.corruptionOf;
import static io.balsa.raft.storage.file.fixture.Stores.crashedAfterLastSync;
import static io.balsa.raft.storage.file.fixture.Stores.flip;
import static io.balsa.raft.storage.file.fixture.Stores.recordBytes;
import static io.balsa.raft.storage.file.fixture.Stores.secondSegment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("CorruptionTest: A corrupt store without repair from peers")
class CorruptionTest {

    private static final String FIRST_SEGMENT = FileNames.segment(0);
    private static final int FIRST_RECORD = SegmentHeader.BYTES;

    @Test
    @DisplayName("reports any missing file after a clean close")
    void everyFileMissing() {
        FaultyDisk intact = closedStore();
        for (String file : intact.list().stream().filter(FileNames::isStored).toList()) {
            FaultyDisk disk = intact.copy();
            disk.remove(file);
            // The name of a missing first segment is unknown, so the report names the next one.
            String named = file.equals(FIRST_SEGMENT) ? secondSegment(intact) : file;
            assertThat(corruptionOf(disk).file()).isEqualTo(named);
        }
    }

    @Test
    @DisplayName("reports a zeroed or random sector after a clean close, unless the recovered contents are unchanged")
    void everySectorOverwritten() {
        FaultyDisk intact = closedStore();
        Contents expected = contentsOf(intact.copy());
        Random random = new Random(1);
        for (String file : intact.list()) {
            for (int at = 0; at + 512 <= intact.bytes(file).length; at += 512) {
                for (byte[] lost : List.of(new byte[512], noise(random))) {
                    FaultyDisk disk = intact.copy();
                    System.arraycopy(lost, 0, disk.bytes(file), at, 512);
                    expectSameOrReport(disk, expected, file + " sector at " + at);
                }
            }
        }
    }

    /** Creation wrote version 1 to both slots, and the only vote wrote version 2 to one of them. */
    private static void corruptNewestSlot(FaultyDisk disk) {
        int newest = disk.bytes(FileNames.HARD_STATE)[103] == 2 ? 0 : HardStateFile.SLOT_DISTANCE;
        flip(disk, FileNames.HARD_STATE, newest + 105L);
    }

    private static byte[] noise(Random random) {
        byte[] noise = new byte[512];
        random.nextBytes(noise);
        return noise;
    }

    private static void expectSameOrReport(FaultyDisk disk, Contents expected, String what) {
        Contents found;
        try {
            found = contentsOf(disk);
        } catch (StorageException e) {
            return; // the corruption was reported
        }
        assertThat(found).as(what).isEqualTo(expected);
    }

    @Test
    @DisplayName("reports the file, offset, index and remedy for corruption in the middle of the log")
    void corruptionInTheMiddle() {
        FaultyDisk disk = crashedAfterLastSync();
        long second = FIRST_RECORD + recordBytes(1, "a", "b");
        flip(disk, FIRST_SEGMENT, second + RecordHeader.BYTES + 30);

        CorruptionException e = corruptionOf(disk);

        assertThat(e.file()).isEqualTo(FIRST_SEGMENT);
        assertThat(e.offset()).isEqualTo(second);
        assertThat(e.index()).isEqualTo(3);
        assertThat(e)
                .hasMessageContaining("the store in memory is corrupt")
                .hasMessageContaining(FIRST_SEGMENT + ", byte " + second + ", log index 3")
                .hasMessageContaining("more bytes were durable")
                .hasMessageContaining("add it again under a new id");
    }

    @Test
    @DisplayName("truncates a corrupt last batch after a crash, because it looks like a torn write")
    void corruptionInTheLastBatch() {
        FaultyDisk disk = crashedAfterLastSync();
        long third = FIRST_RECORD + recordBytes(1, "a", "b") + recordBytes(3, "c", "d");
        flip(disk, FIRST_SEGMENT, third + RecordHeader.BYTES + 30);

        Contents found = contentsOf(disk);

        assertThat(found.entries()).hasSize(4);
        byte[] rest = Arrays.copyOfRange(disk.bytes(FIRST_SEGMENT), (int) third, Workload.SEGMENT_BYTES);
        assertThat(rest).as("the torn tail is zeroed").containsOnly(0);
    }

    @Test
    @DisplayName("truncates the intact records that follow a torn one in the last batch")
    void tornBatch() {
        FaultyDisk disk = crashedAfterLastSync();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        int end = (int) (FIRST_RECORD + recordBytes(1, "a", "b") + recordBytes(3, "c", "d") + recordBytes(5, "e"));
        storage.append(run(6, 1, "f"));
        storage.append(run(7, 1, "g"));
        storage.sync();
        flip(disk, FIRST_SEGMENT, end + 20);

        Contents found = contentsOf(disk.crash(Crash.LOSE_ALL, new Random(0)));

        assertThat(found.entries()).hasSize(5);
    }

    @Test
    @DisplayName("is not mistaken for a new store if its identity is missing")
    void missingIdentity() {
        FaultyDisk disk = closedStore();
        disk.remove(FileNames.IDENTITY);

        assertThat(corruptionOf(disk)).hasMessageContaining("identity").hasMessageContaining("missing");
    }

    @Test
    @DisplayName("loses nothing with one corrupt hard-state slot after a clean close")
    void oneCorruptSlotAfterAClose() {
        for (int slot = 0; slot < 2; slot++) {
            FaultyDisk disk = closedStore();
            Contents expected = contentsOf(disk.copy());
            flip(disk, FileNames.HARD_STATE, (long) slot * HardStateFile.SLOT_DISTANCE + 100);

            assertThat(contentsOf(disk)).isEqualTo(expected);
        }
    }

    @Test
    @DisplayName("is refused if a record refers to a lost hard state")
    void newestSlotLost() {
        FaultyDisk disk = crashedAfterLastSync();
        corruptNewestSlot(disk);

        assertThat(corruptionOf(disk)).hasMessageContaining("the newest term and vote are lost");
    }

    @Test
    @DisplayName("is refused if a torn record refers to a lost hard state")
    void newestSlotLostAfterATornRecord() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.append(run(1, 1, "a"));
        storage.sync();
        flip(disk, FIRST_SEGMENT, FIRST_RECORD + RecordHeader.BYTES + 10);
        corruptNewestSlot(disk);

        assertThat(corruptionOf(disk.crash(Crash.LOSE_ALL, new Random(0))))
                .hasMessageContaining("the newest term and vote are lost");
    }

    @Test
    @DisplayName("is refused if both hard-state slots are corrupt")
    void bothSlotsLost() {
        FaultyDisk disk = closedStore();
        flip(disk, FileNames.HARD_STATE, 100);
        flip(disk, FileNames.HARD_STATE, HardStateFile.SLOT_DISTANCE + 100L);

        assertThat(corruptionOf(disk)).hasMessageContaining("both term and vote slots are corrupt");
    }

    @Test
    @DisplayName("is refused if it holds another store's segment")
    void foreignSegment() {
        FaultyDisk disk = closedStore();
        FaultyDisk other = new FaultyDisk();
        FileStorage.on(other).open(new NodeIdentity("orders", Samples.IDENTITY.node(), 7), Samples.INITIAL_MEMBERSHIP);
        disk.replace(FIRST_SEGMENT, other.bytes(FIRST_SEGMENT));

        assertThat(corruptionOf(disk)).hasMessageContaining("belongs to another store, orders/n1/7");
    }

    @Test
    @DisplayName("fails the read of a record that was corrupted while the store was open")
    void corruptionWhileOpen() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        storage.append(runOfSize(1, 1, 100));
        storage.sync();
        disk.bytes(FIRST_SEGMENT)[FIRST_RECORD + 120] ^= 1;

        assertThatThrownBy(() -> storage.read(1, 1, 100))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("log index 1");
    }
}
