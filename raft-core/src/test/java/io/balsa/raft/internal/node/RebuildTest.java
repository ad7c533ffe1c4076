package io.balsa.raft.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.internal.core.message.ChunkRequest;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.ReplacementRequest;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.runtime.state.RecordJournal;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.transport.Frame;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stepped nodes whose databases report corruption. */
final class RebuildTest {

    private final Map<Long, SumDatabase> databases = new TreeMap<>();

    @AutoClose
    private SteppedCluster cluster;

    private long leader;

    private void start(int size) {
        SnapshotConfig snapshots =
                SnapshotConfig.builder().trailingEntries(0).chunkBytes(1024).build();
        cluster = new SteppedCluster(
                SteppedNode.voters(LongStream.rangeClosed(1, size).toArray()),
                SteppedNode.config().divergenceInterval(4).snapshots(snapshots).build(),
                parts -> SteppedNode.replacing(parts, database(parts.self().value()), parts.options()));
        leader = cluster.awaitLeader();
        addOnes(5);
    }

    private SumDatabase database(long id) {
        SumDatabase database = databases.computeIfAbsent(id, any -> new SumDatabase());
        database.fullSnapshotBytes = 5000; // several chunks
        return database;
    }

    private <T> CompletableFuture<T> settled(CompletableFuture<T> future) {
        cluster.advance(Duration.ofMillis(200));
        return future;
    }

    private CompletableFuture<Applied> add(String number) {
        return settled(cluster.node(cluster.awaitLeader()).propose(number.getBytes(UTF_8)));
    }

