package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Levels;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.StoreOrigin;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SelfManagedTest: In a self-managed cluster")
final class SelfManagedTest {

    private static final RaftConfig CONFIG = SteppedNode.config().preVote(true).build();
    private static final RaftConfig ONE_ENTRY_AT_A_TIME = SteppedNode.config()
            .preVote(true)
            .pipelining(new PipelineConfig(1, 1))
            .build();
    private static final Duration A_WHILE = Duration.ofSeconds(8);
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(20);
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(60);

    private final Map<Long, String> addresses = new HashMap<>();
    private final Map<Long, Membership> lists = new HashMap<>();
    private MembershipPolicy policy = policy(3);
    private RaftConfig config = CONFIG;

    @AutoClose
    private SteppedCluster cluster;

    private static MembershipPolicy policy(int voters) {
        return MembershipPolicy.voters(voters).replaceAfter(REPLACE_AFTER).removeAfter(REMOVE_AFTER);
    }

    private NodeParts selfManaged(NodeParts parts) {
        long id = parts.self().value();
        NodeParts.Options options = parts.options().selfManaged(addresses.getOrDefault(id, "local:" + id), policy);
        return new NodeParts(
                parts.cluster(),
                parts.self(),
                lists.getOrDefault(id, parts.initialMembership()),
                parts.stateMachine(),
                parts.storage(),
                parts.transport(),
                parts.config(),
                parts.callbackExecutor(),
                parts.events(),
                options);
    }

    /** Starts the three initial members and these others, and returns the leader, which has committed a command. */
    private long start(long... others) {
        cluster = new SteppedCluster(SteppedNode.voters(1, 2, 3), config, this::selfManaged);
        LongStream.of(others).forEach(cluster::start);
        long leader = cluster.awaitLeader();
        cluster.advance(A_WHILE);
        assertThat(cluster.propose(leader, "first")).isCompleted();
        return leader;
    }

    private static long voterAfter(long id) {
        return id % 3 + 1;
    }

    private Membership membership(long id) {
        return cluster.node(id).status().membership();
    }

    private static List<Long> ids(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    private List<String> problems(long id, Kind kind) {
        return cluster.node(id).health().problems().stream()
                .filter(problem -> problem.kind() == kind)
                .map(Problem::sentence)
                .toList();
    }

    private void wipe(long id) {
        cluster.stop(id);
        cluster.wipe(id);
    }

    @Test
    void aJoinerThatGetsNoReplyNamesItsCertificateAndTheMembersLogs() {
        start();
        List.of(1L, 2L, 3L).forEach(cluster::stop);

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            cluster.start(4);
            cluster.advance(A_WHILE.multipliedBy(4));

            assertThat(problems(4, Kind.NO_MEMBER))
                    .singleElement()
                    .asString()
                    .contains("certificate must name that host", "their logs have the reason");
            assertThat(log.containing(problems(4, Kind.NO_MEMBER).get(0))).hasSize(1);
        }
    }

