package io.balsa.raft.testkit.coverage;

import static io.balsa.raft.cluster.RaftRole.CANDIDATE;
import static io.balsa.raft.cluster.RaftRole.FOLLOWER;
import static io.balsa.raft.cluster.RaftRole.LEADER;
import static io.balsa.raft.testkit.coverage.WatchedCluster.TIMEOUT;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("CoverageWatchTest: A coverage watch counts")
class CoverageWatchTest {

    private static final NodeId N1 = NodeId.of(1);
    private static final NodeId N2 = NodeId.of(2);
    private static final NodeId N3 = NodeId.of(3);

    private final WatchedCluster cluster = new WatchedCluster();

    private long count(Counter counter) {
        return cluster.count(counter);
    }

    @Test
    @DisplayName("elections that were won, and candidacies that ended without a win")
    void elections() {
        cluster.ready(1, CANDIDATE, 1).announcesRole().runWithoutSync();
        cluster.ready(1, CANDIDATE, 2).announcesRole().runWithoutSync();
        cluster.ready(1, LEADER, 2).announcesRole().runWithoutSync();
        cluster.ready(2, CANDIDATE, 3).announcesRole().runWithoutSync();
        cluster.ready(2, FOLLOWER, 3).announcesRole().runWithoutSync();

        assertThat(count(Counter.ELECTIONS_WON)).isEqualTo(1);
        assertThat(count(Counter.ELECTIONS_LOST)).isEqualTo(2);
    }

    @Test
    @DisplayName("a split vote if a voter had voted for another candidate and the term had no winner")
    void splitVotes() {
        for (long term : new long[] {1, 2}) {
            cluster.ready(1, CANDIDATE, term)
                    .votes(term, NodeId.of(1))
                    .announcesRole()
                    .runAndSync();
            cluster.ready(2, CANDIDATE, term)
                    .votes(term, NodeId.of(2))
                    .announcesRole()
                    .runAndSync();
            cluster.watch.onSent(new RequestVoteReply(term, N1, N2, /* granted= */ false));
            cluster.watch.onSent(new RequestVoteReply(term, N2, N1, /* granted= */ false));
        }
        cluster.ready(1, LEADER, 2).announcesRole().runWithoutSync();
        // Server 3 refuses without having voted.
        cluster.watch.onSent(new RequestVoteReply(2, N3, N2, /* granted= */ false));
        cluster.watch.finish();

        assertThat(count(Counter.SPLIT_VOTES)).isEqualTo(1);
    }

    @Test
    @DisplayName("a leader that steps down in its own term as a CheckQuorum step-down")
    void checkQuorum() {
        cluster.ready(1, LEADER, 1).announcesRole().runWithoutSync();
        cluster.ready(1, FOLLOWER, 1).announcesRole().runWithoutSync();
        cluster.ready(2, LEADER, 2).announcesRole().runWithoutSync();
        cluster.ready(2, FOLLOWER, 3).announcesRole().runWithoutSync();

        assertThat(count(Counter.CHECK_QUORUM_STEP_DOWNS)).isEqualTo(1);
    }

    @Test
    @DisplayName("a leader change with proposals in flight, whether the old leader crashed, stepped down or continues")
    void changesInFlight() {
        cluster.ready(1, LEADER, 1)
                .announcesRole()
                .notifies(new CoreEvent.Appended(/* batch= */ 1, /* firstIndex= */ 1, /* term= */ 1, /* count= */ 2))
                .runWithoutSync();
        cluster.ready(2, LEADER, 2)
                .announcesRole()
                .notifies(new CoreEvent.Appended(/* batch= */ 1, /* firstIndex= */ 3, /* term= */ 2, /* count= */ 1))
                .runWithoutSync(); // server 1 keeps leading
        cluster.watch.onCrash(N2);
        cluster.ready(3, LEADER, 3)
                .announcesRole()
                .notifies(new CoreEvent.Appended(/* batch= */ 1, /* firstIndex= */ 4, /* term= */ 3, /* count= */ 1))
                .runWithoutSync(); // server 2 has crashed
        cluster.ready(3, LEADER, 3).commits(4).runWithoutSync();
        cluster.ready(4, LEADER, 4)
                .announcesRole()
                .notifies(new CoreEvent.Appended(/* batch= */ 1, /* firstIndex= */ 5, /* term= */ 4, /* count= */ 1))
                .runWithoutSync(); // nothing was in flight
        cluster.ready(4, FOLLOWER, 5).announcesRole().runWithoutSync();
        cluster.ready(5, LEADER, 6).announcesRole().runWithoutSync(); // server 4 has stepped down

        assertThat(count(Counter.LEADER_CHANGES_IN_FLIGHT)).isEqualTo(3);
    }

