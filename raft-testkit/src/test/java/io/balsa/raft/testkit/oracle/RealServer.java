package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Server 1 of three, with a real core whose every action the oracle sees. The other two servers are scripted to
 * cooperate. A test provokes a violation by giving the core settings that differ from the oracle's.
 */
final class RealServer {

    static final NodeId SELF = NodeId.of(1);
    static final NodeId OTHER = NodeId.of(2);
    static final NodeId THIRD = NodeId.of(3);
    static final long TIMEOUT = 1_000_000_000L;

    final SafetyOracle oracle;
    final RaftCore core;
    private final List<Ready> unsynced = new ArrayList<>();
    private long nowNanos;
    private boolean isDiskStalled;

    /** Takes the oracle's settings, the core's options, and each server's election priority. */
    RealServer(RaftConfig oracleConfig, CoreOptions options, int... priorities) {
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            int priority = priorities.length == 0 ? 0 : priorities[(int) id - 1];
            members.add(Member.of(id, "real:" + id).withPriority(priority));
        }
        Membership membership = Membership.ofVoters(members);
        oracle = new SafetyOracle(membership, oracleConfig);
        for (NodeId id : membership.members().keySet()) {
            oracle.onStart(id, StoredState.empty(new NodeIdentity("real", id, 0), membership), List.of());
        }
        SendWindow window = new SendWindow(/* maxMessages= */ 16, /* maxEntries= */ 1 << 20, /* maxBytes= */ 1 << 20);
        CoreSettings settings = new CoreSettings(
                /* electionTimeoutNanos= */ TIMEOUT,
                /* heartbeatIntervalNanos= */ TIMEOUT / 10,
                /* preVote= */ true,
                /* checkQuorum= */ true,
                /* maxBatchBytes= */ 1 << 16,
                window,
                /* maxUncommittedBytes= */ 1 << 20,
                /* recentBytes= */ 1 << 20,
                options);
        StoredState stored = StoredState.empty(new NodeIdentity("real", SELF, 0), membership);
        core = new RaftCore(SELF, settings, stored, new Draws(7), 0);
        advanceTime(0);
    }

    static CoreOptions options(long leaseNanos, long maxSyncNanos) {
        return new CoreOptions(
                leaseNanos,
                maxSyncNanos,
                /* silenceNanos= */ Long.MAX_VALUE / 4,
                /* catchUpNanos= */ TIMEOUT,
                /* trailingEntries= */ 0,
                /* chunkBytes= */ 1 << 10,
                /* snapshotBytesPerSecond= */ 0);
    }

    long now() {
        return nowNanos;
    }

    /** From now on, the server's writes do not become durable. */
    void stallDisk() {
        isDiskStalled = true;
    }

    void advanceTime(long nanos) {
        nowNanos += nanos;
        step(new Input.TimePassed(nowNanos));
    }

    void advanceToDeadline() {
        advanceTime(core.nextDeadlineNanos() - nowNanos);
    }

    void receive(Message message) {
        step(new Input.Received(message));
    }

    /** Shows the message to the oracle, but not to the core. */
    void receiveInOracleOnly(Message message) {
        oracle.onStep(SELF, core, new Input.Received(message));
    }

    void step(Input input) {
        oracle.onStep(SELF, core, input);
        core.step(input);
        while (core.hasReady()) {
            Ready ready = core.takeReady();
            oracle.onReady(SELF, core, ready);
            ready.messages().forEach(oracle::onSent);
            unsynced.add(ready);
            if (!isDiskStalled) {
                sync();
            }
        }
    }

    private void sync() {
        List<Ready> written = List.copyOf(unsynced);
        unsynced.clear();
        for (Ready ready : written) {
            oracle.onDurable(SELF, ready.number());
            ready.messagesAfterSync().forEach(oracle::onSent);
            oracle.onStep(SELF, core, new Input.Persisted(ready.number()));
            core.step(new Input.Persisted(ready.number()));
        }
    }

    /** Wins an election with the vote of the second server, and commits the no-op on that server. */
    void becomeLeader() {
        while (core.role() != RaftRole.PRE_CANDIDATE) {
            advanceToDeadline();
        }
        receive(new PreVoteReply(0, OTHER, SELF, 0, /* granted= */ true));
        persistVoteOf(OTHER);
        receive(new RequestVoteReply(1, OTHER, SELF, /* granted= */ true));
        persistNoOpOn(OTHER);
        receive(new AppendEntriesAccepted(1, OTHER, SELF, 1));
    }

    private void persistVoteOf(NodeId voter) {
        Ready ready = followerReady(1, Optional.of(new HardState(1, Optional.of(SELF))), List.of());
        oracle.onReady(
                voter,
                new CoreState(core.membership(), /* membershipIndex= */ 0, /* baseIndex= */ 0, /* durableIndex= */ 0),
                ready);
        oracle.onDurable(voter, 1);
    }

    private void persistNoOpOn(NodeId follower) {
        Ready ready = followerReady(2, Optional.empty(), List.of(ScriptedCluster.noOp(1, 1)));
        oracle.onReady(
                follower,
                new CoreState(core.membership(), /* membershipIndex= */ 0, /* baseIndex= */ 0, /* durableIndex= */ 0),
                ready);
        oracle.onDurable(follower, 2);
    }

    private static Ready followerReady(long number, Optional<HardState> state, List<EntryRun> entries) {
        return ScriptedCluster.ready(
                number,
                state,
                entries,
                List.of(),
                List.of(),
                new Ready.Status(RaftRole.FOLLOWER, 1, Optional.empty(), 0, entries.isEmpty() ? 0 : 1));
    }

    void confirmRound(long round) {
        receive(new HeartbeatReply(1, OTHER, SELF, round, 0, Long.MAX_VALUE));
    }
}