    @Test
    void aJoinerThatGetsRepliesLogsNoWarning() {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            start(4);
            cluster.advance(A_WHILE.multipliedBy(4));

            assertThat(log.containing("asks to join")).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void additionalNodesBecomeLearnersAndThenNothingChanges() {
        long leader = start(4, 5);
        long index = cluster.node(leader).status().membershipIndex();
        cluster.advance(REMOVE_AFTER.plus(A_WHILE));

        assertThat(ids(membership(leader).voters())).containsExactly(1L, 2L, 3L);
        assertThat(ids(membership(leader).learners())).containsExactly(4L, 5L);
        assertThat(cluster.node(leader).status().membershipIndex()).isEqualTo(index);
        for (long id = 1; id <= 5; id++) {
            assertThat(cluster.node(id).health().problems()).isEmpty();
            assertThat(cluster.applied(id)).containsExactly("first");
        }
    }

    @Test
    @Tag("long")
    void aNodeJoinsThroughAFollowerIfItCannotGreetTheLeader() {
        long leader = start();
        cluster.loses = message -> message.from().value() == 4 && message.to().value() == leader;

        cluster.start(4);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(ids(membership(leader).learners())).containsExactly(4L);
    }

    @Test
    void twoWipedNodesWaitForTheSurvivorAndThenNameTheRecovery() {
        start();
        cluster.stop(3);
        List.of(1L, 2L).forEach(this::wipe);
        List.of(1L, 2L).forEach(cluster::start);

        cluster.advance(REPLACE_AFTER);
        assertThat(problems(1, Kind.AWAITS_MEMBERS))
                .singleElement()
                .asString()
                .contains("waits for node 3 at local:3.");

        cluster.start(3);
        cluster.advance(REPLACE_AFTER);
        for (long id = 1; id <= 2; id++) {
            assertThat(problems(id, Kind.CANNOT_VOTE))
                    .singleElement()
                    .asString()
                    .contains("node 3", "Quorum loss");
            assertThat(cluster.node(id).status().lastIndex()).isZero();
            assertThat(cluster.node(id).health().ready()).isFalse();
        }
    }

    @Test
    @Tag("long")
    void aWipedNodeThatHasOnlyTheFirstEntriesIsNotElectedByAnother() {
        cluster = new SteppedCluster(SteppedNode.voters(1, 2, 3), ONE_ENTRY_AT_A_TIME, this::selfManaged);
        long survivor = cluster.awaitLeader();
        cluster.advance(A_WHILE);
        List<Long> wiped = List.of(voterAfter(survivor), voterAfter(voterAfter(survivor)));
        wiped.forEach(this::wipe);
        cluster.loses = SelfManagedTest::carriesMembership;
        cluster.start(wiped.get(0));
        cluster.advance(Duration.ofMillis(500));
        cluster.stop(survivor);
        long copied = cluster.node(wiped.get(0)).status().lastIndex();
        assertThat(copied).isPositive();

        cluster.start(wiped.get(1));
        cluster.advance(REPLACE_AFTER);
        assertThat(problems(wiped.get(0), Kind.CANNOT_VOTE))
                .singleElement()
                .asString()
                .contains("node " + survivor);
        cluster.start(survivor);
        cluster.advance(REPLACE_AFTER);

        assertThat(cluster.node(wiped.get(0)).status().lastIndex()).isEqualTo(copied);
    }

    @ParameterizedTest(name = "restarted: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aWipedNodeThatHasOnlyTheFirstEntriesDoesNotOverwriteALaterMember(boolean restarted) {
        cluster = new SteppedCluster(SteppedNode.voters(1, 2, 3), ONE_ENTRY_AT_A_TIME, this::selfManaged);
        long leader = cluster.awaitLeader();
        cluster.start(4);
        cluster.advance(A_WHILE);
        long partial = voterAfter(leader);
        wipe(partial);
        cluster.loses = SelfManagedTest::carriesMembership;
        cluster.start(partial);
        cluster.advance(A_WHILE);
        long copied = cluster.node(partial).status().lastIndex();
        assertThat(copied).isPositive();

        cluster.loses = message -> message.from().value() == 4; // as while its links are redialled
        List.of(leader, voterAfter(partial)).forEach(this::wipe);
        List.of(leader, voterAfter(partial)).forEach(cluster::start);
        if (restarted) {
            cluster.stop(partial);
            cluster.start(partial);
        }
        cluster.advance(Duration.ofSeconds(4));
        cluster.loses = message -> false;
        cluster.advance(REPLACE_AFTER);

        assertThat(cluster.node(partial).status().lastIndex()).isEqualTo(copied);
        assertThat(problems(partial, Kind.CANNOT_VOTE))
                .singleElement()
                .asString()
                .contains("Quorum loss");
    }

    @Test
    @Tag("long")
    void anEarlierReleasesStoreWithOnlyTheFirstEntryIsNotElectedByAWipedNode() {
        long survivor = start();
        long partial = voterAfter(survivor);
        cluster.stop(survivor);
        List.of(partial, voterAfter(partial)).forEach(this::wipe);
        cluster.stores.put(partial, unmarkedStoreWithFirstEntry(partial));

        List.of(1L, 2L, 3L).forEach(cluster::start);
        cluster.advance(REPLACE_AFTER);

        assertThat(cluster.node(partial).status().leader()).isEmpty();
        assertThat(cluster.node(partial).status().lastIndex()).isOne();
    }

    @Test
    @Tag("long")
    void aBootstrapThatOnlyAnEmptyNodeKnowsToBeCommittedIsContinued() {
        start();
        EntryRun first = firstEntry();
        GroupState state = GroupState.decode(first.payload(1));
        List.of(1L, 2L, 3L).forEach(cluster::stop);
        state.initialStores().forEach((id, storeId) -> {
            boolean isEmpty = id.value() == 3;
            MemoryStorage store = new MemoryStorage();
            StoreOrigin origin = new StoreOrigin(true, isEmpty ? state.history().id() : 0);
            NodeIdentity self = new NodeIdentity("test", id, storeId);
            store.open(self, StoreMark.write(SteppedNode.voters(1, 2, 3), self, origin));
            if (!isEmpty) {
                store.writeHardState(new HardState(first.term(), Optional.empty()));
                store.append(first.slice(1, 1));
                store.sync();
            }
            store.close();
            cluster.stores.put(id.value(), store);
        });

        List.of(1L, 2L, 3L).forEach(cluster::start);
        cluster.advance(REPLACE_AFTER);

        assertThat(cluster.node(3).status().leader()).isPresent();
        assertThat(cluster.node(3).historyId()).contains(state.history().toString());
    }

    private EntryRun firstEntry() {
        return cluster.sent(AppendEntries.class).stream()
                .flatMap(append -> append.runs().stream())
                .filter(run -> run.firstIndex() == 1)
                .findFirst()
                .orElseThrow();
    }

    /** Earlier releases neither mark a store nor name stores in the first entry, so the core lets the store campaign. */
    private MemoryStorage unmarkedStoreWithFirstEntry(long id) {
        return SteppedCluster.unmarkedStore(id, firstEntry());
    }

    private static boolean carriesMembership(Message message) {
        return message instanceof AppendEntries append
                && append.runs().stream().anyMatch(run -> run.kind() == EntryKind.MEMBERSHIP);
    }

    @Test
    @Tag("long")
    void aLaterVoterWithDataObjectsToo() {
        long leader = start(4);
        long replaced = voterAfter(leader);
        cluster.stop(replaced);
        cluster.advance(REPLACE_AFTER.plus(A_WHILE));
        cluster.wipe(replaced);
        List.of(leader, voterAfter(replaced)).forEach(this::wipe);

        List.of(leader, voterAfter(replaced)).forEach(cluster::start);
        cluster.advance(A_WHILE);
        cluster.stop(4);
        cluster.start(replaced);
        cluster.advance(REPLACE_AFTER);

        assertThat(problems(leader, Kind.CANNOT_VOTE))
                .singleElement()
                .asString()
                .contains("node 4 has the group's data");
        assertThat(cluster.node(replaced).status().lastIndex()).isZero();
    }

    @Test
    @Tag("long")
    void aLeaderThatLacksVotersFindsTheWipedInitialMembers() {
        long leader = start(4);
        MembershipChange onlyFour = MembershipChange.begin()
                .promote(NodeId.of(4))
                .remove(NodeId.of(1))
                .remove(NodeId.of(2))
                .remove(NodeId.of(3));
        CompletableFuture<Membership> changed =
                cluster.node(leader).membership().change(onlyFour);
        cluster.advance(A_WHILE);
        assertThat(changed).isCompleted();

        List.of(1L, 2L, 3L).forEach(this::wipe);
        List.of(1L, 2L).forEach(cluster::start);
        cluster.advance(A_WHILE);

        assertThat(ids(membership(4).voters())).containsExactly(1L, 2L, 4L);
        assertThat(cluster.applied(1)).containsExactly("first");
    }

    /** Leaves the cluster to the voters 4, 5 and 6, and wipes the initial members. */
    private void outliveTheInitialMembers() {
        long leader = start(4, 5, 6);
        MembershipChange change = MembershipChange.begin();
        for (long id = 1; id <= 3; id++) {
            change = change.remove(NodeId.of(id)).promote(NodeId.of(id + 3));
        }
        var _ = cluster.node(leader).membership().change(change);
        cluster.advance(A_WHILE);
        List.of(1L, 2L, 3L).forEach(this::wipe);
    }

    @Test
    @Tag("long")
    void initialMembersThatAllReturnEmptyJoinTheirSuccessors() {
        outliveTheInitialMembers();
        long leader = cluster.awaitLeader();
        assertThat(problems(leader, Kind.POLICY_PENDING))
                .singleElement()
                .asString()
                .startsWith("only 0 of the configured members");
        cluster.start(7);
        cluster.advance(A_WHILE);
        assertThat(problems(7, Kind.NO_MEMBER))
                .singleElement()
                .asString()
                .contains("none of the members that it knows", "reach this server at local:7");

        cluster.loses =
                message -> (message.from().value() > 3) != (message.to().value() > 3); // as while a link is redialled
        List.of(1L, 2L, 3L).forEach(cluster::start);
        cluster.advance(Duration.ofSeconds(4));
        assertThat(problems(1, Kind.AWAITS_MEMBERS)).singleElement().asString().contains("just started");
        cluster.loses = message -> false;
        cluster.advance(A_WHILE);

        assertThat(ids(membership(leader).learners())).containsExactly(1L, 2L, 3L, 7L);
        assertThat(cluster.applied(1)).containsExactly("first");
    }

    @Test
    @Tag("long")
    void twoClustersReportEachOther() {
        outliveTheInitialMembers();
        long leader = cluster.awaitLeader();
        cluster.loses = message -> (message.from().value() > 3) != (message.to().value() > 3);
        List.of(1L, 2L, 3L).forEach(cluster::start);
        cluster.advance(REPLACE_AFTER);

        cluster.loses = message -> false;
        cluster.advance(A_WHILE);

        for (long id : List.of(1L, leader)) {
            assertThat(problems(id, Kind.FOREIGN_HISTORY))
                    .singleElement()
                    .asString()
                    .contains("two clusters");
        }
    }

    @Test
    @Tag("long")
    void nodesWithDifferentInitialMembersDoNotBootstrap() {
        LongStream.of(3, 4, 5).forEach(id -> lists.put(id, SteppedNode.voters(1, 2, 3, 4, 5)));
        cluster = new SteppedCluster(SteppedNode.voters(1, 2, 3, 4, 5), CONFIG, parts -> {
            lists.putIfAbsent(parts.self().value(), SteppedNode.voters(1, 2, 3));
            return selfManaged(parts);
        });

        cluster.advance(REPLACE_AFTER);

        for (long id = 1; id <= 5; id++) {
            assertThat(cluster.node(id).status().lastIndex()).isZero();
            assertThat(problems(id, Kind.AWAITS_MEMBERS))
                    .singleElement()
                    .asString()
                    .contains("has other initial members");
        }
    }

    @Test
    @Tag("long")
    void aWipedVoterGetsItsVoteBackWhileAnotherInitialMemberIsGone() {
        long leader = start(4);
        long gone = voterAfter(leader);
        long wiped = voterAfter(gone);
        cluster.stop(gone);
        cluster.advance(REPLACE_AFTER.plus(A_WHILE));

        wipe(wiped);
        cluster.start(wiped);
        cluster.advance(A_WHILE);

        assertThat(ids(membership(leader).voters())).containsExactlyInAnyOrder(leader, wiped, 4L);
        assertThat(cluster.applied(wiped)).containsExactly("first");
        assertThat(cluster.node(wiped).health().problems()).isEmpty();
    }

    @Test
    @Tag("long")
    void aSilentVoterIsReplacedThenRemovedAndJoinsAgainAfterARestart() {
        long leader = start(4);
        long silent = voterAfter(leader);
        cluster.stop(silent);

        cluster.advance(REPLACE_AFTER.minusSeconds(1));
        assertThat(ids(membership(leader).voters())).containsExactly(1L, 2L, 3L);
        assertThat(problems(leader, Kind.POLICY_PENDING))
                .singleElement()
                .asString()
                .startsWith("node " + silent + " has been silent")
                .endsWith("node 4 replaces it after 20 s");
        assertThat(problems(leader, Kind.PEER_SILENT))
                .singleElement()
                .asString()
                .startsWith("node " + silent + " has");

        cluster.advance(Duration.ofSeconds(2));
        assertThat(problems(leader, Kind.PEER_SILENT))
                .as("the wording by which a released doctor recognizes a spare")
                .singleElement()
                .asString()
                .startsWith("n" + silent + " has");
        assertThat(ids(membership(leader).voters())).containsExactlyInAnyOrder(leader, voterAfter(silent), 4L);
        assertThat(ids(membership(leader).learners())).containsExactly(silent);

        cluster.advance(REMOVE_AFTER.minus(REPLACE_AFTER));
        assertThat(membership(leader).learners()).isEmpty();

        cluster.advance(A_WHILE);
        cluster.start(silent);
        cluster.advance(A_WHILE);
        assertThat(ids(membership(leader).learners())).containsExactly(silent);
        assertThat(cluster.node(silent).health().problems()).isEmpty();
    }

    @Test
    @Tag("long")
    void withoutASpareASilentVoterStays() {
        policy = policy.eligible(member -> {
            if (member.id().value() == 5) {
                throw new IllegalStateException("no zone");
            }
            return false;
        });
        long leader = start(4, 5);
        cluster.stop(voterAfter(leader));

        cluster.advance(REMOVE_AFTER.plus(A_WHILE));

        assertThat(ids(membership(leader).voters())).containsExactly(1L, 2L, 3L);
        assertThat(problems(leader, Kind.POLICY_PENDING))
                .hasSize(2)
                .anyMatch(sentence -> sentence.contains("no spare can replace it"))
                .anyMatch(sentence -> sentence.contains("no zone"));
    }

    @Test
    void votersGrowByTwo() {
        policy = policy(5);
        long leader = start(4);
        assertThat(membership(leader).voters()).hasSize(3);
        assertThat(problems(leader, Kind.POLICY_PENDING))
                .singleElement()
                .asString()
                .contains("3 of 5");

        cluster.start(5);
        cluster.advance(A_WHILE);

        assertThat(membership(leader).voters()).hasSize(5);
        assertThat(cluster.node(leader).health().problems()).isEmpty();
    }

    @Test
    void aFlappingLearnerGetsNoVote() {
        long leader = start();
        cluster.stop(voterAfter(leader));
        for (int i = 0; i < 10; i++) {
            cluster.start(4);
            cluster.advance(Duration.ofMillis(1500));
            cluster.stop(4);
            cluster.advance(Duration.ofMillis(1500));
        }

        assertThat(ids(membership(leader).learners())).containsExactly(4L);
    }

    @Test
    @Tag("long")
    void aRemovedNodeStaysOutUntilItRestarts() {
        long leader = start(4);
        CompletableFuture<Membership> removal =
                cluster.node(leader).membership().remove(4);

        cluster.advance(REPLACE_AFTER);
        assertThat(removal).isCompleted();
        assertThat(membership(leader).learners()).isEmpty();
        assertThat(problems(4, Kind.NO_MEMBER)).anyMatch(sentence -> sentence.contains("only if it is restarted"));

        cluster.stop(4);
        cluster.start(4);
        cluster.advance(A_WHILE);
        assertThat(ids(membership(leader).learners())).containsExactly(4L);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "0, 5, false", "5, 0, false"})
    @Tag("long")
    void aRequestToJoinCountsOnlyWithAPositionOfThisHistory(long laterEntries, long laterTerms, boolean joins) {
        long leader = start();
        RaftStatus status = cluster.node(leader).status();
        MessageHeader header =
                new MessageHeader(History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, 5, 0, Readiness.READY);
        LogPosition heard = new LogPosition(status.lastIndex() + laterEntries, status.term() + laterTerms);
        JoinProbe joinProbe = new JoinProbe(Member.of(4, "local:4"), 1, 0, true, 0, 0, header.encode(), heard);

        cluster.deliver(new Frame(
                ReleasedEncodings.JOIN_GROUP,
                Lane.URGENT,
                ReleasedEncodings.encode(NodeId.of(4), NodeId.of(leader), joinProbe)));
        cluster.advance(A_WHILE);

        assertThat(membership(leader).contains(NodeId.of(4))).isEqualTo(joins);
    }