    @Test
    @DisplayName("truncations, and long truncations separately, but not appends")
    void truncations() {
        cluster.ready(1, FOLLOWER, 1).appends(entries(1, 12, 1)).runWithoutSync();
        cluster.ready(1, FOLLOWER, 1).appends(entries(13, 14, 1)).runWithoutSync();
        cluster.ready(1, FOLLOWER, 2).appends(entries(14, 14, 2)).runWithoutSync();
        cluster.ready(1, FOLLOWER, 3).appends(entries(3, 3, 3)).runWithoutSync();

        assertThat(count(Counter.TRUNCATIONS)).isEqualTo(2);
        assertThat(count(Counter.LONG_TRUNCATIONS)).isEqualTo(1);
    }

    @Test
    @DisplayName("entries of earlier terms that are committed indirectly")
    void committedIndirectly() {
        cluster.ready(1, LEADER, 3)
                .appends(entries(1, 2, 1))
                .appends(entries(3, 3, 2))
                .appends(entries(4, 4, 3))
                .runWithoutSync();
        cluster.ready(1, LEADER, 3).commits(4).runWithoutSync();
        cluster.ready(2, FOLLOWER, 3).commits(4).runWithoutSync();

        assertThat(count(Counter.COMMITTED_INDIRECTLY)).isEqualTo(3);
    }

    @Test
    @DisplayName("the Raft paper's figure 8 (an entry on a majority is overwritten) once, not once per server")
    void figure8() {
        for (long id : new long[] {1, 2, 3}) {
            cluster.ready(id, FOLLOWER, 4)
                    .appends(entries(1, 1, 1))
                    .appends(entries(2, 2, 2))
                    .runAndSync();
        }
        cluster.ready(2, FOLLOWER, 5).appends(entries(2, 2, 3)).runAndSync();
        cluster.ready(3, FOLLOWER, 5).appends(entries(2, 2, 3)).runAndSync();

        assertThat(count(Counter.FIGURE_8)).isEqualTo(1);
    }

    @Test
    @DisplayName("no figure 8 unless the entry was durable on a majority of the servers at the same time")
    void notFigure8() {
        cluster.ready(1, FOLLOWER, 4).appends(entries(1, 1, 2)).runAndSync();
        cluster.ready(2, FOLLOWER, 4).appends(entries(1, 1, 2)).runAndSync();
        cluster.ready(4, FOLLOWER, 4).appends(entries(1, 1, 2)).runWithoutSync();
        cluster.ready(2, FOLLOWER, 5).appends(entries(1, 1, 3)).runAndSync();
        cluster.ready(3, FOLLOWER, 4).appends(entries(1, 1, 2)).runAndSync();
        cluster.ready(3, FOLLOWER, 5).appends(entries(1, 1, 3)).runAndSync();

        assertThat(count(Counter.FIGURE_8)).isZero();
    }

    @Test
    @DisplayName("messages by how many terms the receiver is ahead of them")
    void lateness() {
        RaftCore core = cluster.core(1, 3, 0);
        for (long term : new long[] {3, 2, 1}) {
            cluster.step(core, new Input.Received(new Heartbeat(term, N2, N1, 0, 1)));
        }

        assertThat(count(Counter.MESSAGES_A_TERM_LATE)).isEqualTo(2);
        assertThat(count(Counter.MESSAGES_TERMS_LATE)).isEqualTo(1);
        assertThat(cluster.watch.coverage().of(Mark.RECEIVED_HEARTBEAT)).isEqualTo(3);
    }

