package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.StoreOrigin;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("UnnamedVotersTest: Marked stores whose first entry, from an earlier release, names no store")
final class UnnamedVotersTest {

    private static final Duration MANY_TIMEOUTS = Duration.ofSeconds(20);
    private static final HardState FOLLOWED = new HardState(1, Optional.empty());

    @AutoClose
    private SteppedCluster cluster;

    private Membership voters;
    private GroupState firstEntry;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aLoneVoterLeadsIfItHasCampaigned(long term) {
        prepare(1);
        startOriginal(1, new HardState(term, Optional.of(NodeId.of(1))));

        assertThat(cluster.propose(cluster.awaitLeader(), "first")).isCompleted();
        cluster.stop(1);
        cluster.start(1);
        assertThat(cluster.awaitLeader()).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aLoneVoterWaitsIfTheEntryMayBeACopy(long term) {
        prepare(1);
        startOriginal(1, new HardState(term, Optional.empty()));

        cluster.advance(MANY_TIMEOUTS);
        assertThat(cluster.node(1).status().isLeader()).isFalse();
        assertThat(cluster.node(1).status().lastIndex()).isOne();
    }

    @Test
    void electALeaderOnceAllVotersRun() {
        prepare(3);
        startOriginal(1, FOLLOWED, "acknowledged");
        startOriginal(2, FOLLOWED, "acknowledged");
        assertNoCampaign();
        assertThat(cluster.node(1).health().problems().toString())
                .contains("that node 3, for which the election waits, runs this release");

        startOriginal(3, FOLLOWED);
        assertAllApplyTheAcknowledgedCommand();

        cluster.stop(cluster.awaitLeader());
        cluster.advance(MANY_TIMEOUTS);
        assertThat(cluster.propose(cluster.awaitLeader(), "later")).isCompleted();
    }

    @Test
    void electTheOnlyVoterThatHasTheFirstEntry() {
        prepare(3);
        cluster.loses =
                message -> message instanceof PreVote preVote && preVote.last().index() == 0;
        startOriginal(1, FOLLOWED);
        cluster.start(2);
        cluster.start(3);

        assertThat(cluster.awaitLeader()).isOne();
    }

    @Test
    void electALeaderIfOnlyALateStarterHasTheLastEntry() {
        prepare(3);
        startOriginal(1, FOLLOWED, "acknowledged");
        startOriginal(2, FOLLOWED);
        startCopy(3, "acknowledged", "never committed");

        assertAllApplyTheAcknowledgedCommand();
    }

    @Test
    void electALateStarterWithTheLongestLogBesideAWipedVoter() {
        prepare(3);
        startCopy(2, "acknowledged");
        cluster.start(3);
        assertNoCampaign();

        startOriginal(1, FOLLOWED);
        assertAllApplyTheAcknowledgedCommand();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("long")
    void doNotOutvoteALongerLogWithAPartialCopy(long longest) {
        prepare(3);
        cluster.loses = message -> message instanceof PreVote && message.from().value() == longest;
        startCopy(longest, "acknowledged");
        startOriginal(1 + longest % 3, FOLLOWED);
        startCopy(1 + (longest + 1) % 3);
        cluster.advance(MANY_TIMEOUTS);

        cluster.loses = message -> false;
        assertAllApplyTheAcknowledgedCommand();
    }

    @Test
    void doNotTakeAnEmptyVoterForAnOriginalStore() {
        prepare(3);
        startCopy(1, "acknowledged");
        startCopy(2);
        cluster.start(3);

        assertNoCampaign();
    }

    @Test
    void doNotCampaignIfEveryLogIsACopy() {
        prepare(3);
        LongStream.of(1, 2, 3).forEach(this::startCopy);

        assertNoCampaign();
    }

    private void assertNoCampaign() {
        cluster.advance(MANY_TIMEOUTS);
        assertThat(cluster.sent(PreVote.class))
                .noneMatch(preVote -> preVote.last().index() > 0);
        assertThat(cluster.sent(AppendEntries.class)).isEmpty();
    }

    private void assertAllApplyTheAcknowledgedCommand() {
        cluster.awaitLeader();
        cluster.advance(MANY_TIMEOUTS);
        LongStream.of(1, 2, 3).forEach(id -> assertThat(cluster.applied(id)).startsWith("acknowledged"));
    }

    /** Takes a first entry from a real bootstrap, then stops and wipes all nodes. */
    private void prepare(int size) {
        voters = SteppedNode.voters(LongStream.rangeClosed(1, size).toArray());
        cluster = new SteppedCluster(voters, SteppedNode.config().preVote(true).build());
        EntryRun first = cluster.stores
                .get(cluster.awaitLeader())
                .read(1, 1, Integer.MAX_VALUE)
                .get(0);
        firstEntry = GroupState.decode(first.payload(1)).withInitialStores(Collections.emptySortedMap());
        for (long id = 1; id <= size; id++) {
            cluster.stop(id);
            cluster.wipe(id);
        }
        cluster.sent.clear();
    }

    /** Starts a store that took part in the bootstrap. */
    private void startOriginal(long id, HardState hardState, String... commands) {
        start(id, 0, hardState, commands);
    }

    /** Starts a store that heard of the committed history while it was empty. */
    private void startCopy(long id, String... commands) {
        start(id, firstEntry.history().id(), FOLLOWED, commands);
    }

    private void start(long id, long heardOf, HardState hardState, String... commands) {
        NodeId self = NodeId.of(id);
        MemoryStorage store = new MemoryStorage();
        NodeIdentity identity = new NodeIdentity("test", self, storeId(id));
        store.open(identity, StoreMark.write(voters, identity, new StoreOrigin(true, heardOf)));
        store.writeHardState(hardState);
        store.append(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(firstEntry.encode())));
        for (int i = 0; i < commands.length; i++) {
            store.append(EntryRun.of(2 + i, 1, EntryKind.COMMAND, List.of(SteppedNode.bytes(commands[i]))));
        }
        store.sync();
        store.close();
        cluster.stores.put(id, store);
        cluster.start(id);
    }

    private static long storeId(long id) {
        return 70 + id;
    }
}