    @Test
    @Tag("long")
    void aDelayedGreetingOfAnEarlierProcessDoesNotUndoARemoval() {
        long leader = start();
        cluster.loses = message -> message.from().value() == 4;
        cluster.start(4);
        cluster.stop(4);
        cluster.loses = message -> false;
        cluster.start(4);
        cluster.advance(A_WHILE);
        CompletableFuture<Membership> removal =
                cluster.node(leader).membership().remove(4);
        cluster.advance(A_WHILE);

        cluster.lost.forEach(cluster::deliver);
        cluster.advance(A_WHILE);

        assertThat(cluster.lost).isNotEmpty();
        assertThat(removal).isCompleted();
        assertThat(membership(leader).learners()).isEmpty();
    }

    @Test
    @Tag("long")
    void aNodeThatRestartsJustAfterItsRemovalJoinsAgain() {
        long leader = start(4);
        cluster.stop(4);
        CompletableFuture<Void> paused = cluster.node(leader).membership().pausePolicy();
        cluster.settle();
        CompletableFuture<Membership> removal =
                cluster.node(leader).membership().remove(4);
        cluster.settle();
        assertThat(List.of(paused, removal)).allMatch(CompletableFuture::isDone);

        cluster.start(4);
        cluster.advance(A_WHILE);
        var _ = cluster.node(leader).membership().resumePolicy();
        cluster.advance(A_WHILE);

        assertThat(ids(membership(leader).learners())).containsExactly(4L);
    }

