package io.balsa.raft.explore;

import static io.balsa.raft.explore.DiskExplorer.Milestone.COMMAND_THEN_ALL_WIPES;
import static io.balsa.raft.explore.DiskExplorer.Milestone.CONFIRMATION_FOR_LOST_STORE;
import static io.balsa.raft.explore.DiskExplorer.Milestone.DEMOTED_STORE;
import static io.balsa.raft.explore.DiskExplorer.Milestone.HALF_COPIED_STORE;
import static io.balsa.raft.explore.DiskExplorer.Milestone.LATE_STARTER_LEADS;
import static io.balsa.raft.explore.DiskExplorer.Milestone.PROMOTED_STORE;
import static io.balsa.raft.explore.DiskExplorer.Milestone.SECOND_LEADER;
import static io.balsa.raft.explore.DiskExplorer.Milestone.STORED_EVIDENCE;
import static io.balsa.raft.explore.DiskExplorer.Milestone.TOLD_STORE_LEADS;
import static io.balsa.raft.explore.DiskExplorer.Milestone.VOTE_FOR_LOST_STORE;
import static io.balsa.raft.explore.DiskScope.Option.EARLIER_ENTRY;
import static io.balsa.raft.explore.DiskScope.Option.ENDS_AT_VICTORY;
import static io.balsa.raft.explore.DiskScope.Option.EXPLICIT;
import static io.balsa.raft.explore.DiskScope.Option.LATE_ENTRIES;
import static io.balsa.raft.explore.DiskScope.Option.LATE_VOTES;
import static io.balsa.raft.explore.DiskScope.Option.LEVEL_ONE;
import static io.balsa.raft.explore.DiskScope.Option.LOST_FIRST_ENTRY;
import static io.balsa.raft.explore.DiskScope.Option.MAJORITY;
import static io.balsa.raft.explore.DiskScope.Option.OPEN_WINDOW;
import static io.balsa.raft.explore.DiskScope.Option.SELF_MANAGED;
import static io.balsa.raft.explore.DiskScope.Option.UNMARKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.explore.DiskExplorer.Milestone;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Explores real cores with the real rules for lost disks. A scope's numbers are its elections, entries, wipes and restarts. */
@DisplayName("DiskExplorationTest: An exhaustive exploration of lost disks")
@Tag("long")
class DiskExplorationTest {

    @Test
    @DisplayName("finds no loss after an explicit bootstrap and one wipe")
    void oneWipeLosesNothing() {
        assertThat(assertSafe(DiskScope.of(2, 2, 1, 0, EXPLICIT))).contains(COMMAND_THEN_ALL_WIPES, SECOND_LEADER);
    }

    @Test
    @DisplayName("finds no loss and no second history if a disk is lost at any time of an automatic bootstrap")
    void automaticBootstrapLosesNothing() {
        assertThat(assertSafe(DiskScope.of(2, 2, 1, 0))).contains(COMMAND_THEN_ALL_WIPES, SECOND_LEADER);
    }

    @Test
    @DisplayName("finds no loss after an explicit bootstrap")
    void explicitBootstrapLosesNothing() {
        assertSafeAndEventful(DiskScope.of(2, 2, 2, 0, EXPLICIT));
    }

    static Stream<Arguments> scopes() {
        return Stream.of(
                reaching(DiskScope.of(2, 3, 2, 0, EXPLICIT), PROMOTED_STORE),
                reaching(DiskScope.of(3, 2, 2, 0, EXPLICIT)),
                reaching(DiskScope.of(2, 4, 2, 0, EXPLICIT, ENDS_AT_VICTORY), PROMOTED_STORE),
                reaching(DiskScope.of(2, 2, 2, 1, EXPLICIT, LEVEL_ONE)),
                reaching(DiskScope.of(2, 2, 2, 0, EXPLICIT, LATE_VOTES), VOTE_FOR_LOST_STORE),
                reaching(DiskScope.of(2, 2, 1, 0, EXPLICIT, LATE_ENTRIES)),
                reaching(DiskScope.of(2, 3, 2, 0), PROMOTED_STORE),
                reaching(DiskScope.of(2, 2, 2, 0, LATE_VOTES), VOTE_FOR_LOST_STORE),
                reaching(DiskScope.of(2, 2, 2, 0, MAJORITY), LATE_STARTER_LEADS),
                reaching(DiskScope.of(2, 3, 2, 0, MAJORITY, ENDS_AT_VICTORY), LATE_STARTER_LEADS, PROMOTED_STORE),
                reaching(DiskScope.of(2, 2, 2, 1, MAJORITY, ENDS_AT_VICTORY), LATE_STARTER_LEADS),
                reaching(
                        DiskScope.of(2, 2, 2, 0, MAJORITY, LATE_VOTES, ENDS_AT_VICTORY),
                        VOTE_FOR_LOST_STORE,
                        CONFIRMATION_FOR_LOST_STORE),
                reaching(DiskScope.of(2, 2, 2, 0, SELF_MANAGED, ENDS_AT_VICTORY)));
    }

