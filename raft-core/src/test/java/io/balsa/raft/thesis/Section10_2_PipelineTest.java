package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.acknowledge;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.propose;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A leader of three servers that pipelines entries to its followers, and backtracks when messages are lost. */
@DisplayName("Section10_2_PipelineTest: Section 10.2: a leader")
class Section10_2_PipelineTest {

    private static List<AppendEntries> sentToTwo(TestServer leader) {
        return leader.takeSent(AppendEntries.class).stream()
                .filter(request -> request.to().equals(TWO))
                .toList();
    }

    /** One heartbeat interval in which server 2 replies. */
    private static void advanceOneHeartbeat(TestServer leader) {
        leader.advanceTime(Setup.HEARTBEAT);
        Heartbeat last = leader.takeSent(Heartbeat.class).get(0);
        leader.receive(new HeartbeatReply(last.term(), TWO, ONE, last.round()));
    }

    private static void reject(TestServer leader, long index, LogPosition hint) {
        leader.receive(new AppendEntriesRejected(leader.core().currentTerm(), TWO, ONE, index, hint));
    }

    @Test
    @DisplayName("sends only one message until it knows where the logs match")
    void probes() {
        TestServer leader = Setup.cluster(3).log(1).candidate(1);
        leader.takeSent();
        leader.receive(new RequestVoteReply(2, TWO, ONE, /* granted= */ true));

        propose(leader, "x");
        propose(leader, "y");

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(1, 1));
    }

    @Test
    @DisplayName("sends the next entries before the last ones are acknowledged")
    void pipelines() {
        TestServer leader = Setup.cluster(3).leader(1);

        propose(leader, "x");
        propose(leader, "y");

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(1, 2), at(2, 2));
    }

    @Test
    @DisplayName("limits the messages in flight to one follower")
    void boundsMessages() {
        TestServer leader =
                Setup.cluster(3).maxBatchBytes(1).inflight(2, 1 << 20).leader(1);

        propose(leader, "a", "b", "c", "d");
        int first = sentToTwo(leader).size();
        acknowledge(leader, 2, 2);

        assertThat(first).isEqualTo(2);
        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(4L);
    }

    @Test
    @DisplayName("limits the bytes in flight to one follower; only the last message may exceed the limit")
    void boundsBytes() {
        TestServer leader = Setup.cluster(3).maxBatchBytes(1).inflight(100, 50).leader(1);

        propose(leader, "a", "b", "c", "d");
        int first = sentToTwo(leader).size();
        acknowledge(leader, 2, 3);

        assertThat(first).isEqualTo(2);
        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(4L, 5L);
    }

    @Test
    @DisplayName("limits the entries in flight to one follower, even if they were appended together")
    void boundsEntries() {
        TestServer leader = Setup.cluster(3)
                .inflight(new SendWindow(/* maxMessages= */ 100, /* maxEntries= */ 3, /* maxBytes= */ 1 << 20))
                .leader(1);

        propose(leader, "a", "b", "c", "d", "e");
        List<AppendEntries> first = sentToTwo(leader);
        acknowledge(leader, 2, 3);

        assertThat(first).extracting(AppendEntries::runs).containsExactly(List.of(run(2, 2, "a", "b", "c")));
        assertThat(sentToTwo(leader)).extracting(AppendEntries::runs).containsExactly(List.of(run(5, 2, "d", "e")));
    }

    @Test
    @DisplayName("also limits the entries in flight when it reads old ones from the disk")
    void boundsOldEntries() {
        TestServer leader = Setup.cluster(3)
                .inflight(new SendWindow(/* maxMessages= */ 100, /* maxEntries= */ 2, /* maxBytes= */ 1 << 20))
                .log(1, 1, 1, 1, 1)
                .newlyElected(1);
        leader.takeSent();

        reject(leader, 5, at(1, 1));
        List<Load> loads = leader.loads();
        leader.completeLoads();

        assertThat(loads)
                .containsExactly(new Load.Entries(TWO, /* fromIndex= */ 2, /* toIndex= */ 3, /* maxBytes= */ 1 << 10));
        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(3L);
    }

    @Test
    @DisplayName("waits for each reply if only one message may be in flight")
    void withoutPipelining() {
        TestServer leader = Setup.cluster(3).inflight(1, 1 << 20).leader(1);

        propose(leader, "x");
        propose(leader, "y");
        propose(leader, "z");
        List<AppendEntries> first = sentToTwo(leader);
        acknowledge(leader, 2, 2);

        assertThat(first).extracting(AppendEntries::lastIndex).containsExactly(2L);
        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(4L);
    }

    @Test
    @DisplayName("keeps sending to one follower while another's window is full")
    void sendsInParallel() {
        TestServer leader = Setup.cluster(3).inflight(1, 1 << 20).leader(1);
        propose(leader, "x");
        acknowledge(leader, 3, 2);
        leader.takeSent();

        propose(leader, "y");

        assertThat(leader.takeSent(AppendEntries.class))
                .extracting(AppendEntries::to)
                .containsExactly(NodeId.of(3));
    }

    @Test
    @DisplayName("sends more immediately when the in-flight limit is raised")
    void widensTheWindow() {
        TestServer leader = Setup.cluster(3).inflight(1, 1 << 20).leader(1);
        propose(leader, "x");
        propose(leader, "y");
        leader.takeSent();

        leader.handle(new Input.WindowChanged(
                new SendWindow(/* maxMessages= */ 2, /* maxEntries= */ 100, /* maxBytes= */ 1 << 20)));

        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(3L);
    }

    @Test
    @DisplayName("waits for acknowledgements when the in-flight limit is lowered")
    void narrowsTheWindow() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "w");
        propose(leader, "x");
        leader.takeSent();

        leader.handle(new Input.WindowChanged(
                new SendWindow(/* maxMessages= */ 1, /* maxEntries= */ 100, /* maxBytes= */ 1 << 20)));
        propose(leader, "y");
        acknowledge(leader, 2, 2);
        List<AppendEntries> early = sentToTwo(leader);
        acknowledge(leader, 2, 3);

        assertThat(early).isEmpty();
        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(4L);
    }

    @Test
    @DisplayName("limits the bytes in a message that has more than one run of entries")
    void boundsBatches() {
        TestServer leader =
                Setup.cluster(3).maxBatchBytes(70).inflight(1, 1 << 20).leader(1);

        propose(leader, "a");
        propose(leader, "b");
        propose(leader, "c");
        propose(leader, "d");
        leader.takeSent();
        acknowledge(leader, 2, 2);

        assertThat(sentToTwo(leader)).extracting(AppendEntries::lastIndex).containsExactly(4L);
    }

    @Test
    @DisplayName("detects a lost AppendEntries through heartbeats, without a new proposal")
    void recoversALostRequest() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        leader.takeSent();

        advanceOneHeartbeat(leader);
        leader.takeSent();
        advanceOneHeartbeat(leader);
        AppendEntries probe = sentToTwo(leader).get(0);
        reject(leader, probe.previous().index(), at(1, 2));

        assertThat(probe.runs()).isEmpty();
        assertThat(sentToTwo(leader)).extracting(AppendEntries::runs).containsExactly(List.of(run(2, 2, "x")));
    }

    @Test
    @DisplayName("detects a lost acknowledgement through heartbeats, without a new proposal")
    void recoversALostAcknowledgement() {
        TestServer leader = Setup.cluster(3).leader(1);
        TestServer follower = Setup.cluster(3).log(2).server(2);
        propose(leader, "x");
        leader.sync();
        follower.receive(append(2, at(1, 2), 1, run(2, 2, "x")));
        follower.sync();
        follower.takeSent();

        advanceOneHeartbeat(leader);
        advanceOneHeartbeat(leader);
        sentToTwo(leader).forEach(follower::receive);
        follower.takeSent().forEach(leader::receive);

        assertThat(leader.core().commitIndex()).isEqualTo(2);
    }

    @Test
    @DisplayName("repeats a lost probe for the end of the follower's log")
    void recoversALostProbe() {
        TestServer leader = Setup.cluster(3).log(1).newlyElected(1);
        leader.takeSent();

        advanceOneHeartbeat(leader);
        assertThat(sentToTwo(leader)).extracting(AppendEntries::runs).containsExactly(List.of());
        reject(leader, 2, at(1, 1));

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(1, 1));
    }

    @Test
    @DisplayName("sends only heartbeats to an up-to-date follower")
    void sendsNoEntriesToAnUpToDateFollower() {
        TestServer leader = Setup.cluster(3).leader(1);

        advanceOneHeartbeat(leader);
        advanceOneHeartbeat(leader);

        assertThat(leader.takeSent(AppendEntries.class)).isEmpty();
    }

    @Test
    @DisplayName("goes back a term at a time when a follower's hint allows it")
    void skipsATermAtATime() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1, 4, 4, 5, 5, 6, 6, 6).newlyElected(1);
        leader.takeSent();

        reject(leader, 10, at(10, 3));
        leader.completeLoads();

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(3, 1));
    }

    @Test
    @DisplayName("ignores a stale rejection")
    void ignoresAStaleRejection() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).newlyElected(1);
        reject(leader, 3, at(2, 1));
        leader.takeSent();

        reject(leader, 3, at(2, 1));

        assertThat(sentToTwo(leader)).isEmpty();
    }

    @Test
    @DisplayName("never goes back below what a follower has acknowledged")
    void doesNotGoBelowMatchIndex() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).leader(1);
        propose(leader, "x");
        leader.takeSent();

        reject(leader, 5, LogPosition.ZERO);

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(4, 2));
    }

    @Test
    @DisplayName("returns to probing when the transport reports lost messages")
    void probesAnUnreachableFollower() {
        TestServer leader = Setup.cluster(3).leader(1);
        propose(leader, "x");
        propose(leader, "y");
        leader.takeSent();

        leader.handle(new Input.Unreachable(TWO));

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(1, 2));
    }

    @Test
    @DisplayName("loads entries that are no longer in memory, and then sends them")
    void loadsOldEntries() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).newlyElected(1);
        leader.takeSent();

        reject(leader, 3, at(1, 1));
        List<Load> loads = leader.loads();
        leader.completeLoads();

        assertThat(loads)
                .containsExactly(new Load.Entries(TWO, /* fromIndex= */ 2, /* toIndex= */ 4, /* maxBytes= */ 1 << 10));
        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(1, 1));
    }

    @Test
    @DisplayName("loads the same entries only once, even across heartbeats")
    void loadsOnce() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).newlyElected(1);
        leader.takeSent();
        reject(leader, 3, at(1, 1));

        advanceOneHeartbeat(leader);
        propose(leader, "x");

        assertThat(leader.loads()).hasSize(1);
    }

    @Test
    @DisplayName("ignores loaded entries that arrive after it has stepped down")
    void ignoresALoadAfterSteppingDown() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).newlyElected(1);
        reject(leader, 3, at(1, 1));
        leader.receive(new Heartbeat(9, TWO, ONE, 0, 1));
        leader.takeSent();

        leader.completeLoads();

        assertThat(leader.core().role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(leader.takeSent()).isEmpty();
    }

    @Test
    @DisplayName("retries a failed load at the next heartbeat, and not immediately")
    void delaysTheRetryOfAFailedLoad() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).newlyElected(1);
        reject(leader, 3, at(1, 1));
        int loads = leader.loads().size();

        leader.handle(new Input.Loaded(TWO, List.of()));
        int immediateRetries = leader.loads().size() - loads;
        advanceOneHeartbeat(leader);

        assertThat(immediateRetries).isZero();
        assertThat(leader.loads()).hasSize(loads + 1);
    }

    @Test
    @DisplayName("drops loaded entries that the follower no longer needs, and loads those it needs")
    void dropsUnneededLoadedEntries() {
        TestServer leader = Setup.cluster(3).log(1, 1, 1).newlyElected(1);
        reject(leader, 3, at(1, 1));
        leader.takeSent();
        acknowledge(leader, 2, 2);

        leader.completeLoads();

        assertThat(sentToTwo(leader)).isEmpty();
        assertThat(leader.loads())
                .extracting(load -> ((Load.Entries) load).fromIndex())
                .containsExactly(3L);
    }

    @Test
    @DisplayName("sends no AppendEntries to a follower that needs compacted entries")
    void sendsNoEntriesDuringASnapshotTransfer() {
        TestServer leader = Setup.cluster(3).base(5, 1).log(1).newlyElected(1);
        leader.takeSent();

        reject(leader, 6, at(3, 1));
        reject(leader, 5, at(3, 1));
        propose(leader, "x");
        advanceOneHeartbeat(leader);

        assertThat(sentToTwo(leader)).isEmpty();
    }

    @Test
    @DisplayName("resumes replication when a follower turns out to have the last compacted entry")
    void abandonsAnUnneededSnapshot() {
        TestServer leader = Setup.cluster(3).base(5, 1).log(1).newlyElected(1);
        reject(leader, 6, at(3, 1));
        reject(leader, 5, at(3, 1));
        leader.takeSent();

        acknowledge(leader, 2, 6);

        assertThat(sentToTwo(leader)).extracting(AppendEntries::previous).containsExactly(at(6, 1));
    }
}
