package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.WitnessCounter;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.sweep.Sweep;
import io.balsa.raft.testkit.sweep.SweepResult;
import io.balsa.raft.testkit.world.RunResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The invariants are X1 to X8 in {@code docs/internals/invariants.md}. */
@DisplayName("WitnessTest: A group with a witness")
class WitnessTest {

    @Test
    @DisplayName("passes a seed, in which the witness drops its log")
    @Tag("long")
    void passesASeed() {
        SweepResult result = sweep(4, 1);

        assertThat(result.failures()).isEmpty();
        assertThat(result.coverage().of(WitnessCounter.LOGS_RELEASED)).isPositive();
    }

    @Test
    @DisplayName("keeps every command through the scripted failures")
    @Tag("long")
    void passesTheScenario() {
        Coverage coverage = new Coverage();

        for (long seed = 1; seed <= 7; seed++) {
            new WitnessScenario(seed, Optional.empty(), coverage).run();
        }

        assertThat(List.of(
                        WitnessCounter.TAKEOVERS,
                        WitnessCounter.DEMOTIONS_WHEN_NEARLY_FULL,
                        WitnessCounter.FILLS_BESIDE_HUNG_DISKS,
                        WitnessCounter.ROLLBACKS,
                        WitnessCounter.REPLACEMENTS_WHILE_ABSENT,
                        WitnessCounter.RECOVERIES))
                .allMatch(counter -> coverage.of(counter) > 0);
    }

    @Test
    @DisplayName("sends the callers of encoded queries and watches from the witness to the leader")
    void redirectsQueries() {
        ScriptedRun script = ScriptedRun.unchecked(1, config -> {});
        script.server(3).runAsWitness(true);
        script.bootstrap(SupportedLevels.DEFAULT);
        byte[] query = {1};

        List<CompletableFuture<byte[]>> answers = List.of(
                script.get(3).node().query(ReadPolicy.LOCAL, query),
                script.get(3).node().awaitChange(query, query, Duration.ofSeconds(1)));

        assertThat(answers)
                .allSatisfy(answer -> assertThat(script.awaitDone(answer))
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withCauseInstanceOf(NotLeaderException.class));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @DisplayName("demotes the absent one of two initial witnesses, and so keeps its quorum")
    void demotesTheAbsentWitness(int absent) {
        ScriptedRun script = ScriptedRun.unchecked(1, config -> {});
        script.server(2).runAsWitness(true);
        script.server(3).runAsWitness(true);
        script.bootstrap(SupportedLevels.DEFAULT);
        script.await(
                "a first entry on all",
                () -> script.all().stream()
                        .allMatch(each -> each.node().status().lastIndex() > 0),
                100_000);
        assertThat(script.get(1).node().status().membership().learners()).isEmpty();

        script.kill(absent);
        script.restart(1);
        script.advance(5 * ScriptedRun.SECOND);

        script.write("served", 1);
        assertThat(script.get(1).node().status().membership().learners()).containsExactly(NodeId.of(absent));
    }

    @Test
    @DisplayName("promotes no witness while a voter that has never replied may be one too")
    void awaitsUnknownVoters() {
        ScriptedRun script = ScriptedRun.unchecked(1, config -> {});
        script.server(4).runAsWitness(true);
        EmptySeat.startWithoutNodeThree(script);
        script.start(script.newStore(4, List.of(1, 2, 3)), SupportedLevels.DEFAULT);
        script.write("first", 1, 2);
        RaftNode leader = script.awaitLeader(1, 2).node();

        MembershipChange addition = MembershipChange.begin().addVoter(Plan.member(4));
        var _ = script.awaitDone(leader.membership().change(addition));

        assertThat(leader.status().membership().learners()).containsExactly(NodeId.of(4));
    }

    @Tag("long")
    @Test
    @DisplayName("passes forty seeds, which reach the floors")
    void reachesTheFloors() {
        SweepResult result = sweep(1, 40);

        assertThat(result.failures()).isEmpty();
        assertThat(result.shortfalls()).isEmpty();
    }

    @Tag("long")
    @Test
    @DisplayName("may get a floor in the cycle that commits it")
    void grantsAFloorBeforeTheReady() {
        assertThat(run(1_000_049_911_559_114L).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    @DisplayName("repeats a seed's run")
    void isDeterministic() {
        assertThat(run(6).hash()).isEqualTo(run(6).hash());
    }

    private static SweepResult sweep(long first, int count) {
        return new Sweep(new Sweep.Request(first, count, 1), WitnessTest::run, new Sweep.Listener() {}).run();
    }

    @Test
    @DisplayName("may send a vote that it granted just before it learned of its lost disk")
    @Tag("long")
    void aVoteMayWaitForTheSyncThatBeginsARepair() {
        assertThat(run(920_900_001_754L).violation()).isEmpty();
    }

    private static RunResult run(long seed) {
        return new LibraryRun(Plan.withWitness(seed)).run();
    }
}
