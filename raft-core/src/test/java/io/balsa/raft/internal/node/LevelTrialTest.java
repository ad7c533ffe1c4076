package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.shared.adapter.UnpausedTrial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The trial of a migration, which the test ends by letting the leader's snapshot agent run. */
class LevelTrialTest {

    private static final Levels NEXT = new Levels(Levels.LATEST_LIBRARY, 2);

    private final Map<Long, SumDatabase> databases = new TreeMap<>();
    private final SteppedCluster cluster = new SteppedCluster(
            SteppedNode.voters(1, 2, 3),
            SteppedNode.config().build(),
            parts -> SteppedNode.replacing(
                    parts,
                    databases.computeIfAbsent(parts.self().value(), id -> new TimedDatabase()),
                    parts.options()));
    private final List<Long> triedSums = new ArrayList<>();
    private long leader;
    private Runnable migration = () -> {}; // the leader's
    private long logTime;
    private long commandTime;

    private final class TimedDatabase extends SumDatabase implements TimedStateMachine {

        private long deadline = NO_DEADLINE;

        @Override
        public byte[] apply(Command command) {
            commandTime = command.time();
            deadline = command.time() + 8000;
            return super.apply(command);
        }

        @Override
        public long nextDeadline() {
            return deadline;
        }

        @Override
        public void advance(long now) {
            logTime = now;
            deadline = now >= deadline ? NO_DEADLINE : deadline;
        }

        @Override
        public void levelChanged(int from, int to) {
            if (equals(databases.get(leader))) {
                migration.run();
            }
        }
    }

    @BeforeEach
    void start() {
        cluster.levels = new SupportedLevels(Levels.LATEST_LIBRARY, 1, 2);
        List.of(1L, 2L, 3L).forEach(this::restart);
        leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(2));
        databases.get(leader).trial = () -> triedSums.add(databases.get(leader).sum);
        cluster.server(leader).agents.block("snapshot");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void noCommandComesBetweenTheTrialAndTheActivation() {
        cluster.server(leader).agents.block("apply");
        CompletableFuture<Applied> before = cluster.propose(leader, "5");
        CompletableFuture<Levels> activation = activate();
        cluster.server(leader).agents.unblock("apply");
        CompletableFuture<Applied> during = cluster.propose(leader, "1");
        CompletableFuture<Long> read = cluster.node(leader).readIndex();
        cluster.advance(Duration.ofSeconds(20));
        assertThat(read).isCompleted();
        assertThat(cluster.node(leader).status().lastIndex())
                .isEqualTo(before.getNow(null).index());

        endTrial();

        assertThat(triedSums).containsExactly(5L);
        assertThat(activation).isCompletedWithValue(NEXT);
        assertThat(during.getNow(null).index()).isGreaterThan(before.join().index() + 1);
    }

    @Test
    void anActivationThatIsRepeatedBehindHeldCommandsDoesNotHoldThemForGood() {
        CompletableFuture<Levels> first = activate();
        CompletableFuture<Applied> during = cluster.propose(leader, "1");
        CompletableFuture<Levels> repeated = activate();

        endTrial();

        assertThat(first).isCompletedWithValue(NEXT);
        assertThat(during).isCompleted();
        assertThat(repeated).isCompletedWithValue(NEXT);
    }

    @Test
    void aFailedTrialRefusesEveryWaitingActivationAndTheClusterGoesOn() {
        databases.get(leader).trial = () -> {
            triedSums.add(0L);
            throw new IllegalStateException("duplicate mail");
        };
        List<CompletableFuture<Levels>> activations = List.of(activate(), activate());
        CompletableFuture<Applied> during = cluster.propose(leader, "1");

        endTrial();

        assertThat(triedSums).hasSize(1);
        activations.forEach(activation -> assertThat(failureOf(activation))
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessageContaining("duplicate mail"));
        assertThat(during).isCompleted();
        assertThat(cluster.node(leader).levels().orElseThrow().application()).isEqualTo(1);
    }