    private void addOnes(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(add("1")).isCompleted();
        }
    }

    private CompletableFuture<SnapshotInfo> snapshot(long id) {
        return settled(cluster.node(id).snapshots().trigger());
    }

    private CompletableFuture<Long> read(long id) {
        return settled(cluster.node(id).read(ReadPolicy.LOCAL, () -> database(id).sum));
    }

    private void assertCorrupt(long id, boolean ready) {
        RaftHealth health = cluster.node(id).health();
        assertThat(health.problems()).extracting(RaftHealth.Problem::kind).contains(RaftHealth.Kind.STORE_CORRUPT);
        assertThat(health.ready()).isEqualTo(ready);
    }

    private void assertAllHold(long sum) {
        cluster.advance(Duration.ofSeconds(15));
        byte[] records =
                RecordJournal.replicatedBytes(database(1).transactions.getLast().records());
        databases.forEach((id, database) -> {
            assertThat(read(id)).isCompletedWithValue(sum);
            assertThat(cluster.node(id).health().problems()).isEmpty();
            assertThat(RecordJournal.replicatedBytes(
                            database.transactions.getLast().records()))
                    .isEqualTo(records);
        });
    }

    /** Gives the follower a snapshot that it will reject, and then makes its next write fail. */
    private long followerWithCorruptSnapshot() {
        long victim = cluster.follower();
        assertThat(snapshot(victim)).isCompleted();
        database(victim).snapshotsToReject = 1;
        database(victim).corruptCall = "+10";
        return victim;
    }

    @ParameterizedTest
    @CsvSource({"+10, false", "+10, true", "commit, false", "commit, true"})
    void theCommandThatMeetsTheCorruptionGetsItsResult(String call, boolean hasSnapshot) {
        start(1);
        if (hasSnapshot) {
            assertThat(snapshot(leader)).isCompleted();
        }
        addOnes(2);
        database(leader).corruptCall = call;

        assertThat(add("10")).isCompletedWithValueMatching(applied -> new String(applied.result(), UTF_8).equals("17"));

        assertAllHold(17);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWritesOfACommandThatMeetsTheCorruptionAreNotCompared(boolean hasSnapshot) {
        LongStream.rangeClosed(1, 3).forEach(id -> databases.put(id, new ComparedDatabase()));
        start(3);
        long victim = cluster.follower();
        if (hasSnapshot) {
            assertThat(snapshot(victim)).isCompleted();
        }
        database(victim).corruptCall = "+10";

        assertThat(add("10")).isCompleted();
        addOnes(8);

        assertThat(database(victim).calls).containsSubsequence("+10", hasSnapshot ? "restore" : "clear", "+10");
        assertAllHold(23);
    }

    /** Notes a write before each command, as an adapter does for the keys that a command has written before it fails. */
    private static final class ComparedDatabase extends SumDatabase {
        @Override
        public byte[] apply(Command command) {
            ChangeScope.current().comparedWrites().put(1, command.data(), command.data().length, /* isNew= */ false);
            return super.apply(command);
        }
    }

    @Test
    void aFailedCheckKeepsThePreviousSnapshotAndRebuildsFromIt() {
        start(3);
        SnapshotInfo good = snapshot(leader).join();
        addOnes(2);
        database(leader).corruptCall = "write";

        assertThat(snapshot(leader)).isCompletedExceptionally();

        assertThat(cluster.node(leader).snapshots().latest()).contains(good);
        assertThat(database(leader).calls).containsSubsequence("write", "restore", "+1", "+1");
        assertAllHold(7);
    }

    @Test
    void aQueryThatMeetsTheCorruptionFailsAndStartsTheRebuild() {
        start(3);
        database(leader).sum = -1;

        CompletableFuture<Long> failed = settled(cluster.node(leader).read(ReadPolicy.LOCAL, () -> {
            throw new CorruptStateException("bad page");
        }));

        assertThat(failed).isCompletedExceptionally();
        assertAllHold(5);
    }

    @Test
    void aWatchThatMeetsTheCorruptionGetsItsAnswerAfterTheRebuild() {
        start(3);
        long victim = followerWithCorruptSnapshot();
        database(victim).corruptCall = "query";
        cluster.loses = message -> message instanceof ReplacementRequest;
        RaftNode node = cluster.node(victim);

        CompletableFuture<byte[]> patient = settled(node.awaitChange(new byte[0], new byte[0], Duration.ofSeconds(30)));
        CompletableFuture<byte[]> hasty = settled(node.awaitChange(new byte[0], new byte[0], Duration.ofMillis(50)));

        assertThat(patient).isNotDone();
        assertThat(hasty).isCompletedExceptionally();
        cluster.loses = message -> false;
        assertAllHold(5);
        assertThat(patient).isCompletedWithValueMatching(answer -> new String(answer, UTF_8).equals("5"));
    }

    @Test
    void localSnapshotsDoNotSetTheTransferOfAReplacementBack() {
        start(3);
        long victim = followerWithCorruptSnapshot();
        database(victim).corruptCall = "write";
        addOnes(1);
        cluster.loses = message -> message instanceof ChunkRequest request && request.offset() > 0;
        assertThat(snapshot(victim)).isCompletedExceptionally();
        cluster.advance(Duration.ofSeconds(4));
        database(victim).calls.clear();

        assertThat(snapshot(victim)).isCompletedExceptionally();

        assertThat(database(victim).calls).doesNotContain("write");
        cluster.loses = message -> false;
        assertAllHold(6);
    }

    @Test
    void noReadSeesTheStateGoBack() {
        start(1);
        assertThat(snapshot(leader)).isCompleted();
        addOnes(2);
        RaftNode node = cluster.node(leader);
        long applied = node.status().appliedIndex();
        database(leader).corruptCall = "write";
        CompletableFuture<Long> read = node.snapshots()
                .trigger()
                .thenApply(SnapshotInfo::index)
                .exceptionallyCompose(failure -> node.read(ReadPolicy.LOCAL, () -> database(leader).sum));

        assertThat(settled(read)).isCompletedWithValue(7L);

        assertThat(node.status().appliedIndex()).isEqualTo(applied);
        assertThat(database(leader).calls).contains("restore");
    }

    @Test
    @Tag("long")
    void aCorruptSnapshotIsReplacedByAPeersAlthoughChunksAreLost() {
        start(3);
        long victim = followerWithCorruptSnapshot();
        AtomicInteger chunks = new AtomicInteger();
        cluster.loses = message -> message instanceof SnapshotChunk && chunks.incrementAndGet() % 3 == 0;

        assertThat(add("10")).isCompleted();

        assertCorrupt(victim, false);
        assertThat(read(victim)).isNotDone();
        assertAllHold(15);
        assertThat(cluster.sent).hasAtLeastOneElementOfType(ChunkRequest.class);
    }

    @Test
    @Tag("long")
    void aReplacementOverASlowLinkIsSentOnce() {
        start(3);
        followerWithCorruptSnapshot();
        cluster.loses = message ->
                message instanceof SnapshotChunk chunk && chunk.data().size() > 0;
        assertThat(add("10")).isCompleted();

        for (int seconds = 3; seconds < 12; seconds++) {
            cluster.advance(Duration.ofSeconds(seconds));
            List<Frame> delayed = List.copyOf(cluster.lost);
            cluster.lost.clear();
            delayed.forEach(cluster::deliver);
        }

        assertAllHold(15);
        assertThat(cluster.sent(SnapshotChunk.class))
                .filteredOn(chunk -> chunk.data().size() > 1)
                .extracting(SnapshotChunk::offset)
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    @Test
    void aRebuildingLeaderTransfersItsLeadership() {
        start(3);
        assertThat(snapshot(leader)).isCompleted();
        database(leader).snapshotsToReject = 1;
        database(leader).corruptCall = "+10";
        cluster.loses = message -> message instanceof ReplacementRequest;

        var unusedUntilRebuilt = add("10");
        cluster.advance(Duration.ofMillis(500));

        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
        addOnes(1);
        cluster.loses = message -> false;
        assertAllHold(16);
    }

    @Test
    void aDatabaseThatCanStillBeWrittenStaysInUseWhileNoPeerHelps() {
        start(3);
        long victim = followerWithCorruptSnapshot();
        database(victim).corruptCall = "write";
        cluster.loses = message -> message instanceof ReplacementRequest;
        addOnes(1);

        assertThat(snapshot(victim)).isCompletedExceptionally();

        addOnes(1);
        assertThat(read(victim)).isCompletedWithValue(7L);
        assertCorrupt(victim, true);
        assertThat(settled(cluster.node(victim).snapshots().export(OutputStream.nullOutputStream())))
                .isCompletedExceptionally();
        cluster.loses = message -> false;
        assertAllHold(7);
    }

    @Test
    void aLeaderDoesNotSendTheSnapshotThatItHasRejected() {
        start(3);
        long lagging = cluster.follower();
        cluster.stop(lagging);
        addOnes(1);
        assertThat(snapshot(leader)).isCompleted();
        addOnes(1);
        database(leader).snapshotsToReject = 1;
        database(leader).corruptCall = "write";
        cluster.loses = message -> message instanceof ReplacementRequest;
        assertThat(snapshot(leader)).isCompletedExceptionally();

        cluster.start(lagging);
        cluster.advance(Duration.ofSeconds(5));

        assertThat(cluster.sent)
                .noneMatch(message ->
                        message instanceof InstallSnapshot chunk && chunk.data().size() > 0);
        cluster.loses = message -> false;
        assertAllHold(7);
    }

    @Test
    void aFollowerRejectsTheLeadersSnapshotAndMakesTheLeaderCheckItsOwnDatabase() {
        start(3);
        long lagging = cluster.follower();
        cluster.stop(lagging);
        addOnes(1);
        assertThat(snapshot(leader)).isCompleted();
        database(lagging).snapshotsToReject = 1;
        database(leader).calls.clear();
        cluster.loses =
                message -> message instanceof ReplacementRequest && message.to().value() != leader;

        cluster.start(lagging);

        assertAllHold(6);
        assertThat(database(leader).calls).contains("snapshot");
        assertThat(database(lagging).calls).containsSequence("restore", "restore", "commit");
    }

    @Test
    void aSoleMemberWithoutAUsableSnapshotStopsAndSaysWhy() {
        start(1);
        assertThat(snapshot(leader)).isCompleted();
        database(leader).snapshotsToReject = 1;
        database(leader).corruptCall = "+10";

        assertThat(add("10")).isCompletedExceptionally();

        assertThat(cluster.node(leader).health().toString()).contains("STOPPED", "bad snapshot", "restore a backup");
    }

    @Test
    void aWriteThatFailsAfterEveryRebuildStopsTheNode() {
        start(1);
        database(leader).corruptCall = "+10";
        database(leader).staysCorrupt = true;

        assertThat(add("10")).isCompletedExceptionally();

        assertThat(database(leader).calls).filteredOn("+10"::equals).hasSize(4);
        assertThat(cluster.node(leader).health().live()).isFalse();
    }

    @Test
    void separateFaultsDoNotAddUp() {
        start(1);

        for (int i = 0; i < 6; i++) {
            database(leader).corruptCall = "commit";
            addOnes(1);
        }

        assertAllHold(11);
    }

    @Test
    void aCheckThatFailsAfterEveryRebuildIsOnlyReported() {
        start(1);
        database(leader).corruptCall = "write";
        database(leader).staysCorrupt = true;
        database(leader).calls.clear();

        for (int i = 0; i < 6; i++) {
            assertThat(snapshot(leader)).isCompletedExceptionally();
        }

        assertThat(database(leader).calls).filteredOn("clear"::equals).hasSize(3);
        assertCorrupt(leader, true);
        database(leader).corruptCall = "";
        assertThat(snapshot(leader)).isCompleted();
        assertAllHold(5);
    }
}