    @Test
    @Tag("long")
    void aDeposedLeaderDoesNotEndTheRequestsOfARemovedNode() {
        config = SteppedNode.config().preVote(true).checkQuorum(false).build();
        long deposed = start(4);
        cluster.stop(4);
        cluster.loses =
                message -> (message.from().value() == deposed) != (message.to().value() == deposed);
        cluster.advance(A_WHILE);
        long leader = LongStream.of(1, 2, 3)
                .filter(id -> id != deposed && cluster.node(id).status().isLeader())
                .findFirst()
                .orElseThrow();
        CompletableFuture<Membership> removal =
                cluster.node(leader).membership().remove(4);
        cluster.advance(A_WHILE);
        assertThat(removal).isCompleted();

        Set<Long> minority = Set.of(deposed, 4L);
        cluster.loses = message -> minority.contains(message.from().value())
                != minority.contains(message.to().value());
        cluster.start(4);
        cluster.advance(Duration.ofSeconds(2));
        assertThat(cluster.node(4).status().leader()).isPresent();
        cluster.loses = message -> false;
        cluster.advance(A_WHILE);

        assertThat(ids(membership(leader).learners())).containsExactly(4L);
    }

    @Test
    @Tag("long")
    void aNodeAsksAgainIfTheEntryThatAddedItIsOverwritten() {
        long first = start();
        cluster.loses =
                message -> message.from().value() == first && message.to().value() != 4;
        cluster.start(4);
        cluster.advance(Duration.ofMillis(600));
        assertThat(ids(membership(4).learners())).containsExactly(4L);

        cluster.stop(first);
        cluster.advance(A_WHILE);

        assertThat(ids(membership(voterAfter(first)).learners())).containsExactly(4L);
    }

