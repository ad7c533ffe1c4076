package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.RealServer.OTHER;
import static io.balsa.raft.testkit.oracle.RealServer.SELF;
import static io.balsa.raft.testkit.oracle.RealServer.THIRD;
import static io.balsa.raft.testkit.oracle.RealServer.TIMEOUT;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("ElectionRulesTest: The oracle's election and lease checks on a real core")
class ElectionRulesTest {

    private static final RaftConfig WITHOUT_LEASES = RaftConfig.defaults();
    private static final RaftConfig WITH_LEASES =
            RaftConfig.builder().leaseReads(true).build();
    private static final long LEASE_NANOS = (long) (0.9 * TIMEOUT);
    private static final int[] SELF_HAS_LOWEST_PRIORITY = {0, 1, 2};
    private static final long NEVER = Long.MAX_VALUE / 4;
    private static final RequestVote VOTE_REQUEST = new RequestVote(1, THIRD, SELF, LogPosition.ZERO);

    private static void heartbeatFromOther(RealServer server) {
        server.receive(new Heartbeat(1, OTHER, SELF, 0, 1));
    }

    @Nested
    @DisplayName("for the target of a transfer")
    class TransferTarget {

        private final RealServer server = new RealServer(WITHOUT_LEASES, CoreOptions.DEFAULT);
        private final TimeoutNow request = new TimeoutNow(1, OTHER, SELF);

        @Test
        @DisplayName("accept a target that campaigns at once")
        void campaigns() {
            heartbeatFromOther(server);
            server.oracle.onStep(SELF, server.core, new Input.Received(request));
            server.core.step(new Input.Received(request));
            server.oracle.onStep(SELF, server.core, new Input.TimePassed(server.now()));

            assertThat(server.core.role()).isEqualTo(RaftRole.CANDIDATE);
        }

        @Test
        @DisplayName("reject a target that does not campaign (L2)")
        void doesNotCampaign() {
            heartbeatFromOther(server);
            server.receiveInOracleOnly(request);

            assertViolates("L2", () -> server.advanceTime(1));
        }

        @Test
        @DisplayName("accept a target that ignores a TimeoutNow from a non-leader or from an earlier term")
        void allowsRefusal() {
            heartbeatFromOther(server);
            server.receive(new TimeoutNow(1, THIRD, SELF));
            server.receive(new TimeoutNow(0, OTHER, SELF));
            server.advanceTime(1);
        }
    }

    @Nested
    @DisplayName("for a voter while a leader may hold a lease")
    class BoundByLease {

        @Test
        @DisplayName("reject a vote soon after startup, when a leader may still hold a lease from before (L4 and R3)")
        void voteSoonAfterStartup() {
            RealServer inEarlierTerm = new RealServer(WITH_LEASES, CoreOptions.DEFAULT);
            assertViolates("L4", () -> {
                inEarlierTerm.receive(VOTE_REQUEST);
                inEarlierTerm.advanceTime(1);
            });
            RealServer inSameTerm = new RealServer(WITH_LEASES, CoreOptions.DEFAULT);
            inSameTerm.receive(new HeartbeatReply(1, OTHER, SELF, 1)); // moves it to term 1
            assertViolates("R3", () -> {
                inSameTerm.receive(VOTE_REQUEST);
                inSameTerm.advanceTime(1);
            });
        }

        @Test
        @DisplayName("accept a server that refuses, and votes once the lease has expired")
        void refuses() {
            RealServer server = new RealServer(WITH_LEASES, RealServer.options(LEASE_NANOS, NEVER));
            server.receive(VOTE_REQUEST);
            server.advanceTime(TIMEOUT);
            server.receive(VOTE_REQUEST);
            server.advanceTime(1);

            assertThat(server.core.votedFor()).contains(THIRD);
        }
    }

    @Nested
    @DisplayName("for a report that a process is gone")
    class PeerGone {

        private final PreVote preVote = new PreVote(1, THIRD, SELF, LogPosition.ZERO);
        private final PreVoteReply grant = new PreVoteReply(1, SELF, THIRD, 1, /* granted= */ true);

        private RealServer follower(RaftConfig config) {
            RealServer server = new RealServer(config, CoreOptions.DEFAULT);
            heartbeatFromOther(server);
            return server;
        }

        @Test
        @DisplayName("accept a pre-vote granted because the leader is gone")
        void leaderIsGone() {
            RealServer server = follower(WITHOUT_LEASES);
            server.step(new Input.PeerGone(OTHER));
            server.receive(preVote);

            server.oracle.onSent(grant);
        }

        @Test
        @DisplayName("reject a pre-vote granted because another server is gone (L4)")
        void anotherServerIsGone() {
            RealServer server = follower(WITHOUT_LEASES);
            server.step(new Input.PeerGone(THIRD));
            server.receive(preVote);

            assertViolates("L4", () -> server.oracle.onSent(grant));
        }

        @Test
        @DisplayName("reject a pre-vote granted after renewed contact with the leader (L4)")
        void leaderHeardAgain() {
            RealServer server = follower(WITHOUT_LEASES);
            server.step(new Input.PeerGone(OTHER));
            heartbeatFromOther(server);
            server.receive(preVote);

            assertViolates("L4", () -> server.oracle.onSent(grant));
        }

