package io.balsa.raft.verdicts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("DatabaseVerdictsTest: A database whose program throws")
@ParameterizedClass
@EnumSource(Engine.class)
@Tag("long")
final class DatabaseVerdictsTest {

    private static final String VERDICT = "the state machine threw";

    private final Engine engine;
    private final Nodes nodes = new Nodes("verdicts");
    private final List<Replica> replicas = new ArrayList<>();

    @TempDir
    private Path directory;

    DatabaseVerdictsTest(Engine engine) {
        this.engine = engine;
    }

    @AfterEach
    void close() {
        replicas.forEach(replica -> replica.program.unblocked.complete(true));
        nodes.close();
    }

    /** Returns the leader, once every replica has counted one command {@code good}. */
    private Replica start(int voters) {
        IntStream.rangeClosed(1, voters).forEach(id -> replicas.add(new Replica(engine, nodes, directory, id, voters)));
        replicas.forEach(replica -> nodes.start(replica.builder()));
        Replica leader = replicas.get((int) nodes.leader().identity().node().value() - 1);
        leader.propose("good").join();
        for (Replica replica : replicas) {
            assertThat(replica.counts()).isEqualTo(Map.of("good", 1L));
            replica.replacements.set(0);
        }
        return leader;
    }

    /** Proposes the command between two good ones, which are committed before it runs, so that they can share its transaction. */
    private CompletableFuture<Applied> proposeAmongOthers(Replica leader, String name) {
        var _ = leader.propose("block");
        replicas.forEach(replica -> replica.program.blocked.join());
        long commitIndex = leader.node().status().commitIndex() + 3;
        List<CompletableFuture<Applied>> outcomes =
                Stream.of("good", name, "good").map(leader::propose).toList();
        await().until(() -> nodes.all().stream().allMatch(node -> node.status().commitIndex() >= commitIndex));
        replicas.forEach(replica -> replica.program.unblocked.complete(true));
        return outcomes.get(1);
    }

    private static void assertFailsByVerdict(CompletableFuture<Applied> outcome) {
        assertThatThrownBy(outcome::join).hasMessageContaining(VERDICT);
    }

    private void assertAllHoldOnlyTheOthers(int replacements) {
        for (Replica replica : replicas) {
            assertThat(replica.counts()).isEqualTo(Map.of("block", 1L, "good", 3L));
            assertThat(replica.replacements).hasValue(replacements);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"throw", "large", "nothing", "null", "assert"})
    void undoesTheCommandWithoutARebuildAndCommitsTheRest(String name) {
        Replica node = start(1);

        assertFailsByVerdict(proposeAmongOthers(node, name));

        assertAllHoldOnlyTheOthers(0);
        assertThat(node.stop()).isEqualTo(Map.of("block", 1L, "good", 3L));
    }

