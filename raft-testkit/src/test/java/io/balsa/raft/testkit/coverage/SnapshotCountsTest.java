package io.balsa.raft.testkit.coverage;

import static io.balsa.raft.cluster.RaftRole.FOLLOWER;
import static io.balsa.raft.cluster.RaftRole.LEADER;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SnapshotCountsTest: For snapshots, a coverage watch counts")
class SnapshotCountsTest {

    private static final NodeId N1 = NodeId.of(1);
    private static final NodeId N2 = NodeId.of(2);
    private static final NodeId N3 = NodeId.of(3);

    private final WatchedCluster cluster = new WatchedCluster();

    private long count(Counter counter) {
        return cluster.count(counter);
    }

    private SnapshotInfo snapshot(long index, long term) {
        return new SnapshotInfo(
                new LogPosition(index, term),
                /* membershipIndex= */ 0,
                cluster.initialMembership,
                /* sizeBytes= */ 20,
                /* checksum= */ 1);
    }

    private InstallSnapshot chunk(long term, NodeId from, SnapshotInfo snapshot, int offset, int length) {
        return new InstallSnapshot(term, from, N3, snapshot, offset, SnapshotBytes.of(ByteBuffer.allocate(length)));
    }

    /** Server 1 leads term 1 and has committed up to this index. */
    private void leaderCommits(long index) {
        cluster.ready(1, LEADER, 1)
                .announcesRole()
                .appends(entries(1, index, 1))
                .commits(index)
                .runWithoutSync();
    }

