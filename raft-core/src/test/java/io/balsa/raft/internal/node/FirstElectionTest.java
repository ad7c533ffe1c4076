package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StoredState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("FirstElectionTest: The first election of a history")
final class FirstElectionTest {

    private static final Duration MANY_TIMEOUTS = Duration.ofSeconds(20);
    private static final String SHORTER_LIST = "Only if the cluster has never run may you leave a voter out";

    @AutoClose
    private SteppedCluster cluster;

    @ParameterizedTest(name = "with PreVote {0}")
    @ValueSource(booleans = {true, false})
    void waitsForEveryVoterInTermZeroAndNamesTheMissingOnes(boolean preVote) {
        cluster = new SteppedCluster(5, SteppedNode.config().preVote(preVote).build());
        stop(4, 5);
        try (CapturedLog log = new CapturedLog()) {
            assertWaits("it waits for node 4 and node 5. ", 1, 2, 3);
            cluster.start(4);
            assertWaits("it waits for node 5. ", 1, 2, 3, 4);

            assertThat(log.containing("it waits for node 4 and node 5. ")).hasSize(3);
            assertThat(log.containing("it waits for node 5. ")).hasSize(4);
        }
        LongStream.rangeClosed(1, 4)
                .forEach(id -> assertThat(cluster.node(id).status().term()).isZero());

        cluster.start(5);

        assertThat(cluster.propose(cluster.awaitLeader(), "first")).isCompleted();
        cluster.advance(Duration.ofSeconds(1));
        LongStream.rangeClosed(1, 5)
                .forEach(id -> assertThat(cluster.node(id).health().problems()).isEmpty());
    }

    @Test
    void letsTheNodesThatWaitedRestartWithAShorterList() {
        create();
        stop(3);
        assertWaits(SHORTER_LIST, 1, 2);
        stop(1, 2);
        Map<Long, MemoryStorage> stores = cluster.stores;
        cluster = new SteppedCluster(2, SteppedNode.config().build());
        stop(1, 2);
        cluster.stores.putAll(stores);

        start(1, 2);

        assertThat(cluster.propose(cluster.awaitLeader(), "first")).isCompleted();
    }

    @Test
    void isNotRepeatedByTwoWipedNodes() {
        create();
        assertThat(cluster.propose(cluster.awaitLeader(), "precious")).isCompleted();
        stop(1, 2, 3);
        cluster.wipe(2);
        cluster.wipe(3);

        start(2, 3);
        assertWaits("it waits for node 1. ", 2, 3);
        cluster.start(1);
        cluster.advance(MANY_TIMEOUTS);

        for (long id : List.of(2L, 3L)) {
            assertThat(cluster.node(id).status().lastIndex()).isZero();
            assertThat(cluster.node(id).health().has(Kind.CANNOT_VOTE)).isTrue();
            assertThat(cluster.node(id).health().toString()).doesNotContain(SHORTER_LIST);
        }
    }

    @Test
    void isNotRepeatedByAWipedSoleVoterWhoseLearnerHasTheData() {
        assertALearnerStopsTheWipedVoters(1);
    }

    @Test
    void isNotRepeatedByWipedVotersWhoseLearnerHasTheData() {
        assertALearnerStopsTheWipedVoters(1, 2, 3);
    }

    private void assertALearnerStopsTheWipedVoters(long... voters) {
        List<Member> members =
                LongStream.of(voters).mapToObj(FirstElectionTest::member).toList();
        cluster = new SteppedCluster(
                Membership.of(members, List.of(member(9))), SteppedNode.config().build());
        assertThat(cluster.propose(cluster.awaitLeader(), "precious")).isCompleted();
        stop(voters);
        LongStream.of(voters).forEach(cluster::wipe);

        start(voters);
        cluster.advance(MANY_TIMEOUTS);

        assertThat(cluster.node(1).status().lastIndex()).isZero();
        assertThat(cluster.node(1).health().has(Kind.CANNOT_VOTE)).isTrue();
    }

    @Test
    void namesEveryStoreSoThatAVoterThatOnlyVotedMayLoseItsDisk() {
        create();
        cluster.loses = message -> message instanceof AppendEntries;
        long leader = cluster.awaitLeader();
        long lagging = cluster.follower();
        stop(lagging);
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(2));

