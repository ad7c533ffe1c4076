package io.balsa.raft.cli.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.transport.LocalNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive on a simulated disk, with a scripted cluster and clock. */
@Timeout(60)
class ArchiverTest {

    private static final Duration BASE_EVERY = Duration.ofHours(1);
    private static final Duration KEEP = Duration.ofMinutes(90);

    private static Seed first;
    private static Seed second;

    /** The contents of a real node's snapshot, which carry its history. */
    private record Seed(String historyId, SnapshotInfo info, ByteBuffer contents) {}

    @BeforeAll
    static void bootstrapTwoClusters() throws IOException {
        first = bootstrap();
        second = bootstrap();
    }

    private static Seed bootstrap() throws IOException {
        StateMachine stateless = new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return new byte[0];
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                return Optional.of(out -> out.write(new byte[100]));
            }

            @Override
            public void restore(InputStream in) {}
        };
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("test")
                        .id(1)
                        .member(1, "local:1")
                        .stateMachine(stateless)
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .build()) {
            node.start();
            await().ignoreExceptions()
                    .until(() -> node.propose(new byte[1]).join().index() > 0);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            node.snapshots().trigger().join();
            node.snapshots().export(out).join();
            InputStream in = new ByteArrayInputStream(out.toByteArray());
            SnapshotInfo info = ExportedSnapshot.read(in).info();
            return new Seed(node.historyId().orElseThrow(), info, ByteBuffer.wrap(in.readAllBytes()));
        }
    }

    private static byte[] payload(long index) {
        return ("command " + index).getBytes(US_ASCII);
    }

    /** A cluster whose entry N holds "command N", in term N / 10. */
    private static final class World implements Source {

        final SimulatedDisk disk = new SimulatedDisk("archive", this::beforeOperation);
        final Archive archive = new Archive(disk);
        final List<String> said = new ArrayList<>();
        Instant now = Instant.parse("2027-01-05T10:00:00Z");
        Seed seed = first;
        long committed = 100;
        long servedUpTo = Long.MAX_VALUE;
        long compacted;
        long termOffset;
        long contentOffset;
        int downloads;
        int operationsLeft = Integer.MAX_VALUE;
        Archiver archiver = newArchiver();

        private void beforeOperation(SimulatedDisk.Operation operation, String file) {
            if (operation != SimulatedDisk.Operation.READ && operationsLeft-- == 0) {
                throw new SimulatedDisk.PowerCut(Math.floorMod(file.hashCode() + committed, 3) / 2.0);
            }
        }

        Archiver newArchiver() {
            return new Archiver(
                    archive,
                    this,
                    new Archiver.Settings(Duration.ofMillis(100), BASE_EVERY, KEEP, 4096),
                    () -> now,
                    said::add);
        }

        void restart() {
            archiver.close();
            archiver = newArchiver();
        }

        /** Runs for some seconds, in each of which the cluster commits three entries. */
        void run(int seconds) throws CommandFailure {
            for (int i = 0; i < seconds; i++) {
                committed += 3;
                now = now.plusSeconds(1);
                archiver.step();
            }
        }

        void nextGeneration() throws CommandFailure {
            now = now.plus(BASE_EVERY);
            run(4);
        }

        private EntryRun entry(long index) {
            return EntryRun.of(index, termOf(index), EntryKind.COMMAND, List.of(payload(index + contentOffset)));
        }

        private long termOf(long index) {
            return index / 10 + termOffset;
        }

        @Override
        public LogPage after(LogPosition position, OptionalInt checksum) {
            LogPage.Status status = LogPage.Status.FOLLOWS;
            List<EntryRun> runs = new ArrayList<>();
            if (position.index() == 0 || position.index() < compacted) {
                status = LogPage.Status.GONE;
            } else if (position.term() != termOf(position.index())
                    || (position.index() < committed
                            && checksum.stream()
                                    .anyMatch(theirs ->
                                            theirs != entry(position.index()).checksum()))) {
                status = LogPage.Status.CONFLICT;
            } else {
                for (long index = position.index() + 1; index <= Math.min(committed, servedUpTo); index++) {
                    runs.add(entry(index));
                }
            }
            return new LogPage(status, seed.historyId, committed, runs);
        }

        @Override
        public void preferAnother() {}

        @Override
        public CompletableFuture<?> download(Generation draft) {
            downloads++;
            SnapshotInfo info = new SnapshotInfo(
                    new LogPosition(committed, termOf(committed)),
                    seed.info.membershipIndex(),
                    seed.info.membership(),
                    seed.info.sizeBytes(),
                    seed.info.checksum());
            byte[] header = new ExportedSnapshot("test", info).header();
            try (DiskFile file = draft.disk().create(Generation.BACKUP)) {
                file.writeAll(ByteBuffer.wrap(header), 0);
                file.writeAll(seed.contents.duplicate(), header.length);
                file.force();
                return CompletableFuture.completedFuture(null);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        Generation newest() throws IOException {
            return archive.generations().get(archive.generations().size() - 1);
        }

        /** Checks that each generation is whole, reaches its marks and joins the next. Returns the last index, or 0. */
        long checkedEnd() throws IOException {
            long end = 0;
            for (Generation generation : archive.generations()) {
                SnapshotInfo base = generation.backup().verified().info();
                if (end > 0 && generation.gap().isEmpty()) {
                    assertThat(base.index()).isLessThanOrEqualTo(end);
                }
                try (FileStorage log = FileStorage.builder(generation.disk().directory(Generation.LOG))
                        .segmentBytes(4096)
                        .repairFromPeers(false)
                        .build()) {
                    end = log.open(new NodeIdentity("test", NodeId.of(Long.MAX_VALUE), 1), base.membership())
                            .last()
                            .index();
                    assertThat(end)
                            .isGreaterThanOrEqualTo(generation
                                    .marks()
                                    .last()
                                    .map(Marks.Mark::index)
                                    .orElse(base.index()));
                    for (long index = base.index() + 1; index <= end; index++) {
                        EntryRun run = log.read(index, index, 1).get(0);
                        assertThat(run.copyOfPayload(index)).isEqualTo(payload(index));
                        assertThat(run.term()).isEqualTo(index / 10);
                    }
                }
            }
            return end;
        }

        void assertComplete() throws IOException {
            archiver.close();
            assertThat(checkedEnd()).isEqualTo(committed);
            assertThat(newest().marks().last()).contains(new Marks.Mark(now, committed, true));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS_ONLY", "LOSE_ALL", "KEEP_RANDOM", "STALE"})
    void aPowerCutAtAnyOperationLeavesWholeGenerations(SimulatedDisk.Crash crash) throws Exception {
        for (int cut = 0; ; cut++) {
            World world = new World();
            world.operationsLeft = cut;
            try {
                world.run(4);
                world.nextGeneration();
                world.now = world.now.plus(KEEP);
                world.run(4);
                world.now = world.now.plusSeconds(60); // until the next pruning
                world.run(1);
                assertThat(world.archive.generations())
                        .extracting(Generation::name)
                        .containsExactly("generation-000000002", "generation-000000003");
                assertThat(cut).isGreaterThan(100);
                return;
            } catch (SimulatedDisk.PowerCut expected) {
                world.operationsLeft = Integer.MAX_VALUE;
            }
            world.disk.crash(crash, new Draws(cut));

            assertThat(world.checkedEnd())
                    .as("cut %d", cut)
                    .isGreaterThanOrEqualTo(world.committed > 106 ? world.committed - 6 : 0);
            world.archiver = world.newArchiver();
            world.run(5);
            world.assertComplete();
            assertThat(world.said).as("cut %d", cut).noneMatch(line -> line.contains("GAP"));
            assertThat(world.disk.list()).hasSameSizeAs(world.archive.generations());
            for (Generation generation : world.archive.generations()) {
                assertThat(generation.timeline(false)).as("cut %d", cut).allMatch(Optional::isPresent);
            }
        }
    }

    @Test
    void aGenerationStaysUntilALaterOneReachesBackFarEnough() throws Exception {
        World world = new World();
        world.run(4);
        world.nextGeneration();
        world.nextGeneration();
        assertThat(world.archive.generations()).hasSize(3);

        world.now = world.now.plus(Duration.ofMinutes(29));
        world.run(2);
        assertThat(world.archive.generations()).hasSize(3);
        world.now = world.now.plus(Duration.ofMinutes(2));
        world.run(2);
        assertThat(world.archive.generations())
                .extracting(Generation::name)
                .containsExactly("generation-000000002", "generation-000000003");
    }

    @Test
    void aGenerationStaysIfTheNextBackupIsCorrupt() throws Exception {
        World world = new World();
        world.run(4);
        world.nextGeneration();
        world.nextGeneration();
        try (DiskFile file = world.archive.generations().get(1).disk().open(Generation.BACKUP)) {
            file.writeAll(US_ASCII.encode("rot"), file.size() - 8);
        }

        world.now = world.now.plus(Duration.ofMinutes(31));
        world.run(2);

        assertThat(world.archive.generations()).hasSize(3);
        assertThat(world.said).anyMatch(line -> line.startsWith("the backup of generation-000000002 is unusable"));
    }

    @Test
    void aMarkFromAClockThatWasBehindDeletesNoRecentGeneration() throws Exception {
        World world = new World();
        world.run(4);
        Instant right = world.now;
        world.now = right.minus(Duration.ofDays(10));
        world.run(4);
        assertThat(world.archive.generations()).hasSize(2);

        world.archive.prune(right.minus(KEEP), 1, world.said::add);

        assertThat(world.archive.generations()).hasSize(2);
    }

    @Test
    void aTimeAfterTheNewestMarkIsRefused() throws Exception {
        World world = new World();
        world.run(4);
        List<Generation> all = world.archive.generations();

        assertThat(RecoveryPoint.markAt(all, world.now).index()).isEqualTo(world.committed);
        assertThatThrownBy(() -> RecoveryPoint.markAt(all, world.now.plusSeconds(2)))
                .hasMessageContaining("its last mark before that is index " + world.committed);
    }

    @Test
    void aTimeJustBeforeTheClockWasSetBackMeansTheFirstPass() throws Exception {
        World world = new World();
        world.run(4);
        Instant time = world.now.plusMillis(500);
        world.now = world.now.minusSeconds(3);
        world.run(6);

        assertThat(RecoveryPoint.markAt(world.archive.generations(), time).index())
                .isEqualTo(112);
    }

    @Test
    void aGapIsReportedAndHeals() throws Exception {
        World world = new World();
        world.run(4);
        world.committed = 500;
        world.compacted = 400;

        world.run(4);

        assertThat(world.said).anyMatch(line -> line.startsWith("GAP: no server has the entries after 112"));
        assertThat(world.newest().gap()).contains(new Generation.Gap(113, 503));
        world.assertComplete();
    }

    @Test
    void aFullDiskIsReportedAndSparesTheClusterRepeatedBackups() throws Exception {
        World world = new World();
        world.run(4);
        world.disk.capacity(world.disk.usedBytes());

        world.now = world.now.plus(BASE_EVERY);
        world.run(300);
        assertThat(world.said).anyMatch(line -> line.contains("No space left"));
        assertThat(world.downloads).isLessThan(12);
        world.disk.capacity(Long.MAX_VALUE);
        world.run(305);

        assertThat(world.archive.generations()).hasSize(2);
        assertThat(world.newest().gap()).isEmpty();
        world.assertComplete();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "log"})
    void aCorruptGenerationIsKeptAndSucceeded(String part) throws Exception {
        World world = new World();
        world.run(10);
        world.restart();
        Disk log = world.newest().disk().directory(Generation.LOG);
        try (DiskFile file = part.equals("log")
                ? log.open("identity")
                : world.newest().disk().open(Generation.BACKUP)) {
            file.writeAll(US_ASCII.encode("rot"), file.size() - 8);
        }

        world.run(4);

        assertThat(world.said).anyMatch(line -> line.startsWith("GAP: generation-000000001 is corrupt"));
        assertThat(world.archive.generations()).hasSize(2);
        assertThat(world.newest().gap()).isPresent();
        assertThat(world.newest().marks().last()).contains(new Marks.Mark(world.now, world.committed, true));
    }

    @ParameterizedTest
    @CsvSource({
        "history, begin another, false",
        "index, lost committed, false",
        "term, lost committed, false",
        "content, lost committed, false",
        "history, begin another, true",
        "index, lost committed, true"
    })
    void anotherHistoryOrARollbackStopsTheArchiveAndDeletesNothing(String change, String refusal, boolean corrupt)
            throws Exception {
        World world = new World();
        world.run(4);
        world.nextGeneration();
        world.restart();
        if (corrupt) {
            world.newest().disk().delete(Generation.BACKUP);
        }
        world.now = world.now.plus(KEEP).plus(KEEP);
        switch (change) {
            case "history" -> world.seed = second;
            case "index" -> world.committed -= 10;
            case "content" -> world.contentOffset = 1;
            default -> world.termOffset = 1;
        }

        assertThatThrownBy(() -> world.run(3))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(refusal);

        assertThat(world.disk.list())
                .filteredOn(name -> name.startsWith("generation"))
                .containsExactlyInAnyOrder("generation-000000001", "generation-000000002");
    }

    @Test
    void aRollbackIsRememberedUntilTheOperatorDeletesItsFile() throws Exception {
        World world = new World();
        world.run(4);
        world.committed -= 10;
        assertThatThrownBy(() -> world.run(1)).hasMessageContaining("lost committed");
        world.disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(1));
        world.committed += 20;
        world.archiver = world.newArchiver();

        assertThatThrownBy(() -> world.run(1))
                .hasMessageContainingAll("lost committed", "delete the file 'rolled-back'");

        world.disk.delete("rolled-back");
        world.run(2);
        world.assertComplete();
    }

    @Test
    void aRollbackRightAfterTheBackupIsNoticed() throws Exception {
        World world = new World();
        world.committed = 105;
        world.archiver.step();
        world.archiver.step();
        world.restart();
        world.contentOffset = 1;

        assertThatThrownBy(() -> world.run(1))
                .hasMessageContaining("lost committed entries that the archive holds, up to 105");
    }

    @Test
    void aClockThatIsAheadLeavesAsManyGenerationsAsTheRetentionNeeds() throws Exception {
        World world = new World();
        world.run(4);
        world.nextGeneration();
        world.nextGeneration();

        world.archive.prune(world.now.plus(Duration.ofDays(30)), 3, world.said::add);
        assertThat(world.archive.generations()).hasSize(3);
        world.now = world.now.plus(Duration.ofDays(30));
        world.run(1);

        assertThat(world.archive.generations())
                .extracting(Generation::name)
                .containsExactly("generation-000000002", "generation-000000003");
        assertThat(world.said)
                .filteredOn(line -> line.contains("delete"))
                .containsExactly("deleted generation-000000001, which is older than --keep");
    }

    @Test
    void theOutlineOfTheMarksShowsAnAbsenceAndSkipsMostOthers() throws Exception {
        World world = new World();
        world.run(200);
        Instant left = world.now;
        world.now = left.plusSeconds(6);
        world.run(200);

        Marks marks = world.newest().marks();
        assertThat(marks.outline())
                .hasSizeLessThan(150)
                .startsWith(marks.first().orElseThrow())
                .endsWith(marks.last().orElseThrow())
                .extracting(Marks.Mark::time)
                .containsSequence(left, left.plusSeconds(7));
    }

    @Test
    void aTimeIncludesEveryEntryThatWasFetchedByThen() throws Exception {
        World world = new World();
        world.run(4);
        Instant marked = world.now;
        for (int poll = 1; poll <= 4; poll++) {
            world.committed += 5;
            world.servedUpTo = poll == 1 ? world.committed : 117 + poll; // it trails from the third poll on
            world.now = marked.plusMillis(100L * poll);
            world.archiver.step();
        }
        world.servedUpTo = Long.MAX_VALUE;
        world.run(2);

        List<Generation> all = world.archive.generations();
        assertThat(RecoveryPoint.markAt(all, marked.plusMillis(99)).index()).isEqualTo(112);
        assertThat(RecoveryPoint.markAt(all, marked.plusMillis(150)).index()).isEqualTo(117);
        assertThat(RecoveryPoint.markAt(all, marked.plusMillis(450)))
                .isEqualTo(new Marks.Mark(marked.plusMillis(400), 121, false));
    }

    @Test
    void anArchiveThatTrailsAfterAnAbsenceMarksNoTime() throws Exception {
        World world = new World();
        world.run(4);
        Instant left = world.now;
        world.now = left.plusSeconds(60);
        world.committed = 500;
        world.servedUpTo = 200;

        world.run(3);

        List<Generation> all = world.archive.generations();
        assertThat(RecoveryPoint.markAt(all, left)).isEqualTo(new Marks.Mark(left, 112, true));
        assertThat(RecoveryPoint.markAt(all, left.minusMillis(1)).index()).isEqualTo(109);
        assertThatThrownBy(() -> RecoveryPoint.markAt(all, world.now)).hasMessageContaining("was not following");
    }

    @Test
    void aTimeThatTheClockPassedTwiceMeansTheFirstPass() throws Exception {
        World world = new World();
        world.run(4);
        Instant time = world.now;
        world.run(2);
        world.now = time.minusSeconds(3);
        world.run(6);

        assertThat(RecoveryPoint.markAt(world.archive.generations(), time).index())
                .isEqualTo(112);
        world.assertComplete();
    }
}