    @Test
    @Tag("long")
    void aLearnerThatWasRemovedWhileCutOffSaysSo() {
        start(4);
        cluster.loses = message -> message.from().value() == 4 || message.to().value() == 4;
        cluster.advance(REMOVE_AFTER.plus(REPLACE_AFTER));

        cluster.loses = message -> false;
        cluster.advance(REMOVE_AFTER);

        assertThat(problems(4, Kind.NO_MEMBER)).singleElement().asString().contains("only if it is restarted");
    }

    @Test
    void aRequestForAMembersAddressIsRefusedWithTheReason() {
        long leader = start();
        addresses.put(4L, "local:2");

        cluster.start(4);
        cluster.advance(A_WHILE);

        assertThat(membership(leader).members()).hasSize(3);
        assertThat(problems(4, Kind.NO_MEMBER))
                .anyMatch(sentence -> sentence.contains("node 2 is a member with its address"));
    }

    @Test
    @Tag("long")
    void aMemberThatMovedKeepsItsStoredAddressAndSaysSo() {
        long leader = start(4);
        cluster.stop(4);
        addresses.put(4L, "local:44");

        cluster.start(4);
        cluster.advance(A_WHILE);

        assertThat(membership(leader).member(NodeId.of(4)).orElseThrow().address())
                .isEqualTo("local:4");
        assertThat(problems(4, Kind.ADDRESS)).singleElement().asString().contains("local:44");
    }