    private static Arguments reaching(DiskScope scope, Milestone... milestones) {
        return Arguments.of(scope, List.of(milestones));
    }

    @Tag("soak")
    @ParameterizedTest(name = "{0}")
    @MethodSource("scopes")
    @DisplayName("finds no loss outside the windows of earlier releases")
    void losesNothingOutsideTheWindows(DiskScope scope, List<Milestone> milestones) {
        assertThat(milestones).isSubsetOf(assertSafeAndEventful(scope));
    }

    @Tag("soak")
    @Test
    @DisplayName("finds no second history if a self-managed voter is wiped during the first election")
    void selfManagedNodesCommitOneHistory() {
        assertSafeAndEventful(DiskScope.of(2, 2, 1, 0, SELF_MANAGED));
    }

    @Tag("soak")
    @Test
    @DisplayName("finds no second history if an operator repeats the bootstrap")
    void repeatedBootstrapsCommitOneHistory() {
        assertThat(assertSafe(DiskScope.of(3, 1, 2, 0, EXPLICIT, LATE_VOTES)))
                .contains(STORED_EVIDENCE, VOTE_FOR_LOST_STORE);
    }

    @Tag("soak")
    @Test
    @DisplayName("finds no loss once the window of an earlier release's bootstrap has closed")
    void upgradedClusterLosesNothing() {
        assertSafeAndEventful(DiskScope.of(2, 3, 2, 0, EARLIER_ENTRY, UNMARKED, ENDS_AT_VICTORY));
    }

    @Tag("soak")
    @Test
    @DisplayName("finds that a late starter can lead safely after an earlier release's bootstrap")
    void lateStarterLeadsAnUpgradedCluster() {
        assertThat(assertSafe(DiskScope.of(2, 2, 2, 0, EARLIER_ENTRY, LOST_FIRST_ENTRY, ENDS_AT_VICTORY)))
                .contains(TOLD_STORE_LEADS, HALF_COPIED_STORE, SECOND_LEADER);
    }

    @Tag("soak")
    @Test
    @DisplayName("finds a loss if a voter that missed a bootstrap by release 8 is wiped")
    void findsTheWindowOfRelease8() {
        assertLosesTheCommand(DiskScope.of(2, 3, 1, 0, MAJORITY, OPEN_WINDOW));
    }

    @Tag("soak")
    @Test
    @DisplayName("finds a loss if a lagging voter and a wiped one outvote an earlier release's log")
    void findsTheEarlierReleasesWindow() {
        assertLosesTheCommand(DiskScope.of(2, 2, 1, 0, OPEN_WINDOW, EARLIER_ENTRY, UNMARKED));
    }

    @Tag("soak")
    @Test
    @DisplayName("finds a loss in that window if a marked store has outdated confirmations")
    void findsThatWindowForMarkedStores() {
        assertLosesTheCommand(DiskScope.of(2, 2, 1, 0, OPEN_WINDOW, EARLIER_ENTRY));
    }

    @Tag("soak")
    @Test
    @DisplayName("merges two states of a node only if events have the same effect on both")
    void mergesAreSound() {
        for (DiskScope scope : List.of(
                DiskScope.of(2, 2, 2, 0, EXPLICIT),
                DiskScope.of(2, 2, 1, 1, MAJORITY),
                DiskScope.of(1, 2, 2, 0, SELF_MANAGED),
                DiskScope.of(2, 2, 1, 0, EARLIER_ENTRY, ENDS_AT_VICTORY))) {
            DiskExplorer explorer = new DiskExplorer(scope);
            assertThat(explorer.explore().violation()).isEmpty();
            assertThat(explorer.confirmMerges()).isGreaterThan(5_000);
        }
    }

    private static Set<Milestone> assertSafeAndEventful(DiskScope scope) {
        Set<Milestone> reached = assertSafe(scope);
        assertThat(reached)
                .contains(COMMAND_THEN_ALL_WIPES, HALF_COPIED_STORE, SECOND_LEADER, STORED_EVIDENCE, DEMOTED_STORE);
        return reached;
    }

    private static Set<Milestone> assertSafe(DiskScope scope) {
        DiskExplorer.Result result = explore(scope);
        assertThat(result.violation()).isEmpty();
        return result.reached();
    }

    private static void assertLosesTheCommand(DiskScope scope) {
        assertThat(explore(scope).violation())
                .hasValueSatisfying(trace -> assertThat(trace).contains("WIPE", "=> " + DiskLedger.LOST_COMMAND));
    }

    private static DiskExplorer.Result explore(DiskScope scope) {
        DiskExplorer.Result result = new DiskExplorer(scope).explore();
        System.out.println(result);
        return result;
    }
}
