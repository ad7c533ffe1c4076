package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Levels;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.testkit.cluster.ScriptedRun.Store;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.Mark;
import io.balsa.raft.testkit.plan.Plan;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("BootstrapTest: The bootstrap and lost disks")
final class BootstrapTest {

    private static final int SEEDS = Integer.getInteger("lifecycle.seeds", 25);
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final MembershipChange ADD_TWO = MembershipChange.begin().addLearner(Plan.member(2));

    private final ScriptedRun cluster = ScriptedRun.unchecked(1, BootstrapTest::copyOneEntryAtATime);
    private boolean explicit;

    private static void copyOneEntryAtATime(RaftConfig.Builder config) {
        config.pipelining(new PipelineConfig(1, 1))
                .snapshots(SnapshotConfig.builder().everyEntries(0).build());
    }

    @Tag("long")
    @Test
    void theLastCopySurvivesAnyWipes() {
        Coverage coverage = new Coverage();

        for (long seed = 1; seed <= SEEDS; seed++) {
            new LostDisksScenario(seed, Optional.empty()).run(coverage);
        }

        assertThat(coverage.of(Counter.LAST_COPIES_KEPT)).isEqualTo(SEEDS);
        assertThat(coverage.of(Mark.INPUT_SEAT_CONFIRMED)).isPositive();
    }

    @Test
    void aFollowerWithOnlyTheFirstEntrySucceedsTheFirstLeader() {
        startEmpty(1, 2, 3);
        int leader = cluster.awaitLeader(1, 2, 3).store().id();
        int[] others = IntStream.of(1, 2, 3).filter(id -> id != leader).toArray();
        cluster.awaitEntry(others[0], 1);

        cluster.kill(leader);

        assertThat(node(others[0]).status().lastIndex()).isEqualTo(1);
        cluster.write("after", others);
    }

    @Test
    @Tag("long")
    void aFollowerWithOnlyTheFirstEntryDoesNotCountAWipedVoter() {
        startEmpty(1, 2, 3);
        int leader = cluster.awaitLeader(1, 2, 3).store().id();
        int[] others = IntStream.of(1, 2, 3).filter(id -> id != leader).toArray();
        cluster.awaitEntry(others[0], 1);
        cluster.kill(leader);

        startEmpty(others[1]);
        cluster.advance(10 * SECOND);

        assertThat(node(others[0]).status().leader()).isEmpty();
        assertThat(node(others[0]).status().lastIndex()).isEqualTo(1);
    }

    @Test
    void aMemberThatStartsLateReplacesOneThatHasStopped() {
        EmptySeat.startWithoutNodeThree(cluster);
        cluster.write("before", 1, 2);
        assertThat(node(1).health().has(Kind.BOOTSTRAP_INCOMPLETE)).isTrue();
        cluster.kill(2);
        cluster.advance(5 * SECOND);

        startEmpty(3);
        cluster.write("after", 1, 3);
        cluster.startIfStopped(2);
        cluster.advance(5 * SECOND);

        assertThat(node(1).health().has(Kind.BOOTSTRAP_INCOMPLETE)).isFalse();
        assertThat(node(3).health().has(Kind.BOOTSTRAP_INCOMPLETE)).isFalse();
    }

    @Test
    void aForcedMembershipWaitsForAllItsVotersAndThenToleratesAFailure() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        Store survivor = cluster.get(1).store();
        cluster.killAll();
        OfflineStore.on(survivor.disk()).forceMembership(survivor.initial());

        start(survivor);
        startEmpty(2);
        cluster.advance(10 * SECOND);
        assertThat(says(1, Kind.AWAITS_MEMBERS, "it waits for node 3.")).isTrue();
        startEmpty(3);
        cluster.write("recovered", 1, 2, 3);
        cluster.advance(SECOND);
        cluster.kill(1);