        @Test
        @DisplayName("reject a pre-vote granted while the leader may still hold a lease (L4)")
        void preVoteDuringLease() {
            RealServer server = follower(WITH_LEASES); // the oracle assumes leases, but the core does not
            server.step(new Input.PeerGone(OTHER));

            assertViolates("L4", () -> server.receive(preVote));
        }
    }

    @Nested
    @DisplayName("for election timers")
    class Timers {

        @Test
        @DisplayName("accept longer waits of servers with a lower priority")
        void priorities() {
            RealServer server = new RealServer(WITHOUT_LEASES, CoreOptions.DEFAULT, SELF_HAS_LOWEST_PRIORITY);
            heartbeatFromOther(server);
            server.advanceTime(1);

            assertThat(server.core.nextDeadlineNanos() - server.now()).isGreaterThan(3 * TIMEOUT - 2);
            server.advanceToDeadline();
            assertThat(server.core.role()).isEqualTo(RaftRole.PRE_CANDIDATE);
        }

        @Test
        @DisplayName("accept a voter that refuses a repeated request because its log has grown, and keeps its timer")
        void refusesAVoteThatItGranted() {
            RealServer server = new RealServer(WITHOUT_LEASES, CoreOptions.DEFAULT, SELF_HAS_LOWEST_PRIORITY);
            RequestVote request = new RequestVote(1, OTHER, SELF, LogPosition.ZERO);
            server.receive(request);
            equalizePriorities(server);

            server.receive(request);
            server.advanceTime(1);

            assertThat(server.core.votedFor()).contains(OTHER);
            assertThat(server.core.nextDeadlineNanos() - server.now()).isGreaterThan(2 * TIMEOUT);
        }

        @Test
        @DisplayName("accept a pre-candidate that steps down after the preferred voters have lost their priority")
        void returnsToItsRegularDeadline() {
            RealServer server = new RealServer(WITHOUT_LEASES, CoreOptions.DEFAULT, SELF_HAS_LOWEST_PRIORITY);
            equalizePriorities(server);
            server.step(new Input.PeerGone(OTHER));
            server.advanceToDeadline();
            assertThat(server.core.role()).isEqualTo(RaftRole.PRE_CANDIDATE);

            server.receive(new RequestVote(2, THIRD, SELF, LogPosition.ZERO));
            server.advanceTime(1);

            assertThat(server.core.role()).isEqualTo(RaftRole.FOLLOWER);
            assertThat(server.core.nextDeadlineNanos() - server.now()).isBetween(TIMEOUT, 2 * TIMEOUT);
        }

        private void equalizePriorities(RealServer server) {
            Membership equalPriorities =
                    Membership.ofVoters(List.of(new Member(SELF, "a"), new Member(OTHER, "b"), new Member(THIRD, "c")));
            EntryRun entry = EntryRun.of(1, 1, EntryKind.MEMBERSHIP, List.of(equalPriorities.encode()));
            server.receive(new AppendEntries(1, OTHER, SELF, LogPosition.ZERO, List.of(entry), 0));
        }

        private RealServer withStalledDisk(Duration maxSyncDelay) {
            RaftConfig oracleConfig =
                    RaftConfig.builder().maxSyncDelay(maxSyncDelay).build();
            RealServer server =
                    new RealServer(oracleConfig, RealServer.options(/* leaseNanos= */ 0, /* maxSyncNanos= */ TIMEOUT));
            heartbeatFromOther(server);
            server.stallDisk();
            EntryRun entry = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[1]));
            server.receive(new AppendEntries(1, OTHER, SELF, LogPosition.ZERO, List.of(entry), 0));
            return server;
        }

        @Test
        @DisplayName("accept a server that keeps waiting while its disk is stalled")
        void stalledDisk() {
            RealServer server = withStalledDisk(Duration.ofSeconds(1));
            for (int i = 0; i < 5; i++) {
                server.advanceToDeadline();
            }

            assertThat(server.core.role()).isEqualTo(RaftRole.FOLLOWER);
        }

        @Test
        @DisplayName("reject a server that keeps waiting although its disk is within maxSyncDelay (L1)")
        void waitsWithinMaxSyncDelay() {
            RealServer server = withStalledDisk(Duration.ofSeconds(60));

            assertViolates("L1", () -> {
                for (int i = 0; i < 5; i++) {
                    server.advanceToDeadline();
                }
            });
        }
    }

    @Nested
    @DisplayName("for leases")
    class Leases {

        private void requestLeaseRead(RealServer server) {
            server.becomeLeader();
            server.advanceTime(TIMEOUT / 2);
            server.confirmRound(1);
            server.step(new Input.ReadRequested(1, /* lease= */ true));
        }

        @Test
        @DisplayName("accept a lease that starts when the leader sends the heartbeats that a quorum then acknowledges")
        void allowed() {
            requestLeaseRead(new RealServer(WITH_LEASES, RealServer.options(LEASE_NANOS, NEVER)));
        }

        @Test
        @DisplayName("reject a longer lease (R3)")
        void tooLong() {
            RealServer server = new RealServer(WITH_LEASES, RealServer.options(/* leaseNanos= */ TIMEOUT, NEVER));

            assertViolates("R3", () -> requestLeaseRead(server));
        }

        @Test
        @DisplayName("reject a lease when leases are disabled (R3)")
        void noLeases() {
            RealServer server = new RealServer(WITHOUT_LEASES, RealServer.options(LEASE_NANOS, NEVER));

            assertViolates("R3", () -> requestLeaseRead(server));
        }
    }
}
