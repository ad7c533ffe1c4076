package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that corruption of a shared store loses no vote, is never silent, and affects as few groups as possible. The
 * catalog, which is stored in two copies, holds each group's term and vote. A segment's summary lists its records.
 */
class SharedCorruptionTest {

    /** The index that {@code promised()} reports if the store cannot tell where its log ended before the loss. */
    private static final long UNKNOWN_END = Long.MAX_VALUE;

    private static final String FIRST_SEGMENT = "wal-00000000.seg";
    private static final long OTHER_STORE_ID = 77;
    private static final int RECORD_BYTES = 264;
    private static final LogPosition LAST = new LogPosition(6, 2);

    private SimulatedDisk disk;
    private int operationsUntilPowerCut = -1;

    /** Appends to groups 0, 1 and 2 in turn, until they fill more than one segment. */
    private TestHost fill() {
        disk = new SimulatedDisk("disk", (operation, file) -> {
            if (operationsUntilPowerCut-- == 0) {
                throw new SimulatedDisk.PowerCut(0.5);
            }
        });
        TestHost host = new TestHost(disk);
        for (int i = 0; i < 18; i++) {
            host.group(i % 3).writeHardState(vote(2));
            host.group(i % 3).append(run(1 + i / 3, 2, 1));
        }
        host.group(0).sync();
        return host;
    }

    private void flip(String name, long position) throws IOException {
        try (DiskFile file = disk.open(name)) {
            ByteBuffer one = file.readAll(ByteBuffer.allocate(1), position);
            file.writeAll(one.put(0, (byte) (one.get(0) ^ 4)), position);
            file.force();
        }
    }

    /**
     * Reopens the store and returns each group's last index. Each must report {@code promised} as its former log end.
     */
    private List<Long> lastIndexes(LogPosition promised) {
        try (TestHost host = new TestHost(disk)) {
            List<Long> indexes = new ArrayList<>();
            for (int id = 0; id < 3; id++) {
                StoredState state = host.open(id);
                host.collect();
                assertThat(state.hardState()).isEqualTo(vote(2));
                assertThat(state.promised()).isEqualTo(promised);
                assertThat(host.runs(id, state.base().index() + 1))
                        .allMatch(run -> run.equals(run(run.firstIndex(), 2, 1)));
                indexes.add(state.last().index());
            }
            return indexes;
        }
    }

    @Test
    @Tag("long")
    void aFlippedBitAnywhereAffectsAtMostOneGroup() throws IOException {
        for (String name : List.of(FIRST_SEGMENT, "wal-00000001.seg", "catalog-a", "catalog-b")) {
            for (int position = 0; position < (name.startsWith("wal") ? 4096 : 1100); position += 7) {
                fill().close();
                flip(name, position);

                List<Long> found = lastIndexes(LAST);

                assertThat(found)
                        .as("%s at %d", name, position)
                        .filteredOn(last -> last < 6)
                        .hasSizeLessThan(name.startsWith("wal") ? 2 : 1);
                assertThat(lastIndexes(LAST)).isEqualTo(found);
            }
        }
    }

    @Test
    void corruptRecordHeadersAffectOnlyTheGroupsThatTheSummaryNames() throws IOException {
        fill().close();
        flip(FIRST_SEGMENT, 4 * RECORD_BYTES);
        flip(FIRST_SEGMENT, 5 * RECORD_BYTES);
        assertThatThrownBy(() -> new TestHost(SharedFileStorage.builder(disk).repairFromPeers(false)))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("group 1");
        assertThat(lastIndexes(LAST)).containsExactly(6L, 1L, 1L);

        try (TestHost host = new TestHost(disk)) {
            IntStream.rangeClosed(2, 6).forEach(index -> host.group(1).append(run(index, 2, 1)));
        }

        assertThat(lastIndexes(LAST)).containsExactly(6L, 6L, 1L);
    }

    @Test
    void aMissingSegmentMakesEveryGroupRepairDespiteCrashes() throws IOException {
        for (String name : List.of(FIRST_SEGMENT, "wal-00000001.seg")) {
            boolean finished = false;
            for (int point = 0; !finished; point++) {
                fill().close();
                disk.delete(name);
                disk.syncDirectory();
                operationsUntilPowerCut = point;
                try {
                    new TestHost(disk).close();
                    finished = true;
                } catch (SimulatedDisk.PowerCut expected) {
                    disk.crash(SimulatedDisk.Crash.KEEP_RANDOM, new Draws(point));
                }
                operationsUntilPowerCut = -1;

                assertThat(lastIndexes(new LogPosition(UNKNOWN_END, 2))).containsOnly(0L);
                assertThat(disk.list()).anyMatch(file -> file.endsWith(".damaged"));
            }
        }
    }