        cluster.write("without node 1", 2, 3);
        assertThat(cluster.get(3).journal()).contains("kept", "recovered");
    }

    @Test
    void aStoreThatItsLogDoesNotNameWaitsForALeader() {
        EmptySeat.startWithoutNodeThree(cluster);
        cluster.write("before", 1, 2);
        startEmpty(3);
        cluster.awaitEntry(3, 1);
        cluster.kill(1);
        cluster.kill(2);

        startEmpty(2);
        cluster.advance(10 * SECOND);

        assertThat(node(3).status().leader()).isEmpty();
        assertThat(says(3, Kind.CANNOT_VOTE, "that node 1, for")).isTrue();
    }

    @Test
    void aLateMemberThatIsAheadOfTheOtherVoterLeads() {
        EmptySeat.startWithoutNodeThree(cluster);
        cluster.write("before", 1, 2);
        int leader = cluster.awaitLeader(1, 2).store().id();
        int other = 3 - leader;
        long shared = node(leader).status().lastIndex();
        cluster.kill(other);
        for (int count = 0; count < 8; count++) {
            var _ = node(leader).propose(new byte[] {'?'});
        }
        startEmpty(3);
        cluster.awaitEntry(3, shared + 1);
        cluster.kill(leader);
        cluster.await("the wait for a confirmation", () -> says(3, Kind.CANNOT_VOTE, "does not name its store"));

        cluster.startIfStopped(other);

        assertThat(node(other).status().lastIndex()).isEqualTo(shared);
        assertThat(cluster.awaitLeader(other, 3).store().id()).isEqualTo(3);
        cluster.write("after", other, 3);
        assertThat(node(3).health().has(Kind.BOOTSTRAP_INCOMPLETE)).isFalse();
    }

    @Test
    void emptyNodesRememberASurvivorAcrossRestartsAndTellEachOther() {
        String history = leaveEvidenceOnNodeTwo();

        start(cluster.get(2).store());
        startEmpty(1, 3);
        cluster.advance(15 * SECOND);

        for (int id : ALL) {
            assertThat(node(id).status().lastIndex()).isZero();
            assertThat(says(id, Kind.CANNOT_VOTE, history)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatRestartsWithOnlyTheFirstEntryStillPreventsASecondCluster(boolean joins) {
        startEmpty(1, 2, 3);
        cluster.write("lost", 1, 2, 3);
        cluster.advance(SECOND);
        int copier = cluster.awaitLeader(1, 2, 3).store().id() % 3 + 1;
        int[] others = IntStream.of(1, 2, 3).filter(id -> id != copier).toArray();
        start(cluster.newStore(copier, joins ? IntStream.of(others).boxed().toList() : ALL));
        cluster.awaitEntry(copier, 1);
        IntStream.of(others).forEach(cluster::kill);
        cluster.advance(SECOND);
        assertThat(node(copier).status().lastIndex()).isOne();

        start(cluster.get(copier).store());
        startEmpty(others);
        cluster.advance(15 * SECOND);

        assertThat(IntStream.of(others)).allMatch(id -> node(id).status().lastIndex() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWithOnlyEntriesFromBeforeAnUpgradeStillSharesItsEvidence(boolean joins) {
        ALL.forEach(id -> cluster.start(cluster.newStore(id, ALL), SupportedLevels.BASELINE));
        cluster.write("lost", 1, 2, 3);
        ALL.forEach(id -> start(cluster.get(id).store()));
        cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 1)), 1, 2, 3);
        cluster.advance(SECOND);
        String history = node(1).historyId().orElseThrow();
        int copier = cluster.awaitLeader(1, 2, 3).store().id() % 3 + 1;
        int[] others = IntStream.of(1, 2, 3).filter(id -> id != copier).toArray();
        start(cluster.newStore(copier, joins ? IntStream.of(others).boxed().toList() : ALL));
        cluster.awaitEntry(copier, 1);
        IntStream.of(others).forEach(cluster::kill);
        cluster.advance(SECOND);
        assertThat(node(copier).historyId()).isEmpty();

        start(cluster.get(copier).store());
        startEmpty(others);
        cluster.advance(15 * SECOND);

        assertThat(IntStream.of(others))
                .allMatch(id -> node(id).status().lastIndex() == 0 && says(id, Kind.CANNOT_VOTE, history));
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 26})
    void theLastCopySurvivesSomeWipes(long seed) {
        Coverage coverage = new Coverage();

        new LostDisksScenario(seed, Optional.empty()).run(coverage);

        assertThat(coverage.of(Counter.LAST_COPIES_KEPT)).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"no restart", "the same contacts", "other contacts", "the initial members"})
    void aJoiningNodeThatHasMetAHistoryElectsNoEmptyNode(String restart) {
        leaveEvidenceOnJoiningNodeTwo();

        switch (restart) {
            case "the same contacts" -> cluster.restart(2);
            case "other contacts" -> start(withMembers(2, List.of(3)));
            case "the initial members" -> start(withMembers(2, ALL));
            default -> {}
        }
        startEmpty(1, 3);
        cluster.advance(15 * SECOND);

        assertThat(node(3).status().lastIndex()).isZero();
    }

    @Test
    void aJoiningNodeThatHasMetAHistoryFollowsAnotherOne() {
        leaveEvidenceOnJoiningNodeTwo();
        cluster.restart(2);

        start(cluster.newStore(1, List.of(1)));
        cluster.retryUntilDone(node -> node.membership().ensure(ADD_TWO), 1);
        cluster.write("second history", 1, 2);

        assertThat(node(2).historyId()).isEqualTo(node(1).historyId());
    }

    @Test
    void aJoiningNodeThatHasMetAHistoryVotesInAnOperatorsBootstrap() {
        leaveEvidenceOnJoiningNodeTwo();
        explicit = true;
        startEmpty(1, 3);

        String history = cluster.awaitDone(node(1).membership().bootstrap()).join();
        cluster.write("second history", 1, 2, 3);

        assertThat(node(2).historyId()).contains(history);
    }

    @Test
    void oneFounderStartsWithTwoJoiningNodes() {
        startEmpty(1);

        startJoining(2, 3);
        cluster.write("first", 1, 2, 3);

        assertThat(node(3).historyId()).isPresent();
    }

    @Test
    void aFounderThatWaitsForExplicitJoiningNodesNamesTheBootstrap() {
        startEmpty(1);
        explicit = true;
        startJoining(2, 3);

        cluster.advance(15 * SECOND);

        assertThat(says(1, Kind.AWAITS_MEMBERS, "it waits for node 2 and node 3."))
                .isTrue();
        assertThat(says(1, Kind.AWAITS_MEMBERS, "if the cluster is new, run 'bootstrap'"))
                .isTrue();
    }

    @Test
    void aNodeWithDataThatLacksVotesDoesNotAdviseABootstrap() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        cluster.killAll();
        cluster.startIfStopped(1);

        cluster.advance(15 * SECOND);

        assertThat(says(1, Kind.NO_LEADER, "(down, unreachable or without data)"))
                .isTrue();
        assertThat(says(1, Kind.NO_LEADER, "bootstrap")).isFalse();
    }

    @Test
    void explicitJoiningNodesVoteOnlyInAnOperatorsBootstrap() {
        startEmpty(1);
        explicit = true;
        startJoining(2, 3);
        cluster.advance(15 * SECOND);
        assertThat(node(1).status().lastIndex()).isZero();

        String history = cluster.awaitDone(node(1).membership().bootstrap()).join();
        cluster.write("first", 1, 2, 3);

        assertThat(node(3).historyId()).contains(history);
    }

    @Test
    void aNodeWithEvidenceFollowsNoOtherHistory() {
        leaveEvidenceOnNodeTwo();
        Store informed = cluster.get(2).store();
        cluster.killAll();
        startEmpty(1, 2, 3);
        cluster.write("second history", 1, 2, 3);

        start(informed);
        cluster.advance(5 * SECOND);

        assertThat(node(2).status().lastIndex()).isZero();
        assertThat(node(2).health().has(Kind.FOREIGN_HISTORY)).isTrue();
    }

    @Test
    void aNodeWithEvidenceFollowsAForcedFork() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        Store survivor = cluster.get(1).store();
        cluster.killAll();
        start(survivor);
        startEmpty(2);
        cluster.await("the evidence", () -> node(2).health().has(Kind.CANNOT_VOTE));
        cluster.kill(1);

        OfflineStore.on(survivor.disk()).forceMembership(Membership.ofVoters(List.of(Plan.member(1), Plan.member(2))));
        start(survivor);
        cluster.write("recovered", 1, 2);

        assertThat(cluster.get(2).journal()).contains("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorOverridesEvidenceOnlyByItsHistoryId(boolean explicitMode) {
        String history = leaveEvidenceOnNodeTwo();
        explicit = explicitMode;
        start(cluster.get(2).store());
        startEmpty(1, 3);

        assertRefused(node(1).membership().bootstrap(), ChangeRefusal.HISTORY_EXISTS, history);
        assertRefused(node(1).membership().bootstrapDespite("0123456789abcdef"), ChangeRefusal.HISTORY_EXISTS, history);
        String next = bootstrapDespite(history);

        assertThat(next).isNotEqualTo(history);
        cluster.write("anew", 1, 2, 3);
    }

    @Test
    void explicitNodesStartOnceWhenAsked() {
        explicit = true;
        startEmpty(1, 2, 3);
        cluster.advance(10 * SECOND);
        assertThat(cluster.all()).allMatch(each -> each.node().health().has(Kind.AWAITS_BOOTSTRAP));
        assertThat(cluster.all()).allMatch(each -> each.node().status().term() == 0);

        List<CompletableFuture<String>> results =
                ALL.stream().map(id -> node(id).membership().bootstrap()).toList();
        cluster.await("all replies", () -> results.stream().allMatch(CompletableFuture::isDone));
        cluster.write("first", 1, 2, 3);
        String history = node(1).historyId().orElseThrow();

        assertThat(results).allSatisfy(result -> assertThat(result).isCompletedWithValue(history));
        assertThat(cluster.awaitDone(node(2).membership().bootstrap())).isCompletedWithValue(history);
        assertThat(cluster.all())
                .allMatch(each -> each.node().health().problems().isEmpty());
    }

    @Test
    void anExplicitBootstrapNeedsEveryInitialMember() {
        explicit = true;
        startEmpty(1, 2);

        assertRefused(node(1).membership().bootstrap(), ChangeRefusal.MEMBER_SILENT, "node 3");
    }

    @Test
    void anExplicitBootstrapNeedsTheSameListOnEveryMember() {
        explicit = true;
        startEmpty(1, 2);
        start(cluster.newStore(3, List.of(1, 2, 3, 4, 5)));

        assertRefused(node(1).membership().bootstrap(), ChangeRefusal.MEMBERSHIP_HAS_CHANGED, "of node 3 differ");

        assertThat(ALL).allMatch(id -> node(id).status().term() == 0);
        start(withMembers(3, ALL));
        cluster.awaitDone(node(1).membership().bootstrap()).join();
    }

    @ParameterizedTest(name = "the list of node {0} is wrong")
    @ValueSource(ints = {1, 2, 3})
    void anExplicitBootstrapNamesTheNodeWithAMistypedAddress(int wrong) {
        explicit = true;
        ALL.stream().filter(id -> id != wrong).forEach(this::startEmpty);
        int entry = wrong == 1 ? 1 : 3;
        Membership mistyped = Membership.ofVoters(ALL.stream()
                .map(id -> Member.of(id, Plan.member(id == entry ? 9 : id).address()))
                .toList());
        start(new Store(wrong, cluster.newStore(wrong, ALL).disk(), mistyped));

        assertRefused(
                node(1).membership().bootstrap(), ChangeRefusal.MEMBERSHIP_HAS_CHANGED, "of node " + wrong + " differ");

        start(withMembers(wrong, ALL));
        cluster.awaitDone(node(1).membership().bootstrap()).join();
        cluster.write("first", 1, 2, 3);
        assertThat(node(1).status().membership().member(NodeId.of(entry)).map(Member::address))
                .contains(Plan.member(entry).address());
    }

    @Test
    void anAutomaticBootstrapAcceptsDifferentAddresses() {
        startEmpty(1, 2);
        Membership other = Membership.ofVoters(
                List.of(Plan.member(1), Member.of(2, Plan.member(9).address()), Plan.member(3)));
        start(new Store(3, cluster.newStore(3, ALL).disk(), other));

        cluster.write("first", 1, 2, 3);
    }

    @Test
    void explicitNodesShareTheirEvidenceUnasked() {
        String history = leaveEvidenceOnNodeTwo();
        Store informed = cluster.get(2).store();
        cluster.killAll();
        explicit = true;
        startEmpty(1, 3);

        start(informed);
        cluster.advance(SECOND);

        assertThat(ALL).allMatch(id -> says(id, Kind.CANNOT_VOTE, history));
    }

    @Test
    void aSurvivorNamesTheVotersThatItLacks() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        Store survivor = cluster.get(1).store();
        Store stopped = cluster.get(3).store();
        cluster.killAll();
        start(survivor);
        startEmpty(2);

        cluster.await("the report", () -> says(1, Kind.NO_LEADER, "node 2 and node 3"));

        start(stopped);
        cluster.write("continued", 1, 3);
        assertThat(node(1).health().has(Kind.NO_LEADER)).isFalse();
    }

    @Test
    void aRemovedVoterStopsBlamingVotersThatReply() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        List<Store> stores = ALL.stream().map(id -> cluster.get(id).store()).toList();
        cluster.kill(3);
        cluster.write("without node 3", 1, 2);
        RaftNode leader = cluster.awaitLeader(1, 2).node();
        cluster.awaitDone(leader.membership().change(MembershipChange.begin().remove(NodeId.of(3))))
                .join();
        cluster.killAll();
        start(stores.get(2));
        cluster.await("the report", () -> says(3, Kind.NO_LEADER, "node 1 and node 2"));

        stores.subList(0, 2).forEach(this::start);

        cluster.await("the end of the report", () -> !says(3, Kind.NO_LEADER, "node 1"));
    }

    @Test
    void aWipedVoterIsReadyOnlyOnceItVotesAgain() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        int wiped = cluster.awaitLeader(1, 2, 3).store().id() % 3 + 1;
        startEmpty(wiped);

        for (int waited = 0; waited < 200_000 && !node(wiped).health().ready(); waited++) {
            cluster.advance(MILLISECOND / 10);
        }

        NodeIdentity self = node(wiped).identity();
        assertThat(node(wiped).status().membership().isVoter(self.node())).isTrue();
        assertThat(node(wiped).status().membership().storeOf(self.node())).isEqualTo(self.storeId());
        assertThat(node(wiped).health().ready()).isTrue();
    }

    @Test
    void anExplicitBootstrapIsRefusedBesideDataEvenDespiteItsId() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);
        String history = node(1).historyId().orElseThrow();
        Store survivor = cluster.get(1).store();
        cluster.killAll();
        explicit = true;
        start(survivor);
        startEmpty(2, 3);

        assertRefused(
                node(2).membership().bootstrapDespite(history), ChangeRefusal.HISTORY_EXISTS, "node 1 has the data");
    }

    @Test
    void aNodeDoesNotBootstrapDespiteItsOwnData() {
        startEmpty(1, 2, 3);
        cluster.write("kept", 1, 2, 3);

        assertRefused(
                node(1).membership().bootstrapDespite(node(1).historyId().orElseThrow()),
                ChangeRefusal.HISTORY_EXISTS,
                "node 1 has the cluster's data");
    }

    @Test
    void anExplicitBootstrapNamesTheNodeThatHoldsAnUnfinishedOne() {
        explicit = true;
        startEmpty(1, 2, 3);
        var _ = node(1).membership().bootstrap();
        cluster.awaitEntry(1, 1);
        cluster.kill(2);
        cluster.kill(3);
        cluster.advance(5 * SECOND);

        startEmpty(2, 3);

        assertRefused(node(2).membership().bootstrap(), ChangeRefusal.HISTORY_EXISTS, "first entry is on node 1");
    }

    @Test
    void wipedVotersAskAnInitialLearnerBeforeTheyBootstrap() {
        Membership initial = Membership.of(ALL.stream().map(Plan::member).toList(), List.of(Plan.member(4)));
        IntStream.rangeClosed(1, 4)
                .forEach(id -> start(new Store(id, cluster.newStore(id, ALL).disk(), initial)));
        cluster.write("kept", 1, 2, 3, 4);
        ALL.forEach(cluster::kill);
        cluster.advance(5 * SECOND);

        ALL.forEach(id -> start(new Store(id, cluster.newStore(id, ALL).disk(), initial)));
        cluster.advance(15 * SECOND);

        assertThat(ALL).allMatch(id -> node(id).status().lastIndex() == 0);
        assertThat(ALL).anyMatch(id -> node(id).health().has(Kind.CANNOT_VOTE));
    }

    @Test
    void explicitNodesDoNotVoteInAnAutomaticBootstrap() {
        startEmpty(1);
        explicit = true;
        startEmpty(2, 3);

        cluster.advance(15 * SECOND);

        assertThat(cluster.all()).allMatch(each -> each.node().status().lastIndex() == 0);
    }

    @Test
    void anEmptyStoreTakesACorrectedMemberListForGood() {
        explicit = true;
        startEmpty(1, 2);
        List<Store> corrected = List.of(withMembers(1, List.of(1, 2, 4)), withMembers(2, List.of(1, 2, 4)));
        cluster.killAll();

        corrected.forEach(this::start);
        start(cluster.newStore(4, List.of(1, 2, 4)));
        cluster.awaitDone(node(1).membership().bootstrap()).join();
        corrected.forEach(this::start);

        cluster.write("first", 1, 2, 4);
    }

    @Test
    void anEmptyStoreThatHasATermTakesACorrectedListAndKeepsItsEvidence() {
        String history = leaveEvidenceOnNodeTwo();
        Store store = cluster.get(2).store();
        NodeIdentity identity = node(2).identity();
        cluster.kill(2);
        try (FileStorage storage = FileStorage.builder(store.disk()).build()) {
            storage.open(identity, store.initial());
            storage.writeHardState(new HardState(5, Optional.empty()));
            storage.sync();
        }
        start(store);

        start(withMembers(2, List.of(2)));
        cluster.advance(5 * SECOND);

        assertThat(node(2).status().membership().voters()).containsExactly(NodeId.of(2));
        assertThat(says(2, Kind.CANNOT_VOTE, history)).isTrue();
    }

    @Test
    void aStoreWithEntriesRefusesAnotherMemberList() {
        startEmpty(1, 2, 3);
        cluster.awaitEntry(2, 1);
        cluster.advance(30 * MILLISECOND);
        Store other = withMembers(2, List.of(2));
        cluster.killAll();

        assertThatThrownBy(() -> start(other))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("start it with the initial membership");
    }

    /** Forms a cluster and loses all its disks, the last after the empty node 2 has heard of it. Returns its history id. */
    private String leaveEvidenceOnNodeTwo() {
        startEmpty(1, 2, 3);
        cluster.write("lost", 1, 2, 3);
        String history = node(1).historyId().orElseThrow();
        Store survivor = cluster.get(1).store();
        cluster.killAll();
        start(survivor);
        startEmpty(2);
        cluster.await("the evidence", () -> node(2).health().has(Kind.CANNOT_VOTE));
        cluster.kill(1);
        cluster.advance(SECOND);
        return history;
    }

    /** Forms a cluster and loses all its disks, the last after its owner has asked the joining node 2 for a vote. */
    private void leaveEvidenceOnJoiningNodeTwo() {
        startEmpty(1, 2, 3);
        cluster.write("lost", 1, 2, 3);
        cluster.killAll();
        cluster.startIfStopped(1);
        startJoining(2);
        cluster.advance(5 * SECOND);
        cluster.kill(1);
        cluster.advance(SECOND);
        assertThat(node(2).status().lastIndex()).isZero();
    }

    private void startJoining(int... ids) {
        for (int id : ids) {
            start(cluster.newStore(id, ALL.stream().filter(other -> other != id).toList()));
        }
    }

    private String bootstrapDespite(String history) {
        return cluster.awaitDone(node(1).membership().bootstrapDespite(history)).join();
    }

    private void assertRefused(CompletableFuture<String> result, ChangeRefusal reason, String text) {
        assertThatThrownBy(cluster.awaitDone(result)::join)
                .cause()
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }

    private boolean says(int id, Kind kind, String text) {
        return node(id).health().problems().stream()
                .anyMatch(
                        problem -> problem.kind() == kind && problem.sentence().contains(text));
    }

    private Store withMembers(int id, List<Integer> voters) {
        return new Store(
                id, cluster.get(id).store().disk(), cluster.newStore(id, voters).initial());
    }

    private void startEmpty(int... ids) {
        for (int id : ids) {
            start(cluster.newStore(id, ALL));
        }
    }

    private void start(Store store) {
        cluster.explicitBootstrap(explicit);
        cluster.start(store, SupportedLevels.DEFAULT);
    }

    private RaftNode node(int id) {
        return cluster.get(id).node();
    }
}