    @ParameterizedTest(name = "the leader: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aSpareTakesTheVoteOfADemotedNode(boolean demotesLeader) {
        long leader = start(4);
        long demoted = demotesLeader ? leader : voterAfter(leader);

        var _ = cluster.node(leader).membership().demote(demoted);
        cluster.advance(REPLACE_AFTER);

        assertThat(ids(membership(4).learners())).containsExactly(demoted);
    }

    @Test
    void anEmptyNodeThatAPauseKeepsOutDoesNotSuggestQuorumLoss() {
        long leader = start();
        long removed = voterAfter(leader);
        wipe(removed);
        var _ = cluster.node(leader).membership().remove(removed);
        var unusedToo = cluster.node(leader).membership().pausePolicy();
        cluster.advance(A_WHILE);

        cluster.start(removed);
        cluster.advance(A_WHILE);

        assertThat(problems(removed, Kind.NO_MEMBER)).singleElement().asString().endsWith("policy is paused");
        assertThat(problems(removed, Kind.CANNOT_VOTE)).isEmpty();
    }

    @Test
    @Tag("long")
    void thePolicyWaitsForAnOperatorsChange() {
        long leader = start(4);
        CompletableFuture<Membership> waiting =
                cluster.node(leader).membership().addVoter(9, "local:9");
        cluster.stop(voterAfter(leader));

        cluster.advance(REPLACE_AFTER.plus(A_WHILE));
        assertThat(waiting).isNotDone();
        assertThat(ids(membership(leader).voters())).containsExactly(1L, 2L, 3L);
        assertThat(problems(leader, Kind.POLICY_PENDING)).anyMatch(sentence -> sentence.contains("operator's change"));

        var _ = cluster.node(leader).membership().remove(9);
        cluster.advance(A_WHILE);
        assertThat(ids(membership(leader).voters())).contains(4L).hasSize(3);
    }