    @Test
    void finishingARepairIsDurableAndAffectsOnlyItsGroup() throws IOException {
        fill().close();
        disk.delete(FIRST_SEGMENT);
        disk.syncDirectory();
        TestHost host = new TestHost(disk);
        host.group(1).append(run(1, 2, 6));
        host.group(1).sync();

        host.group(1).finishRepair();
        host.group(1).sync();
        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));

        try (TestHost restarted = new TestHost(disk)) {
            assertThat(restarted.open(1).promised()).isEqualTo(LAST);
            assertThat(restarted.open(2).promised().index()).isEqualTo(UNKNOWN_END);
        }
    }

    @Test
    void aSoleVoterIsNotRepaired() throws IOException {
        try (TestHost host = fill()) {
            host.group(0)
                    .append(EntryRun.of(
                            7,
                            2,
                            EntryKind.MEMBERSHIP,
                            List.of(Membership.ofVoters(List.of(Member.of(1, "a")))
                                    .encode())));
        }
        flip(FIRST_SEGMENT, 200);

        assertThatThrownBy(() -> new TestHost(disk)).isInstanceOf(CorruptionException.class);
        flip(FIRST_SEGMENT, 200);
        assertThat(new TestHost(disk).open(0).last().index()).isEqualTo(7);
    }

    @Test
    void aFormerSoleVoterIsRepairedIfALaterSnapshotNamesItsPeers() throws IOException {
        try (TestHost host = fill()) {
            byte[] alone = Membership.ofVoters(List.of(Member.of(1, "a"))).encode();
            host.group(0).append(EntryRun.of(7, 2, EntryKind.MEMBERSHIP, List.of(alone)));
            host.group(0).append(EntryRun.of(8, 2, EntryKind.MEMBERSHIP, List.of(TestHost.MEMBERS.encode())));
            host.group(0).sync();
            host.snapshot(0, new LogPosition(8, 2), 10);
            for (int index = 7; index < 30; index++) {
                host.group(1).append(run(index, 2, 1));
            }
            host.group(1).sync();
        }
        zeroFrom("wal-00000001.seg", TestHost.MEMBERS.encode());

        try (TestHost host = new TestHost(disk)) {
            assertThat(host.open(0).snapshot().orElseThrow().membership()).isEqualTo(TestHost.MEMBERS);
        }
    }

    /** Zeroes a segment from the first occurrence of these bytes to its end. */
    private void zeroFrom(String name, byte[] first) throws IOException {
        try (DiskFile file = disk.open(name)) {
            byte[] content =
                    file.readAll(ByteBuffer.allocate((int) file.size()), 0).array();
            int position = new String(content, ISO_8859_1).indexOf(new String(first, ISO_8859_1));
            assertThat(position).isPositive();
            file.writeAll(ByteBuffer.allocate(content.length - position), position);
            file.force();
        }
    }

    @Test
    void aDeletedSnapshotDirectoryFailsOnlyTheNextSnapshot(@TempDir Path directory) throws IOException {
        try (TestHost host = new TestHost(new NioDisk(directory))) {
            host.group(0).writeHardState(vote(2));
            host.group(0).append(run(1, 2, 3));
            host.group(0).sync();
            host.snapshot(0, new LogPosition(1, 2), 10);
            Directories.delete(directory.resolve("group-0"));

            assertThatThrownBy(() -> host.snapshot(0, new LogPosition(2, 2), 10))
                    .isInstanceOf(StorageException.class);
            host.compact(/* id= */ 0, /* index= */ 3, /* term= */ 2);
        }
        try (TestHost host = new TestHost(new NioDisk(directory))) {
            assertThat(host.open(0).snapshot().orElseThrow().index()).isEqualTo(3);
        }
    }

    @Test
    void aStoreThatLostAVoteFromBothCatalogsIsRefused() throws IOException {
        for (int position = 0; position < 600; position += 40) {
            fill();
            disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
            flip("catalog-a", position);
            flip("catalog-b", position);

            assertThatThrownBy(() -> new TestHost(disk)).hasMessageContaining("votes are lost");
        }
    }

    @Test
    void corruptEntriesThatASnapshotCoversNeedNoRepair() throws IOException {
        try (TestHost host = fill()) {
            host.snapshot(0, new LogPosition(2, 2), 10);
        }
        flip(FIRST_SEGMENT, 200);

        assertThat(lastIndexes(LAST)).containsOnly(6L);
    }

    @Test
    void scrubbingRepairsACatalogCopyAndReportsCorruptEntriesUntilTheyAreCompacted() throws IOException {
        TestHost host = fill();
        flip(FIRST_SEGMENT, 4 * RECORD_BYTES);
        flip(FIRST_SEGMENT, 5 * RECORD_BYTES + 200);
        flip("catalog-a", 20);

        host.scrub();

        assertThat(host.storage.corruptGroups()).containsExactly(1, 2);
        assertThat(host.group(0).scrub()).isEqualTo(Scrub.NEVER);
        assertThat(host.group(1).scrub().damage().orElseThrow().lastIndex()).isEqualTo(2);
        assertThatThrownBy(() -> host.runs(1, 1)).isInstanceOf(CorruptionException.class);
        host.compact(/* id= */ 1, /* index= */ 2, /* term= */ 2);
        assertThat(host.storage.corruptGroups()).containsExactly(2);
        host.close();
        disk.delete("catalog-b");
        assertThat(lastIndexes(LAST)).containsExactly(6L, 6L, 1L);
    }

    @Test
    void scrubbingFindsCorruptionInASnapshotWhoseVerificationWasDeferred() throws IOException {
        TestHost host = fill();
        host.snapshot(1, new LogPosition(4, 2), 500_000);
        host.group(1).compact(4);
        flip("group-1/snapshot-0000000000000004-0000000000000002.snap", 450_000);
        assertThat(host.open(1, groupStorage -> groupStorage.deferSnapshotVerification(5))
                        .snapshot())
                .isPresent();

        host.scrub();

        assertThat(host.storage.corruptGroups()).containsExactly(1);
        assertThat(host.open(1, groupStorage -> groupStorage.deferSnapshotVerification(5))
                        .snapshot())
                .isEmpty();
        host.close();
        assertThat(lastIndexes(LAST)).containsExactly(6L, 0L, 6L);
    }

    @Test
    void discardingKeepsTheVoteAndTheOtherGroups() {
        try (TestHost host = fill()) {
            host.compact(/* id= */ 1, /* index= */ 4, /* term= */ 2);

            assertThat(host.open(1, groupStorage -> groupStorage.discardOnOpen(OTHER_STORE_ID))
                            .snapshot())
                    .isPresent();
            assertThat(host.open(1, groupStorage -> groupStorage.discardOnOpen(/* storeId= */ 1))
                            .snapshot())
                    .isEmpty();
        }
        assertThat(lastIndexes(LAST)).containsExactly(6L, 0L, 6L);
    }

    @Test
    void restartingACorruptGroupKeepsItsIntactPrefixDespiteCrashes() throws IOException {
        boolean finished = false;
        for (int point = 0; !finished; point++) {
            TestHost host = fill();
            flip(FIRST_SEGMENT, 7 * RECORD_BYTES + 200);
            flip(FIRST_SEGMENT, 10 * RECORD_BYTES + 200);
            assertThatThrownBy(() -> host.runs(1, 4)).isInstanceOf(CorruptionException.class);

            operationsUntilPowerCut = point;
            try {
                StoredState state = host.open(1);
                assertThat(state.last().index()).isEqualTo(2);
                assertThat(state.promised()).isEqualTo(LAST);
                IntStream.range(0, 4).forEach(step -> host.storage.scrub());
                host.collect();
                assertThat(disk.list()).doesNotContain(FIRST_SEGMENT);
                finished = true;
            } catch (SimulatedDisk.PowerCut expected) {
                assertThat(operationsUntilPowerCut).isNegative();
            }
            operationsUntilPowerCut = -1;
            disk.crash(SimulatedDisk.Crash.KEEP_RANDOM, new Draws(point));

            assertThat(lastIndexes(LAST)).containsExactly(6L, 2L, 6L);
        }
    }

    @Test
    void eitherCatalogAloneKeepsTheVotes() throws IOException {
        for (String name : List.of("catalog-a", "catalog-b")) {
            fill();
            disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
            disk.delete(name);

            assertThat(lastIndexes(LAST)).containsOnly(6L);
        }
    }

    @Test
    void catalogsOlderThanTheLogAreRefused() throws IOException {
        TestHost host = fill();
        ByteBuffer old;
        try (DiskFile file = disk.open("catalog-a")) {
            old = file.readAll(ByteBuffer.allocate((int) file.size()), 0);
        }
        host.group(0).writeHardState(vote(3));
        host.group(0).append(run(7, 3, 1));
        host.close();

        for (String name : List.of("catalog-a", "catalog-b")) {
            try (DiskFile file = disk.open(name)) {
                file.writeAll(old.duplicate(), 0);
            }
        }

        assertThatThrownBy(() -> new TestHost(disk)).hasMessageContaining("votes are lost");
    }
}
