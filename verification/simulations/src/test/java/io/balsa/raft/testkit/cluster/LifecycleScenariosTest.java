package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.FeatureStatus;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("LifecycleScenariosTest: History ids and feature levels")
final class LifecycleScenariosTest {

    private static final int SEEDS = Integer.getInteger("lifecycle.seeds", 25);
    private static final SupportedLevels LEVEL_TWO =
            new SupportedLevels(/* maxLibrary= */ 2, /* minApplication= */ 1, /* maxApplication= */ 2);
    private static final SupportedLevels TWO_APPLICATION_LEVELS =
            new SupportedLevels(Levels.LATEST_LIBRARY, /* minApplication= */ 1, /* maxApplication= */ 2);

    private final ScriptedRun cluster = ScriptedRun.unchecked(1, config -> {});

    @Tag("long")
    @Test
    void historiesNeverMergeAndUpgradesComplete() {
        Coverage coverage = new Coverage();
        List<String> violations = new ArrayList<>();

        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                new HistoryScenario(seed, Optional.empty()).run(coverage);
                new LostMajorityScenario(seed, Optional.empty()).run(coverage);
                new UpgradeScenario(seed, Optional.empty()).run(coverage);
                new WaitingChangeScenario(seed, Optional.empty()).run(coverage);
            } catch (Violation found) {
                violations.add("seed " + seed + ": " + found.getMessage());
            }
        }

        assertThat(violations).isEmpty();
        assertThat(coverage.of(Counter.FOREIGN_HISTORIES_REFUSED)).isEqualTo(SEEDS);
        assertThat(coverage.of(Counter.SECOND_BOOTSTRAPS_REFUSED)).isEqualTo(SEEDS);
        assertThat(coverage.of(Counter.PASSED_CHANGES_COMPLETED)).isGreaterThanOrEqualTo(SEEDS);
    }

    @Test
    void aNewClusterHasItsLibraryLevelButNoHigherApplicationLevel() {
        bootstrap(LEVEL_TWO);

        assertThat(status(1).active()).isEqualTo(new Levels(2, 1));
        assertThat(status(1).historyId()).isPresent().isEqualTo(status(2).historyId());
    }

    @Test
    void aNewClusterHasTheLatestLibraryLevelWhateverItsApplicationLevel() {
        bootstrap(new SupportedLevels(Levels.LATEST_LIBRARY, /* minApplication= */ 3, /* maxApplication= */ 4));

        assertThat(status(1).active()).isEqualTo(new Levels(Levels.LATEST_LIBRARY, 3));
    }

    @Test
    void aClusterAtLevelTwoStaysThereAfterAnUpgrade() {
        bootstrap(LEVEL_TWO);

        for (int id = 1; id <= 3; id++) {
            cluster.start(cluster.get(id).store(), SupportedLevels.DEFAULT);
        }
        cluster.write("upgraded", 1, 2, 3);
        cluster.advance(3 * ScriptedRun.SECOND);

        assertThat(status(1).active()).isEqualTo(new Levels(2, 1));
    }

    @Test
    void anActivationDoesNotLowerTheLibraryLevel() {
        bootstrap(new SupportedLevels(Levels.LATEST_LIBRARY, /* minApplication= */ 1, /* maxApplication= */ 2));

        cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 2)), 1, 2, 3);

        assertThat(status(1).active()).isEqualTo(new Levels(Levels.LATEST_LIBRARY, 2));
    }

    @Test
    void aNewClusterStartsAtItsLowestApplicationLevel() {
        bootstrap(new SupportedLevels(/* maxLibrary= */ 2, /* minApplication= */ 3, /* maxApplication= */ 4));

        assertThat(cluster.get(2).journal()).startsWith("level 1 to 3", "first");
    }

    @Test
    void anUpgradedClusterStaysAtTheBaselineUntilActivated() {
        bootstrap(SupportedLevels.BASELINE);
        upgradeAll();

        assertThat(status(1).active()).isEqualTo(Levels.BASELINE);
        assertThat(status(1).historyId()).isEmpty();
    }

    @Test
    void anUpgradedClusterRefusesForeignDataWithoutAHistoryId() {
        ScriptedRun.Store foreign = cluster.newStore(4, List.of(4));
        cluster.start(foreign, SupportedLevels.BASELINE);
        cluster.write("foreign", 4);
        cluster.killAll();
        bootstrap(SupportedLevels.BASELINE);
        upgradeAll();
        cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 1)), 1, 2, 3);
        cluster.start(foreign, LEVEL_TWO);

        assertRefused(node -> node.membership().addVoter(4, address(4)), "catch up");

        assertThat(cluster.get(4).journal()).containsExactly("foreign");
        assertThat(cluster.get(4).node().health().has(RaftHealth.Kind.FOREIGN_HISTORY))
                .isTrue();
        assertThat(cluster.awaitLeader(1, 2, 3).node().health().has(RaftHealth.Kind.FOREIGN_HISTORY))
                .isTrue();
    }

    @Test
    void aSilentOrOutdatedLearnerBlocksActivation() {
        bootstrap(TWO_APPLICATION_LEVELS);
        cluster.retryUntilDone(node -> node.membership().addLearner(4, address(4)), 1, 2, 3);

        assertRefused(node -> node.features().activate(new Levels(2, 2)), "node 4 did not reply");
        cluster.start(cluster.newStore(4, List.of(1, 2, 3)), SupportedLevels.DEFAULT);
        assertRefused(node -> node.features().activate(new Levels(2, 2)), "node 4 supports");
    }

    @Test
    void activationIgnoresLevelsReportedBeforeADowngrade() {
        bootstrap(TWO_APPLICATION_LEVELS);
        int leader = cluster.awaitLeader(1, 2, 3).store().id();
        assertThat(status(leader).blockers(new Levels(2, 2))).isEmpty();

        cluster.start(cluster.get(leader % 3 + 1).store(), SupportedLevels.DEFAULT);

        assertRefused(node -> node.features().activate(new Levels(2, 2)), "application levels 1 to 1");
    }

    @Test
    void levelsCannotBeLowered() {
        bootstrap(LEVEL_TWO);

        assertRefused(node -> node.features().activate(Levels.BASELINE), "already runs at library level 2");
    }

    @Test
    void anOutdatedJoiningNodeStopsAndNeverVotes() {
        bootstrap(TWO_APPLICATION_LEVELS);
        cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 2)), 1, 2, 3);
        cluster.start(cluster.newStore(4, List.of(1, 2, 3)), SupportedLevels.DEFAULT);

        assertRefused(node -> node.membership().addVoter(4, address(4)), "catch up");

        assertThatThrownBy(() -> cluster.get(4).terminated().getNow(null)).hasMessageContaining("application level 2");
    }

    @Test
    void aDowngradedNodeAppliesNothingBeyondTheActivation() {
        cluster.start(cluster.newStore(1, List.of(1)), LEVEL_TWO);
        cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 2)), 1);
        cluster.write("new command", 1);

        cluster.start(cluster.get(1).store(), SupportedLevels.DEFAULT);

        assertThatThrownBy(cluster.awaitDone(cluster.get(1).terminated())::join)
                .hasStackTraceContaining("application level 2");
        assertThat(cluster.get(1).journal()).isEmpty();
    }

    @Test
    void anEmptyNodeAdoptsTheNewHistoryIdAfterAForcedMembership() {
        bootstrap(LEVEL_TWO);
        Optional<String> before = status(1).historyId();
        ScriptedRun.Store survivor = cluster.get(1).store();
        cluster.killAll();
        OfflineStore.on(survivor.disk()).forceMembership(Membership.ofVoters(List.of(Plan.member(1))));
        cluster.start(survivor, LEVEL_TWO);
        cluster.start(cluster.newStore(2, List.of(1)), LEVEL_TWO);

        cluster.retryUntilDone(node -> node.membership().addVoter(2, address(2)), 1);
        cluster.write("second", 1, 2);

        assertThat(status(2).historyId())
                .isPresent()
                .isNotEqualTo(before)
                .isEqualTo(status(1).historyId());
    }

    private void bootstrap(SupportedLevels levels) {
        cluster.bootstrap(levels);
        cluster.write("first", 1, 2, 3);
        cluster.advance(3 * ScriptedRun.SECOND);
    }

    private void upgradeAll() {
        cluster.all().forEach(instance -> cluster.start(instance.store(), LEVEL_TWO));
        cluster.write("upgraded", 1, 2, 3);
        cluster.advance(3 * ScriptedRun.SECOND);
    }

    private FeatureStatus status(int id) {
        return cluster.awaitDone(cluster.get(id).node().features().status()).join();
    }

    private void assertRefused(Function<RaftNode, CompletableFuture<?>> request, String message) {
        CompletableFuture<?> result =
                cluster.awaitDone(request.apply(cluster.awaitLeader(1, 2, 3).node()));
        assertThatThrownBy(result::join)
                .hasCauseInstanceOf(ChangeRefusedException.class)
                .hasMessageContaining(message);
    }

    private static String address(int id) {
        return Plan.member(id).address();
    }
}