    @Test
    @Tag("long")
    void aPauseOutlastsARestartOfAllNodes() {
        long first = start(4);
        CompletableFuture<Void> onFollower =
                cluster.node(voterAfter(first)).membership().pausePolicy();
        CompletableFuture<Void> paused = cluster.node(first).membership().pausePolicy();
        cluster.settle();
        assertThat(paused).isCompleted();
        assertThatThrownBy(onFollower::join).hasCauseInstanceOf(NotLeaderException.class);

        List.of(1L, 2L, 3L, 4L).forEach(cluster::stop);
        List.of(1L, 2L, 4L).forEach(cluster::start);
        long leader = cluster.awaitLeader();
        cluster.start(5);
        cluster.advance(REMOVE_AFTER);
        assertThat(ids(membership(leader).voters())).containsExactly(1L, 2L, 3L);
        assertThat(problems(4, Kind.POLICY_PAUSED)).hasSize(1);
        assertThat(problems(5, Kind.NO_MEMBER)).anyMatch(sentence -> sentence.endsWith("policy is paused"));

        CompletableFuture<Void> resumed = cluster.node(leader).membership().resumePolicy();
        cluster.advance(A_WHILE);
        assertThat(resumed).isCompleted();
        assertThat(ids(membership(leader).voters())).containsExactly(1L, 2L, 4L);
        assertThat(ids(membership(leader).learners())).containsExactly(5L);
        assertThat(problems(4, Kind.POLICY_PAUSED)).isEmpty();
    }

    @Test
    void aNodeWithoutTheOptionHasNoPolicyToPause() {
        cluster = new SteppedCluster(3, CONFIG);

        assertThatThrownBy(() -> cluster.node(1).membership().pausePolicy())
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("not self-managed");
    }
}