    @Test
    @DisplayName("snapshots that were taken, and snapshots that were installed")
    void takenAndInstalled() {
        leaderCommits(9);
        RaftCore core = cluster.core(3, 1, 0);
        cluster.watch.onStep(N1, core, new Input.SnapshotTaken(snapshot(5, 1), 0, 0));
        cluster.watch.onStep(N3, core, new Input.SnapshotReceived(snapshot(5, 1)));
        cluster.ready(3, FOLLOWER, 1).installs(snapshot(5, 1)).commits(5).runAndSync();
        cluster.ready(3, FOLLOWER, 1).appends(entries(6, 9, 1)).commits(9).runAndSync();

        assertThat(count(Counter.SNAPSHOTS_TAKEN)).isEqualTo(1);
        assertThat(count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
        assertThat(count(Counter.TRUNCATIONS)).isZero();
    }

    @Test
    @DisplayName("each complete transfer once")
    void sent() {
        SnapshotInfo snapshot = snapshot(5, 1);
        cluster.watch.onSent(chunk(1, N1, snapshot, 0, 0));
        cluster.watch.onSent(chunk(1, N1, snapshot, 0, 10));
        assertThat(count(Counter.SNAPSHOTS_SENT)).isZero();

        cluster.watch.onSent(chunk(1, N1, snapshot, 10, 10));
        cluster.watch.onSent(chunk(1, N1, snapshot, 10, 10)); // resent, as no reply came
        assertThat(count(Counter.SNAPSHOTS_SENT)).isEqualTo(1);
        assertThat(count(Counter.SNAPSHOTS_RESUMED)).isZero();
    }

    @Test
    @DisplayName("transfers resumed by another leader, or after the follower crashed")
    void resumed() {
        SnapshotInfo snapshot = snapshot(5, 1);
        cluster.watch.onSent(chunk(1, N1, snapshot, 0, 5));
        cluster.watch.onSent(chunk(2, N2, snapshot, 5, 5));
        cluster.watch.onSent(chunk(2, N2, snapshot, 10, 5));
        assertThat(count(Counter.SNAPSHOTS_RESUMED)).isEqualTo(1);

        cluster.starts(3, HardState.INITIAL);
        cluster.watch.onSent(chunk(2, N2, snapshot, 15, 5));
        cluster.starts(3, HardState.INITIAL);
        cluster.watch.onSent(chunk(2, N2, snapshot, 0, 5)); // from the beginning
        assertThat(count(Counter.SNAPSHOTS_RESUMED)).isEqualTo(2);
    }

    @Test
    @DisplayName("chunks from an earlier term")
    void stale() {
        RaftCore core = cluster.core(3, 2, 0);
        cluster.watch.onStep(N3, core, new Input.Received(chunk(2, N1, snapshot(5, 1), 0, 5)));
        assertThat(count(Counter.SNAPSHOTS_STALE)).isZero();

        cluster.watch.onStep(N3, core, new Input.Received(chunk(1, N1, snapshot(5, 1), 0, 5)));
        assertThat(count(Counter.SNAPSHOTS_STALE)).isEqualTo(1);
    }

    @Test
    @DisplayName("chunks of the current leader whose snapshot ends before the follower's acknowledged entries")
    void beforeAcknowledgedEntries() {
        RaftCore core = cluster.core(3, 2, 8);
        cluster.watch.onSent(new AppendEntriesAccepted(2, N3, N1, 8));

        cluster.watch.onStep(N3, core, new Input.Received(chunk(2, N1, snapshot(8, 2), 0, 5)));
        cluster.watch.onStep(N3, core, new Input.Received(chunk(1, N2, snapshot(5, 1), 0, 5)));
        assertThat(count(Counter.SNAPSHOTS_BEHIND_TAIL)).isZero();

        cluster.watch.onStep(N3, core, new Input.Received(chunk(2, N1, snapshot(5, 2), 0, 5)));
        assertThat(count(Counter.SNAPSHOTS_BEHIND_TAIL)).isEqualTo(1);
    }

    @Test
    @DisplayName("chunks whose snapshot ends within the follower's acknowledged but uncommitted entries")
    void withinUncommittedEntries() {
        RaftCore core = cluster.core(3, 2, 8);
        cluster.watch.onSent(new AppendEntriesAccepted(2, N3, N1, 8));
        Input chunk = new Input.Received(chunk(2, N1, snapshot(5, core.termAt(5)), 0, 5));

        cluster.watch.onStep(N3, core, chunk);
        core.step(chunk);
        cluster.watch.onStep(N3, core, chunk);

        assertThat(count(Counter.SNAPSHOTS_BEHIND_TAIL)).isEqualTo(2);
        assertThat(count(Counter.SNAPSHOTS_INSIDE_TAIL)).isEqualTo(1);
    }

    @Test
    @DisplayName("snapshots whose receiver has a longer log, or a log that conflicts with the committed one")
    void classifiesTheReceiversLog() {
        leaderCommits(9);
        cluster.watch.onStep(N3, cluster.core(3, 1, 3), new Input.SnapshotReceived(snapshot(5, 1)));
        assertThat(count(Counter.SNAPSHOTS_ON_LONGER_LOG)).isZero();
        assertThat(count(Counter.SNAPSHOTS_ON_CONFLICTING_LOG)).isZero();

        cluster.watch.onStep(N3, cluster.core(3, 1, 8), new Input.SnapshotReceived(snapshot(5, 1)));
        assertThat(count(Counter.SNAPSHOTS_ON_LONGER_LOG)).isEqualTo(1);
        assertThat(count(Counter.SNAPSHOTS_ON_CONFLICTING_LOG)).isZero();

        cluster.watch.onStep(N3, cluster.core(3, 2, 3), new Input.SnapshotReceived(snapshot(5, 1)));
        cluster.watch.onStep(N3, cluster.core(3, 2, 8), new Input.SnapshotReceived(snapshot(5, 1)));
        assertThat(count(Counter.SNAPSHOTS_ON_LONGER_LOG)).isEqualTo(2);
        assertThat(count(Counter.SNAPSHOTS_ON_CONFLICTING_LOG)).isEqualTo(2);
    }

    @Test
    @DisplayName("crashes after a snapshot is durable and before the log is compacted")
    void beforeTruncation() {
        long trailingEntries = RaftConfig.defaults().snapshots().trailingEntries();
        leaderCommits(trailingEntries + 9);
        SnapshotInfo snapshot = snapshot(trailingEntries + 9, 1);
        cluster.watch.onSnapshotPublished(N1, snapshot);
        cluster.watch.onStep(N1, cluster.core(1, 1, 0), new Input.SnapshotTaken(snapshot, trailingEntries, 0));
        cluster.ready(1, LEADER, 1).compactsTo(9).commits(trailingEntries + 9).runWithoutSync();
        assertThat(cluster.watch.isLogTruncationPending(N1)).isTrue();
        cluster.watch.onLogPrefixDropped(N1);
        cluster.watch.onCrash(N1);
        cluster.watch.onSnapshotPublished(N2, snapshot(9, 1)); // too few entries for a compaction
        cluster.watch.onCrash(N2);
        assertThat(count(Counter.CRASHES_BEFORE_LOG_TRUNCATION)).isZero();

        cluster.watch.onSnapshotPublished(N1, snapshot);
        cluster.watch.onCrash(N1);
        assertThat(count(Counter.CRASHES_BEFORE_LOG_TRUNCATION)).isEqualTo(1);
    }

    @Test
    @DisplayName("no lost suffix when a restart begins after a snapshot")
    void restarts() {
        leaderCommits(9);
        cluster.startsAfter(3, snapshot(5, 1), new HardState(1, Optional.empty()), entries(6, 9, 1));

        assertThat(count(Counter.RESTARTS_LOST_SUFFIX)).isZero();
        assertThat(count(Counter.RESTARTS)).isEqualTo(1);
    }

    @Test
    @DisplayName("refusals and lease reads")
    void reportedEvents() {
        cluster.watch.onAdminRequestRefused(ChangeRefusal.SNAPSHOT_IN_PROGRESS);
        cluster.watch.onLeaseRead();

        assertThat(cluster.watch.coverage().of(Mark.CHANGE_REFUSAL_SNAPSHOT_IN_PROGRESS))
                .isEqualTo(1);
        assertThat(count(Counter.READS_BY_LEASE)).isEqualTo(1);
    }
}