        assertSurvivesAWipe(leader, lagging, 6 - leader - lagging);
    }

    @Test
    void afterAForcedMembershipWaitsForEveryVoter() {
        forceNodeOneWithThreeVoters();

        start(1, 2);

        assertWaits("after a forced membership needs every voter that it lists; it waits for node 3. ", 1);
        assertThat(cluster.node(1).health().toString()).doesNotContain(SHORTER_LIST);
        long term = cluster.node(1).status().term();
        cluster.advance(MANY_TIMEOUTS);
        assertThat(cluster.node(1).status().term()).isEqualTo(term);
        cluster.start(3);
        assertThat(cluster.propose(cluster.awaitLeader(), "first")).isCompleted();
    }

    @Test
    void afterAForcedMembershipNamesAVoterThatOnlyVoted() {
        forceNodeOneWithThreeVoters();
        cluster.loses = message ->
                message.to().value() == 3 && (message instanceof AppendEntries || message instanceof Heartbeat);

        start(1, 2, 3);
        cluster.advance(Duration.ofSeconds(5));

        assertThat(cluster.node(2).status().membership().storeOf(NodeId.of(3)))
                .isEqualTo(cluster.node(3).identity().storeId());
        stop(2);
        cluster.loses = message -> false;
        cluster.advance(MANY_TIMEOUTS);
        assertSurvivesAWipe(cluster.awaitLeader(), 2, 4 - cluster.awaitLeader());
    }

    @Test
    void isNotHeldAgainIfRelease8LeftASeatEmpty() {
        create();
        stop(1, 2, 3);
        storeFirstEntryWithoutNodeThree(1);
        storeFirstEntryWithoutNodeThree(2);

        start(1, 2);
        assertThat(cluster.propose(cluster.awaitLeader(), "before")).isCompleted();
        assertThat(cluster.node(1).health().has(Kind.BOOTSTRAP_INCOMPLETE)).isTrue();
        stop(2);
        cluster.start(3);
        assertThat(cluster.propose(cluster.awaitLeader(), "after")).isCompleted();
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.applied(3)).containsExactly("before", "after");
        assertThat(cluster.node(1).health().has(Kind.BOOTSTRAP_INCOMPLETE)).isFalse();
    }

    /** The leader and one follower commit a write. That follower is wiped, and starts beside the stopped one. */
    private void assertSurvivesAWipe(long leader, long stopped, long wiped) {
        assertThat(cluster.propose(leader, "precious")).isCompleted();
        stop(leader, wiped);
        cluster.wipe(wiped);

        start(stopped, wiped);
        cluster.advance(MANY_TIMEOUTS);
        assertThat(cluster.node(stopped).status().leader()).isEmpty();
        cluster.start(leader);
        cluster.advance(MANY_TIMEOUTS);

        assertThat(cluster.applied(stopped)).containsExactly("precious");
    }

    private void assertWaits(String words, long... ids) {
        cluster.advance(MANY_TIMEOUTS);
        for (long id : ids) {
            assertThat(cluster.node(id).status().leader()).isEmpty();
            assertThat(cluster.node(id).health().problems())
                    .filteredOn(problem -> problem.kind() == Kind.AWAITS_MEMBERS)
                    .extracting(Problem::sentence)
                    .singleElement()
                    .asString()
                    .contains(words);
        }
    }

    /** Leaves all nodes stopped, and nodes 2 and 3 empty. */
    private void forceNodeOneWithThreeVoters() {
        create();
        cluster.advance(MANY_TIMEOUTS);
        NodeIdentity identity = cluster.node(1).identity();
        stop(1, 2, 3);
        cluster.wipe(2);
        cluster.wipe(3);
        MemoryStorage store = cluster.stores.get(1L);
        StoredState stored = store.open(identity, SteppedNode.voters(1, 2, 3));
        Membership forced = Membership.ofVoters(List.of(member(1).withStore(identity.storeId()), member(2), member(3)));
        long term = stored.hardState().currentTerm() + 1;
        append(store, EntryRun.of(stored.last().index() + 1, term, EntryKind.MEMBERSHIP, List.of(forced.encode())));
    }

    private void storeFirstEntryWithoutNodeThree(long id) {
        Map<NodeId, Long> stores = Map.of(NodeId.of(1), 11L, NodeId.of(2), 22L, NodeId.of(3), 0L);
        GroupState first = new GroupState(new Levels(6, 1), History.of(7), true, new TreeMap<>(stores));
        MemoryStorage store = new MemoryStorage();
        store.open(new NodeIdentity("test", NodeId.of(id), 11 * id), SteppedNode.voters(1, 2, 3));
        append(store, EntryRun.of(1, 1, EntryKind.NO_OP, List.of(first.encode())));
        cluster.stores.put(id, store);
    }

    private static void append(MemoryStorage store, EntryRun entry) {
        store.writeHardState(new HardState(entry.term(), Optional.empty()));
        store.append(entry);
        store.sync();
        store.close();
    }

    private static Member member(long id) {
        return Member.of(id, "local:" + id);
    }

    private void create() {
        cluster = new SteppedCluster(3, SteppedNode.config().preVote(true).build());
    }

    private void start(long... ids) {
        LongStream.of(ids).forEach(cluster::start);
    }

    private void stop(long... ids) {
        LongStream.of(ids).forEach(cluster::stop);
    }
}
