package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.HashReport;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One follower with a durable state machine; the test plays its leader. */
final class DurableNodeTest {

    private final SumDatabase database = new SumDatabase();
    private final List<String> trace = new ArrayList<>();
    private final RaftConfig.Builder config = SteppedNode.config();
    private NodeParts.Options options = NodeParts.Options.DEFAULT;
    private Storage storage = new MemoryStorage();
    private Membership members = voters(1, 2, 3);
    private long seed = 1; // determines a new store's id
    private SteppedAgents agents;
    private TracedTransport transport;

    @AutoClose
    private NodeRuntime node;

    private void start() {
        if (node != null) {
            node.close();
        }
        trace.clear();
        agents = new SteppedAgents();
        transport = new TracedTransport(trace);
        NodeParts parts =
                SteppedNode.parts(members, database, new TracedStorage(trace, storage), transport, config.build());
        node = new NodeRuntime(
                SteppedNode.replacing(parts, database, options),
                new NodeEnvironment(() -> 0, new SplittableRandom(seed), agents, Probe.NONE),
                SupportedLevels.DEFAULT);
        node.start();
        agents.runAll();
    }

    private void receive(Message message) {
        transport.receive(message);
        agents.runAll();
    }

    private static LogPosition inFirstTerm(long index) {
        return at(index, Math.min(index, 1));
    }

    private void commit(String... commands) {
        long last = node.status().lastIndex();
        receive(append(1, TWO, inFirstTerm(last), last + commands.length, commands));
    }

    private void snapshot() {
        CompletableFuture<?> taken = node.snapshots().trigger();
        agents.runAll();
        assertThat(taken).isCompleted();
    }

    private CompletableFuture<Long> read() {
        CompletableFuture<Long> read = node.read(ReadPolicy.LOCAL, () -> database.sum);
        agents.runAll();
        return read;
    }

    /** Leaves a snapshot at index 2 and the database at index 3, with the sum 111. */
    private void startAndFill() {
        start();
        commit("1", "10");
        snapshot();
        commit("100");
    }