    @Test
    void logTimeStandsStillDuringTheTrialAndTheMigration() {
        assertThat(cluster.propose(leader, "1")).isCompleted();
        long before = logTime;
        cluster.advance(Duration.ofMillis(3500));
        migration = () -> {
            cluster.server(leader).agents.block("apply");
            cluster.advance(Duration.ofSeconds(4));
            assertThat(cluster.propose(leader, "1")).isNotDone();
            cluster.server(leader).agents.unblock("apply");
        };
        CompletableFuture<Levels> activation = activate();
        cluster.advance(Duration.ofSeconds(20));

        endTrial();

        assertThat(activation).isCompleted();
        assertThat(commandTime - before).isBetween(3500L, 4500L);
        cluster.advance(Duration.ofSeconds(9));
        assertThat(logTime - before).isGreaterThanOrEqualTo(11_500);
    }

    @Test
    void aLeaderThatClosesDuringTheTrialRecordsNoTime() {
        assertThat(cluster.propose(leader, "1")).isCompleted();
        cluster.advance(Duration.ofMillis(3500));
        var _ = activate();
        long lastIndex = cluster.node(leader).status().lastIndex();

        CompletableFuture<Void> finished = cluster.server(leader).node.finishLogTime();
        cluster.settle();

        assertThat(finished).isCompleted();
        assertThat(cluster.node(leader).status().lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void aShortUnpausedTrialStillHoldsCommands() {
        databases.get(leader).trial = (UnpausedTrial) () -> triedSums.add(databases.get(leader).sum);
        CompletableFuture<Levels> activation = activate();
        CompletableFuture<Applied> during = cluster.propose(leader, "1");

        endTrial();

        assertThat(triedSums).containsExactly(0L);
        assertThat(activation).isCompletedWithValue(NEXT);
        assertThat(during).isCompleted();
    }

    @Test
    @Tag("long")
    void commandsAndLogTimeGoOnDuringALongUnpausedTrial() {
        databases.get(leader).trial = (UnpausedTrial) () -> triedSums.add(0L);
        CompletableFuture<Levels> activation = activate();
        CompletableFuture<Applied> held = cluster.propose(leader, "1");
        assertThat(held).isNotDone();

        cluster.advance(Duration.ofMillis(310));
        assertThat(held).isCompleted();
        long before = commandTime;
        cluster.advance(Duration.ofSeconds(20));
        assertThat(cluster.propose(leader, "1")).isCompleted();
        assertThat(commandTime - before).isGreaterThan(19_000);
        assertThat(activation).isNotDone();

        endTrial();
        assertThat(triedSums).hasSize(1);
        assertThat(activation).isCompletedWithValue(NEXT);
    }

    @Test
    void aCancelledActivationLetsCommandsThrough() {
        CompletableFuture<Levels> activation = activate();
        CompletableFuture<Applied> during = cluster.propose(leader, "1");

        activation.cancel(false);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(during).isCompleted();
        endTrial();
        assertThat(triedSums).isEmpty();
    }

    @Test
    void aMemberThatIsRolledBackDuringTheTrialBlocksTheActivation() {
        CompletableFuture<Levels> activation = activate();
        cluster.levels = SupportedLevels.DEFAULT;
        restart(cluster.follower());

        endTrial();

        SteppedNode.assertRefused(activation, ChangeRefusal.LEVEL_NOT_SUPPORTED);
        assertThat(cluster.propose(leader, "1")).isCompleted();
    }

    @Test
    void aTrialEndsWithTheLeadership() {
        CompletableFuture<Levels> activation = activate();

        var unused = cluster.node(leader).transferLeadership();
        cluster.advance(Duration.ofSeconds(2));
        unused = cluster.node(cluster.awaitLeader()).transferLeadership(leader);
        endTrial();

        assertThat(failureOf(activation)).isInstanceOf(NotLeaderException.class);
        assertThat(cluster.propose(leader, "1")).isCompleted();
    }

    private CompletableFuture<Levels> activate() {
        CompletableFuture<Levels> activation = cluster.node(leader).features().activate(NEXT);
        cluster.advance(Duration.ofMillis(200));
        return activation;
    }

    private void endTrial() {
        cluster.server(leader).agents.unblock("snapshot");
        cluster.advance(Duration.ofSeconds(2));
    }

    private void restart(long id) {
        cluster.stop(id);
        cluster.start(id);
    }
}
