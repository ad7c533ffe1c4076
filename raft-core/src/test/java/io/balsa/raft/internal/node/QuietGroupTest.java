package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.WatchDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that requests to a group without other traffic do not wait for a heartbeat. No heartbeat falls due in these tests. */
final class QuietGroupTest {

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(
            3,
            SteppedNode.config()
                    .forwardProposals(true)
                    .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                    .build());

    private long leader;
    private long follower;

    @BeforeEach
    void elect() {
        leader = cluster.awaitLeader();
        follower = cluster.follower();
        cluster.advance(Duration.ofSeconds(5));
        cluster.sent.clear();
    }

    @Test
    void aForwardedCommandCompletes() {
        CompletableFuture<Applied> command = cluster.propose(follower, "x");

        assertThat(command).isCompleted();
        assertThat(cluster.applied(follower)).containsExactly("x");
    }

    @Test
    void aLocalReadOnAFollowerReachesACommittedIndex() {
        CompletableFuture<Boolean> read =
                readOnFollower(cluster.propose(leader, "x").join().index());

        passInquiryDelay();

        assertThat(read).isCompleted();
        assertThat(cluster.applied(follower)).containsExactly("x");
    }

    @Test
    void aLocalReadAsksNothingIfNewEntriesBringItsCommit() {
        CompletableFuture<Boolean> read =
                readOnFollower(cluster.propose(leader, "x").join().index());

        assertThat(cluster.propose(leader, "y")).isCompleted();
        passInquiryDelay();

        assertThat(read).isCompleted();
        assertThat(cluster.sent(ReadRequest.class)).isEmpty();
    }

    @Test
    void aLocalReadOfAFutureIndexAsksOnceAndKeepsWaiting() {
        CompletableFuture<Boolean> read = readOnFollower(1000);

        passInquiryDelay();
        passInquiryDelay();

        assertThat(read).isNotDone();
        assertThat(cluster.sent(ReadRequest.class)).hasSize(1);
    }

    @Test
    void localReadsAskASilentLeaderOnce() {
        cluster.loses = message -> message instanceof ReadRequest;
        CompletableFuture<Boolean> first = readOnFollower(1000);
        passInquiryDelay();

        CompletableFuture<Boolean> second = readOnFollower(1001);
        passInquiryDelay();

        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        assertThat(cluster.sent(ReadRequest.class)).hasSize(1);
    }

    @Test
    void aWatchOnAFollowerSeesAChange() {
        CompletableFuture<Optional<byte[]>> watch = watchOnFollower();

        assertThat(cluster.propose(leader, "x")).isCompleted();
        passInquiryDelay();

        assertThat(watch).isCompletedWithValueMatching(answer -> answer.orElseThrow().length == 1);
    }

    @Test
    void aWatchOnAFollowerAsksLessOftenUntilItsEntryCommits() {
        CompletableFuture<Optional<byte[]>> watch = watchOnFollower();
        cluster.loses = message -> message instanceof AppendEntriesAccepted;
        CompletableFuture<Applied> command = cluster.propose(leader, "x");

        for (int i = 0; i < 16; i++) {
            passInquiryDelay();
        }

        assertThat(command).isNotDone();
        assertThat(watch).isNotDone();
        assertThat(cluster.sent(ReadRequest.class)).hasSize(4); // after 2, 6, 14 and 30 ms
    }

    @Test
    void aFollowerWithoutWatchesAsksNothing() {
        assertThat(cluster.propose(leader, "x")).isCompleted();

        passInquiryDelay();

        assertThat(cluster.sent(ReadRequest.class)).isEmpty();
    }

    /** Starts a watch whose result has one byte per applied command. */
    private CompletableFuture<Optional<byte[]>> watchOnFollower() {
        QueryHandler count = query -> new byte[cluster.applied(follower).size()];
        CompletableFuture<Optional<byte[]>> watch = NodeAccess.of(cluster.node(follower))
                .awaitDigestChange(Optional.of(count), new byte[0], WatchDigest.of(new byte[0]), Duration.ofHours(1));
        cluster.settle();
        assertThat(watch).isNotDone();
        cluster.sent.clear();
        return watch;
    }

    private CompletableFuture<Boolean> readOnFollower(long minIndex) {
        CompletableFuture<Boolean> read = cluster.node(follower).read(ReadPolicy.LOCAL, minIndex, () -> true);
        cluster.settle();
        return read;
    }

    private void passInquiryDelay() {
        cluster.pause(Duration.ofMillis(2));
        cluster.server(follower).agents.step("consensus");
        cluster.settle();
    }

    @Test
    void aNewVoterReceivesASnapshotAndIsPromoted() {
        cluster.server(leader).recorder.takesSnapshots = true;
        assertThat(cluster.propose(leader, "x")).isCompleted();
        CompletableFuture<?> compaction = cluster.server(leader).node.compact();
        cluster.start(4);
        assertThat(compaction).isCompleted();

        CompletableFuture<Membership> added = cluster.node(leader).membership().addVoter(4, "local:4");
        cluster.settle();
        cluster.advance(Duration.ofMillis(100)); // the next heartbeat's reply says that the restore has ended

        assertThat(added).isCompleted();
        assertThat(cluster.sent(InstallSnapshot.class)).isNotEmpty();
    }
}
