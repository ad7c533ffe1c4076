package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers 1 and 2 are in the main sites, and server 3 only breaks ties. */
class PreferredLeaderTest {

    private SteppedCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Tag("long")
    void withoutTheSettingALeaderKeepsItsPlace() {
        start(false, 9, 5);

        cluster.stop(1);
        advance(10);
        cluster.start(1);
        advance(120);

        assertThat(cluster.awaitLeader()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void theLeadershipReturnsOnceARestartedVoterHasStayedReady() {
        start(true, 9, 5);

        cluster.stop(1);
        advance(10);
        cluster.start(1);
        advance(10);
        assertThat(cluster.awaitLeader()).isEqualTo(2);
        advance(10);

        assertThat(cluster.awaitLeader()).isEqualTo(1);
        long term = term();
        advance(120);
        assertThat(term()).isEqualTo(term);
    }

    @Test
    @Tag("long")
    void aTieBreakerLeadsOnlyUntilAnotherVoterHasItsLog() {
        start(true, 9, 9);
        long first = cluster.awaitLeader();
        long second = 3 - first;
        cluster.loses =
                message -> message instanceof AppendEntries && message.to().value() == second;
        assertThat(cluster.propose(first, "a")).isCompleted();
        cluster.stop(first);
        cluster.loses = message -> false;
        assertThat(cluster.awaitLeader()).isEqualTo(3);

        advance(3);

        assertThat(cluster.awaitLeader()).isEqualTo(second);
        assertThat(cluster.applied(second)).containsExactly("a");
    }

    @Tag("long")
    @Test
    void aVoterThatFlapsStopsAttractingTheLeadership() {
        start(true, 9, 5);
        long term = term();

        for (int i = 0; i < 12; i++) {
            cluster.stop(1);
            advance(5);
            cluster.start(1);
            advance(20);
        }

        assertThat(term() - term).as("lost, returned once, and lost again").isEqualTo(3);
        advance(480);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void cleanDeploymentsDoNotLengthenTheWait() {
        start(true, 9, 5);

        for (int i = 0; i < 5; i++) {
            var _ = cluster.node(1).transferLeadership(2);
            advance(2);
            cluster.stop(1);
            advance(2);
            cluster.start(1);
            advance(10);
            assertThat(cluster.awaitLeader()).isEqualTo(2);
            advance(10);

            assertThat(cluster.awaitLeader()).as("after deployment %d", i).isEqualTo(1);
        }
    }

    @Test
    void aSlowCommandOnAllNodesDoesNotKeepTheLeadershipAway() {
        start(true, 9, 5);
        var _ = cluster.node(1).transferLeadership(2);
        advance(1);

        for (int i = 0; i < 3; i++) {
            stall(2, 3, 1, 2, 3);
            advance(4);
        }

        assertThat(cluster.awaitLeader()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aVoterThatAloneKeepsFallingBehindIsNotAsked() {
        start(true, 9, 5);
        var _ = cluster.node(1).transferLeadership(2);
        advance(1);
        long term = term();

        for (int i = 0; i < 10; i++) {
            stall(2, 3, 1);
            advance(4);
        }

        assertThat(term()).isEqualTo(term);
    }

    @Test
    @Tag("long")
    void aVoterThatKeepsStallingAsTheLeaderIsAskedLessAndLessOften() {
        start(true, 9, 5);
        int stalls = 0;

        for (int second = 0; second < 200; second++) {
            if (cluster.awaitLeader() == 1) {
                stall(1, 8, 1);
                stalls++;
            }
            advance(1);
        }

        assertThat(stalls).isBetween(2, 5);
    }

    /** Proposes a command that takes these servers this many seconds. */
    private void stall(long leader, int seconds, long... ids) {
        LongStream.of(ids).forEach(id -> cluster.server(id).agents.block("apply"));
        var _ = cluster.propose(leader, "slow");
        advance(seconds);
        LongStream.of(ids).forEach(id -> cluster.server(id).agents.unblock("apply"));
    }

    @Test
    void aVoterThatIsBehindIsNotAsked() {
        start(true, 0, 0);
        long leader = cluster.awaitLeader();
        long follower = cluster.follower();
        cluster.server(follower).agents.block("apply");
        assertThat(cluster.propose(leader, "a")).isCompleted();
        advance(2);

        var _ = cluster.node(leader).membership().setPriority(follower, 9);
        advance(30);
        assertThat(cluster.sent(TimeoutNow.class)).isEmpty();
        cluster.server(follower).agents.unblock("apply");
        advance(3);

        assertThat(cluster.awaitLeader()).isEqualTo(follower);
    }

    @Tag("long")
    @Test
    void aVoterThatNeverTakesOverPausesWritesLessAndLessOften() {
        start(true, 0, 0);
        long leader = cluster.awaitLeader();
        cluster.loses = TimeoutNow.class::isInstance;
        var _ = cluster.node(leader).membership().setPriority(cluster.follower(), 9);

        int refused = 0;
        for (int second = 0; second < 300; second++) {
            refused += cluster.propose(leader, "a").isCompletedExceptionally() ? 1 : 0;
            advance(1);
        }

        assertThat(refused).isBetween(1, 5);
    }

    @Tag("long")
    @Test
    void aVoterThatDeposesTheLeaderButCannotWinIsAskedLessAndLessOften() {
        cluster = new SteppedCluster(
                5, SteppedNode.config().transferToPreferred(true).build());
        long leader = cluster.awaitLeader();
        long preferred = cluster.follower();
        cluster.loses =
                message -> message.from().value() == preferred && message.to().value() != leader;
        var unused = cluster.node(leader).membership().setPriority(leader, 5);
        advance(1);
        unused = cluster.node(leader).membership().setPriority(preferred, 9);

        advance(300);

        assertThat(cluster.sent(TimeoutNow.class))
                .filteredOn(request -> request.to().value() == preferred)
                .extracting(TimeoutNow::term)
                .satisfies(terms -> assertThat(Set.copyOf(terms)).hasSizeBetween(2, 6));
    }

    private void start(boolean yields, int firstPriority, int secondPriority) {
        Membership voters = Membership.ofVoters(List.of(
                Member.of(1, "server1").withPriority(firstPriority),
                Member.of(2, "server2").withPriority(secondPriority),
                Member.of(3, "server3")));
        cluster = new SteppedCluster(
                voters, SteppedNode.config().transferToPreferred(yields).build());
        advance(10);
    }

    private long term() {
        return cluster.node(3).status().term();
    }

    private void advance(int seconds) {
        cluster.advance(Duration.ofSeconds(seconds));
    }
}