    @Test
    void resumesWithoutReadingTheSnapshotOrTheLog() {
        startAndFill();

        start();

        assertThat(read()).isCompletedWithValue(111L);
        assertThat(node.status().commitIndex()).isEqualTo(3);
        assertThat(node.status().appliedIndex()).isEqualTo(3);
        assertThat(database.calls).containsExactly("open");
        assertThat(trace).noneMatch(call -> call.contains("snapshot") || call.startsWith("read"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void recoversAnyLostSuffixOfTransactions(int lost) {
        startAndFill();
        for (int i = 0; i < lost; i++) {
            database.transactions.removeLast();
        }

        start();
        commit();

        assertThat(read()).isCompletedWithValue(111L);
        assertThat(database.calls.contains("restore")).isEqualTo(lost > 1);
    }

    @Test
    void restoresADatabaseBehindTheSnapshotAndRepeatsAnInterruptedRestore() {
        startAndFill();
        snapshot();
        database.transactions.removeLast();
        database.failingCall = "commit";
        start();
        assertThat(database.calls).containsExactly("open", "restore", "commit", "close");
        database.failingCall = "";

        start();

        assertThat(database.calls).containsExactly("open", "restore", "commit");
        assertThat(read()).isCompletedWithValue(111L);
    }

    private void assertRefusedUntilRebuilt(String problem) {
        assertThatThrownBy(this::start)
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(problem, "rebuildState()");
        assertThat(database.calls).containsExactly("open", "close");
        options = new NodeParts.Options(true, Map.of(), List.of(), true);
        start();
    }

    @Test
    void refusesTheDatabaseOfAnotherStore() {
        startAndFill();
        storage = new MemoryStorage();
        seed++;

        assertRefusedUntilRebuilt("belongs to another store");

        assertThat(read()).isCompletedWithValue(0L);
    }

    @Test
    void aSoleVoterRefusesADatabaseAheadOfTheLog() {
        startAndFill();
        storage = new MemoryStorage();
        members = voters(1);

        assertRefusedUntilRebuilt("ahead of the log");
    }

    /** Restarts on a store with the same id that has lost its entries, and does not know that. */
    private void restartAfterUnnoticedLoss() {
        startAndFill();
        storage = new MemoryStorage();
        start();
    }

    private boolean grantsPreVote() {
        transport.takeSent();
        receive(new PreVote(2, THREE, ONE, at(2, 1)));
        return transport.takeSent().stream().anyMatch(sent -> sent instanceof PreVoteReply reply && reply.granted());
    }

    @Test
    void aFollowerKeepsADatabaseAheadOfTheLogAndCatchesUp() {
        restartAfterUnnoticedLoss();
        commit("1", "10");
        CompletableFuture<Long> read = read();
        assertThat(read).isNotDone();
        assertThat(node.health().has(RaftHealth.Kind.CANNOT_VOTE)).isTrue();

        commit("100", "1000");

        assertThat(read).isCompletedWithValue(1111L);
        assertThat(database.calls).containsExactly("open", "+1000", "commit");
        assertThat(node.health().has(RaftHealth.Kind.CANNOT_VOTE)).isFalse();
    }

    @Test
    void aDatabaseAheadOfTheLogPreventsVotesAfterEveryRestart() {
        restartAfterUnnoticedLoss();
        commit("1", "10");

        start();

        assertThat(grantsPreVote()).isFalse();
    }

    @Test
    void aRebuildEndsTheWaitForLostEntries() {
        restartAfterUnnoticedLoss();
        commit("1", "10");
        options = new NodeParts.Options(true, Map.of(), List.of(), true);

        start();

        assertThat(grantsPreVote()).isTrue();
    }

    @Test
    void stopsWithTheDatabaseUnchangedIfTheLeaderHasLostItsEntriesToo() {
        restartAfterUnnoticedLoss();

        receive(append(2, TWO, LogPosition.ZERO, 4, "2", "2", "2", "2"));

        assertThat(failureOf(node.terminated())).hasMessageContaining("contradicts the log");
        assertThat(database.calls).containsExactly("open", "close");
    }

    @Test
    void refusesADatabaseThatContradictsTheLog() {
        startAndFill();
        node.close();
        storage.open(node.identity(), voters(1, 2, 3));
        storage.append(EntryRun.of(3, 2, EntryKind.COMMAND, List.of(bytes("5"))));
        storage.close();

        assertRefusedUntilRebuilt("contradicts the log");

        assertThat(read()).isCompletedWithValue(11L);
    }

    @Test
    void rebuildsADatabaseWithCorruptRecords() {
        startAndFill();
        database.transactions.getLast().records().get(0L)[9] ^= 1;

        start();

        assertThat(database.calls).startsWith("open", "restore", "commit");
        assertThat(read()).isCompletedWithValue(111L);
    }

    @Test
    void refusesACorruptDatabaseIfTheStorageIsEmpty() {
        startAndFill();
        database.transactions.getLast().records().get(0L)[9] ^= 1;
        storage = new MemoryStorage();

        assertRefusedUntilRebuilt("nothing to rebuild it from");
    }

    @Test
    void refusesTheRecordsOfALaterRelease() {
        startAndFill();
        byte[] record = database.transactions.getLast().records().get(0L);
        record[0] = 99;
        CRC32C crc = new CRC32C();
        crc.update(record, 0, record.length - Integer.BYTES);
        ByteBuffer.wrap(record).putInt(record.length - Integer.BYTES, (int) crc.getValue());

        assertRefusedUntilRebuilt("a later release wrote it");
    }

    /** Replaces the storage with one that knows it has lost three entries. */
    private void loseLog() {
        Storage empty = new MemoryStorage();
        storage = (Storage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(empty, arguments);
                    return result instanceof StoredState s
                            ? new StoredState(
                                    s.identity(),
                                    s.initialMembership(),
                                    s.hardState(),
                                    s.base(),
                                    s.last(),
                                    s.termStarts(),
                                    s.memberships(),
                                    s.snapshot(),
                                    at(3, 1))
                            : result;
                });
    }

    @Test
    void holdsApplyAndReadsUntilTheLogIsRepaired() {
        startAndFill();
        loseLog();
        start();
        commit("1", "10");
        CompletableFuture<Long> read = read();
        assertThat(read).isNotDone();

        commit("100", "1000");

        assertThat(read).isCompletedWithValue(1111L);
        assertThat(database.calls).containsExactly("open", "+1000", "commit");
    }

    @Test
    void stopsIfTheRepairedLogContradictsTheDatabase() {
        startAndFill();
        loseLog();
        start();
        CompletableFuture<Long> read = read();

        receive(append(2, TWO, LogPosition.ZERO, 4, "2", "2", "2", "2"));

        assertThat(failureOf(node.terminated())).hasMessageContaining("contradicts the log");
        assertThat(read).isCompletedExceptionally();
        assertThat(database.calls).containsExactly("open", "close");
    }

    @Test
    void waitsForTheLocalLogThenCommitsSeveralRunsTogether() {
        start();
        database.calls.clear();
        transport.receive(append(1, TWO, LogPosition.ZERO, 1, "1"));
        transport.receive(append(1, TWO, at(1, 1), 2, "2"));
        agents.step("consensus");
        agents.step("apply");
        assertThat(node.status().commitIndex()).isEqualTo(2);
        assertThat(database.calls).isEmpty();

        agents.runAll();

        assertThat(database.calls).containsExactly("+1", "+2", "commit");
    }

    @Test
    void boundsTheTransaction() {
        start();
        database.calls.clear();
        String[] run = Collections.nCopies(2048, "1").toArray(String[]::new);
        for (long last = 0; last < 3L * run.length; last += run.length) {
            transport.receive(append(1, TWO, inFirstTerm(last), last + run.length, run));
        }

        agents.runAll();

        assertThat(database.transactions)
                .extracting(SumDatabase.Transaction::sum)
                .endsWith(0L, 4096L, 6144L);
    }

    @Test
    void rejectsAStaleLeaderAfterLosingTheTermThatCommittedItsPosition() {
        start();
        receive(append(1, TWO, LogPosition.ZERO, 0, "1"));
        transport.receive(append(3, TWO, at(1, 1), 1));
        agents.step("consensus");
        agents.step("apply");
        agents.makeSlowToStop("log");
        node.close();
        storage.close();

        start();
        receive(append(2, THREE, LogPosition.ZERO, 0, "7"));

        assertThat(node.status().term()).isEqualTo(3);
        assertThat(read()).isCompletedWithValue(1L);
    }

    @Test
    void reportsTheStoredCheckpointAfterARestart() {
        config.divergenceInterval(16);
        start();
        commit(Collections.nCopies(20, "1").toArray(String[]::new));
        List<Long> before = reportedHashes();

        start();
        commit();

        assertThat(reportedHashes()).hasSize(1).isEqualTo(before);
    }

    private List<Long> reportedHashes() {
        return transport.takeSent().stream()
                .filter(HashReport.class::isInstance)
                .map(message -> ((HashReport) message).hash())
                .toList();
    }

    @Test
    void countsEntriesBeforeARestartTowardsTheNextSnapshot() {
        config.snapshots(SnapshotConfig.builder().everyEntries(3).build());
        startAndFill();
        start();
        commit("1");
        assertThat(database.calls).doesNotContain("snapshot");

        commit("1");

        assertThat(database.calls).endsWith("commit", "snapshot");
    }

    @Test
    void copiesTheWholeDatabaseOnlyWhenTheLogHasGrownAsMuch() {
        config.snapshots(SnapshotConfig.builder().everyEntries(1).build());
        database.fullSnapshotBytes = 10_000;
        start();
        commit("0".repeat(6000));
        commit("0".repeat(6000));
        assertThat(database.calls).containsOnlyOnce("snapshot");
        start();
        assertThat(database.calls).containsExactly("open");

        commit("0".repeat(6000));

        assertThat(database.calls).endsWith("snapshot");
    }

    @Test
    void closesOnceIfOpenFails() {
        database.failingCall = "open";

        assertThatThrownBy(this::start).hasMessage("open failed");
        node.close();

        assertThat(database.calls).containsExactly("open", "close");
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "snapshot"})
    void staysOpenWhileAnAgentMayUseIt(String agent) {
        startAndFill();
        agents.makeSlowToStop(agent);

        node.close();

        assertThat(database.calls).doesNotContain("close");
    }
}