    @Test
    @DisplayName("refused pre-votes by reason, if only one reason applies")
    void preVotes() {
        RaftCore core = cluster.core(1, 3, 5);
        cluster.step(core, new Input.Received(new PreVote(2, N3, N1, new LogPosition(9, 3)))); // an old term
        cluster.step(core, new Input.Received(new PreVote(3, N3, N1, new LogPosition(9, 3)))); // granted
        cluster.step(core, new Input.Received(new PreVote(3, N3, N1, new LogPosition(4, 3)))); // a shorter log
        cluster.step(core, new Input.Received(new Heartbeat(3, N2, N1, 0, 1)));
        cluster.step(core, new Input.Received(new PreVote(3, N3, N1, new LogPosition(9, 3)))); // a leader is alive

        assertThat(count(Counter.PRE_VOTES_REFUSED_LOG_BEHIND)).isEqualTo(1);
        assertThat(count(Counter.PRE_VOTES_REFUSED_LEADER_ALIVE)).isEqualTo(1);
    }

    @Test
    @DisplayName("timers that fire more than an election timeout late")
    void lateTimers() {
        RaftCore core = cluster.core(1, 3, 0);
        long due = core.nextDeadlineNanos();
        cluster.step(core, new Input.TimePassed(due));
        cluster.step(core, new Input.TimePassed(core.nextDeadlineNanos() + TIMEOUT));
        assertThat(count(Counter.LATE_TIMERS)).isZero();

        cluster.step(core, new Input.TimePassed(core.nextDeadlineNanos() + TIMEOUT + 1));
        assertThat(count(Counter.LATE_TIMERS)).isEqualTo(1);
    }

    @Test
    @DisplayName("leader pauses longer than the followers' election timeout")
    void pauses() {
        cluster.ready(1, LEADER, 1).announcesRole().runWithoutSync();
        cluster.watch.onPaused(N1, TIMEOUT);
        cluster.watch.onPaused(N2, TIMEOUT + 1);
        cluster.watch.onPaused(N1, TIMEOUT + 1);

        assertThat(count(Counter.LEADER_PAUSES)).isEqualTo(1);
    }

    @Test
    @DisplayName("restarts, and those that lost unsynced writes")
    void restarts() {
        EntryRun synced = entries(1, 1, 1);
        EntryRun lost = entries(2, 3, 1);
        cluster.ready(1, FOLLOWER, 1).appends(synced).runWithoutSync();
        cluster.watch.onWritten(N1, synced);
        cluster.watch.onDurable(N1, 1);
        cluster.starts(1, HardState.INITIAL, synced);
        cluster.watch.onWritten(N1, lost);
        cluster.starts(1, HardState.INITIAL, synced, lost);
        assertThat(count(Counter.RESTARTS_LOST_SUFFIX)).isZero();

        cluster.watch.onWritten(N1, lost);
        cluster.starts(1, HardState.INITIAL, synced);
        assertThat(count(Counter.RESTARTS_LOST_SUFFIX)).isEqualTo(1);
        assertThat(count(Counter.RESTARTS)).isEqualTo(3);
    }

    @Test
    @DisplayName("crashes between the write of a term and that of the same batch's entries")
    void betweenWrites() {
        HardState state = new HardState(1, Optional.of(N2));
        cluster.ready(1, FOLLOWER, 1)
                .votes(1, NodeId.of(2))
                .appends(entries(1, 1, 1))
                .runWithoutSync();
        cluster.watch.onCrash(N1); // before both writes
        cluster.ready(1, FOLLOWER, 1)
                .votes(1, NodeId.of(2))
                .appends(entries(1, 1, 1))
                .runWithoutSync();
        cluster.watch.onWritten(N1, state);
        cluster.watch.onWritten(N1, entries(1, 1, 1));
        cluster.watch.onCrash(N1); // after both writes
        cluster.starts(1, state, entries(1, 1, 1));
        assertThat(count(Counter.CRASHES_BETWEEN_WRITES)).isZero();

        cluster.ready(1, FOLLOWER, 2)
                .votes(2, NodeId.of(2))
                .appends(entries(2, 2, 2))
                .runWithoutSync();
        cluster.watch.onWritten(N1, state);
        cluster.watch.onCrash(N1);
        assertThat(count(Counter.CRASHES_BETWEEN_WRITES)).isEqualTo(1);
    }
}
