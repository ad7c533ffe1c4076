package io.balsa.raft.thesis;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The operator requests, follower replies and queries that the tests of this package share. */
final class Actions {

    static final long REQUEST = 42;

    private Actions() {}

    static MembershipChange begin() {
        return MembershipChange.begin();
    }

    static Member member(long id) {
        return Member.of(id, "n" + id);
    }

    static NodeId id(long number) {
        return NodeId.of(number);
    }

    /** A membership of these voters. */
    static Membership ofVoters(long... ids) {
        return Membership.ofVoters(Arrays.stream(ids).mapToObj(Actions::member).toList());
    }

    static EntryRun membershipEntry(long index, long term, Membership membership) {
        return EntryRun.of(index, term, EntryKind.MEMBERSHIP, List.of(membership.encode()));
    }

    /** The leader of voters 1 to 3 and learner 4, all of which are up to date. */
    static TestServer leaderWithLearner() {
        return Setup.of(Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L)))
                .log(1, 1)
                .leader(1);
    }

    /** Requests a change. If the leader starts a quorum check, every follower replies. */
    static void change(TestServer server, MembershipChange change) {
        passingQuorumCheck(server, () -> server.handle(new Input.ChangeRequested(REQUEST, change)));
    }

    /** Runs the step. If that makes the leader start a heartbeat round, the other voters and learners reply. */
    static void passingQuorumCheck(TestServer leader, Runnable step) {
        long round = leader.core().heartbeatRound();
        step.run();
        if (leader.core().heartbeatRound() > round) {
            confirmLatestRound(
                    leader,
                    leader.core().membership().members().keySet().stream()
                            .filter(id -> !id.equals(leader.self()))
                            .mapToLong(NodeId::value)
                            .toArray());
        }
    }

    static void transfer(TestServer server, long target) {
        server.handle(new Input.TransferRequested(REQUEST, Optional.of(NodeId.of(target))));
    }

    static void transferToAnyVoter(TestServer server) {
        server.handle(new Input.TransferRequested(REQUEST, Optional.empty()));
    }

    /** Why the request was refused; empty if it was not, or not yet. */
    static Optional<ChangeRefusal> refusal(TestServer server) {
        return coreEvents(server, CoreEvent.ChangeRefused.class).stream()
                .map(CoreEvent.ChangeRefused::reason)
                .findFirst();
    }

    static <T extends CoreEvent> List<T> coreEvents(TestServer server, Class<T> kind) {
        return server.takeCoreEvents().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** A follower replies to a heartbeat of the leader's term. */
    static void replyToHeartbeat(TestServer leader, long follower, long round, long storeId) {
        leader.receive(new HeartbeatReply(
                leader.core().currentTerm(),
                NodeId.of(follower),
                leader.self(),
                round,
                storeId,
                Setup.ELECTION_TIMEOUT));
    }

    /** These followers reply to the latest heartbeat, as a transfer requires of its target. */
    static void confirmLatestRound(TestServer leader, long... followers) {
        for (long follower : followers) {
            replyToHeartbeat(leader, follower, leader.core().heartbeatRound(), /* storeId= */ 0);
        }
    }

    /** Sends the next heartbeats and returns their round. All earlier messages are discarded. */
    static long nextRound(TestServer leader) {
        leader.takeSent();
        leader.advanceTime(Setup.HEARTBEAT);
        return leader.takeSent(Heartbeat.class).stream()
                .mapToLong(Heartbeat::round)
                .max()
                .orElseThrow();
    }

    /** Completes the leader's pending writes, and lets these followers acknowledge its whole log. */
    static void syncAndAcknowledge(TestServer leader, long... followers) {
        leader.sync();
        for (long follower : followers) {
            Setup.acknowledge(leader, follower, leader.core().lastIndex());
        }
    }

    /** The follower acknowledges the leader's whole log, and reports that it is restoring its state. */
    static void acknowledgeWhileRestoring(TestServer leader, long follower) {
        AppendEntriesAccepted reply = new AppendEntriesAccepted(
                leader.core().currentTerm(),
                id(follower),
                leader.self(),
                leader.core().lastIndex());
        leader.handle(new Input.Received(reply, Readiness.RESTORING));
    }

    /** The ids of the voters. */
    static List<Long> voters(TestServer server) {
        return server.core().membership().voters().stream().map(NodeId::value).toList();
    }

    /** The ids of the outgoing voters, those of C_old. */
    static List<Long> outgoing(TestServer server) {
        return server.core().membership().outgoingVoters().stream()
                .map(NodeId::value)
                .toList();
    }

    /** The ids of the learners. */
    static List<Long> learners(TestServer server) {
        return server.core().membership().learners().stream().map(NodeId::value).toList();
    }
}