    @Test
    void commitsTheOpenTransactionOnEveryVoterAfterTheVerdict() {
        Replica leader = start(3);

        assertFailsByVerdict(proposeAmongOthers(leader, "throw"));

        assertAllHoldOnlyTheOthers(0);
        assertThat(replicas).map(Replica::stop).containsOnly(Map.of("block", 1L, "good", 3L));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void undoesAllCallsOfAWrapperThatThrows(int calls) {
        Replica node = start(1);
        node.wrapper = (database, command) -> {
            if (!Engine.TEXT.decode(command.data()).equals("wrapped")) {
                return database.apply(command);
            }
            IntStream.range(0, calls).forEach(_ -> database.apply(command));
            throw new ArithmeticException();
        };

        assertFailsByVerdict(proposeAmongOthers(node, "wrapped"));

        assertAllHoldOnlyTheOthers(0);
    }

    @Test
    void isRebuiltIfAWrapperHasRunTimersInTheCommand() {
        Replica node = start(1);
        node.program.timer = "good";
        node.wrapper = (database, command) -> {
            byte[] result = database.apply(command);
            if (Engine.TEXT.decode(result).equals("schedule")) {
                ((TimedStateMachine) database).advance(1);
                throw new ArithmeticException();
            }
            return result;
        };

        assertFailsByVerdict(proposeAmongOthers(node, "schedule"));

        assertAllHoldOnlyTheOthers(1);
    }

    @Test
    void isRebuiltAfterAStackOverflow() {
        Replica leader = start(3);

        assertFailsByVerdict(proposeAmongOthers(leader, "overflow"));

        assertAllHoldOnlyTheOthers(1);
    }

    @Test
    void isRebuiltAfterItsTimersHaveThrownAndRunsThemInACorrectedBuild() {
        Replica node = start(1);

        node.propose("schedule").join();
        await().until(() -> node.node().health().has(RaftHealth.Kind.TIMERS_STOPPED));
        node.propose("good").join();

        assertThat(node.stop()).isEqualTo(Map.of("good", 2L, "schedule", 1L));
        assertThat(node.replacements).hasValue(1);
        node.program.isCorrected = true;
        nodes.start(node.builder());
        await().until(node::counts, Map.of("good", 2L, "schedule", 1L, "expired", 1L, "throw", 1L)::equals);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "schedule"})
    void stopsItsNodeAtADiskErrorInACommandOrATimer(String name) {
        Replica node = start(1);
        node.program.timer = "disk";

        var _ = node.propose(name);

        assertThatThrownBy(node.node().terminated()::join).hasMessageContaining("the disk has failed");
        assertThat(node.stop()).doesNotContainKeys("disk", "expired");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void honoursTheVerdictInACorrectedBuildWhenItResumesAndWhenItIsRebuilt(boolean hasSnapshot) {
        Replica node = start(1);
        if (hasSnapshot) {
            node.node().snapshots().trigger().join();
        }
        assertFailsByVerdict(proposeAmongOthers(node, "throw"));
        node.propose("later").join();
        Map<String, Long> expected = Map.of("block", 1L, "good", 3L, "later", 1L);
        assertThat(node.stop()).isEqualTo(expected);
        node.program.isCorrected = true;
        node.program.runs.set(0);

        nodes.start(node.builder());
        assertThat(node.counts()).isEqualTo(expected);
        assertThat(node.program.runs).hasValue(0);

        node.wrapper = (database, command) -> {
            if (Engine.TEXT.decode(command.data()).equals("overflow")) {
                throw new StackOverflowError();
            }
            return database.apply(command);
        };
        assertFailsByVerdict(node.propose("overflow"));
        assertThat(node.counts()).isEqualTo(expected);
        assertThat(node.replacements).hasValue(1);

        assertThat(node.stop()).isEqualTo(expected);
        nodes.start(node.builder().rebuildState());
        assertThat(node.counts()).isEqualTo(expected);
        assertThat(node.replacements).hasValue(2);
    }

    /** Only the returned follower throws. */
    private Replica stuckFollower(Replica leader) {
        Replica follower = replicas.get(replicas.indexOf(leader) == 0 ? 1 : 0);
        replicas.forEach(replica -> replica.program.isCorrected = !replica.equals(follower));
        proposeAmongOthers(leader, "throw").join();
        await().until(() -> follower.node().health().has(RaftHealth.Kind.STUCK));
        return follower;
    }

    @Test
    void rollsTheOpenTransactionBackWhenItsStuckNodeCloses() {
        Replica follower = stuckFollower(start(3));

        Map<String, Long> stored = follower.stop();

        assertThat(stored)
                .doesNotContainKey("throw")
                .hasEntrySatisfying("good", good -> assertThat(good).isLessThan(3));
        follower.program.isCorrected = true;
        nodes.start(follower.builder());
        assertThat(follower.counts()).isEqualTo(Map.of("block", 1L, "good", 3L, "throw", 1L));
        assertThat(follower.replacements).hasValue(0);
    }

    @Test
    void rollsTheOpenTransactionBackForTheLeadersSnapshot() {
        nodes.config(config ->
                config.snapshots(SnapshotConfig.builder().trailingEntries(0).build()));
        Replica leader = start(3);
        Replica follower = stuckFollower(leader);
        NodeId id = follower.node().identity().node();
        nodes.network.cut(leader.node().identity().node(), id);
        leader.propose("later").join();
        leader.node().snapshots().trigger().join();
        leader.propose("later").join();
        long missed = leader.node().snapshots().trigger().join().index(); // the first has compacted the log by now

        nodes.network.heal();

        await().until(() -> follower.node().status().appliedIndex() >= missed);
        leader.propose("later").join();
        assertThat(follower.counts()).isEqualTo(Map.of("block", 1L, "good", 3L, "throw", 1L, "later", 3L));
        assertThat(follower.replacements).hasValue(1);
    }

    @Test
    void namesTheThreadWhoseQueryWaitsForAStalledCommand() throws Exception {
        nodes.config(config -> config.electionTimeout(Duration.ofMillis(100)).silenceThreshold(Duration.ofMillis(200)));
        Replica node = start(1);
        var _ = node.propose("block");
        node.program.blocked.join();
        FutureTask<Map<String, Long>> gauge = new FutureTask<>(node::countsOnThisThread);

        new Thread(gauge, "gauge").start();

        await().until(() -> node.node().health().toString().contains("thread \"gauge\" waits for thread"));
        node.program.unblocked.complete(true);
        assertThat(gauge.get()).containsEntry("good", 1L);
    }
}
