package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes whose state machines take virtual time. */
class OverloadTest {
    private static final int TICK_MILLIS = 10;

    private final int[] costMillis = {0, 10, 10, 10};
    private final long[] busyMillis = new long[4];
    private final List<CompletableFuture<Applied>> writes = new ArrayList<>();
    private final NavigableSet<Long> runEnds = new TreeSet<>(Set.of(Long.MAX_VALUE));
    private SteppedCluster cluster;
    private int leader;
    private long term;
    private int perSecond;
    private long nowMillis;
    private long slowestMillis;

    @AfterEach
    void close() {
        costMillis[leader] = 0;
        cluster.close();
    }

    @Test
    @Tag("long")
    void aBulkLoadSucceedsInOrderWhileReadsStayFast() {
        start(SteppedNode.config());
        propose(leader, 1500);
        run(3000, 0);

        CompletableFuture<Long> read = cluster.node(leader).readIndex();
        run(600, 0);

        assertThat(read).isCompleted();
        RaftHealth health = cluster.node(leader).health();
        assertThat(health.ready()).isTrue();
        assertThat(health.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.kind()).isEqualTo(Kind.OVERLOADED);
            assertThat(problem.sentence()).contains("set maxQueueDelay");
        });
        assertThat(cluster.node(leader).metrics().queues().queueDelay())
                .isBetween(Duration.ofMillis(3500), Duration.ofMillis(3800));
        run(13_000, 0);
        assertAllSucceededInOrder();
        assertThat(cluster.node(leader).status().term()).isEqualTo(term);
        assertThat(cluster.node(leader).health().problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "typed client", "session"})
    void aCommandThatWouldMissItsDeadlineStaysOutOfTheLog(String route) {
        start(SteppedNode.config());
        RaftNode node = cluster.node(leader);
        CompletableFuture<RaftSession> session = RaftSession.open(node.sessions());
        run(200, 0);
        Codec<byte[]> raw = Codec.of(bytes -> bytes, bytes -> bytes);
        var protocol = new Protocol<>(raw, raw, raw, raw);
        Function<byte[], CompletableFuture<?>> caller = switch (route) {
            case "node" -> node::propose;
            case "session" -> protocol.client(node, session.join())::propose;
            default -> protocol.client(node)::propose;
        };
        long lastIndex = node.status().lastIndex();

        propose(leader, 300);
        var _ = caller.apply(new byte[1]).orTimeout(0, TimeUnit.SECONDS);
        CompletableFuture<?> patient = caller.apply(new byte[1]).orTimeout(1, TimeUnit.DAYS);
        CompletableFuture<?> shared = caller.apply(new byte[1]);
        var _ = shared.thenApply(result -> result).orTimeout(0, TimeUnit.SECONDS);
        run(4000, 0);

        assertAllSucceededInOrder();
        assertThat(List.of(patient, shared)).allMatch(future -> future.state() == Future.State.SUCCESS);
        assertThat(node.status().lastIndex()).isEqualTo(lastIndex + 302);
    }

    @Test
    void aBulkLoadSurvivesTheTransferAfterOneStalledCommand() {
        start(SteppedNode.config());
        propose(leader, 1000);
        run(1000, 0);

        cluster.server(leader).recorder.before = () -> {
            cluster.server(leader).recorder.before = this::spendOneCommand;
            IntStream.range(0, 2000).forEach(i -> tick());
        };
        run(35_000, 0);

        assertThat(cluster.node(leader).status().term()).isGreaterThan(term);
        assertAllSucceededInOrder();
    }

    @Test
    void aCommandThatStallsEveryNodeLeavesTheQueueBeforeTheLog() {
        start(SteppedNode.config());
        propose(leader, 1000);
        run(1000, 0);
        long lastIndex = cluster.node(leader).status().lastIndex();

        Arrays.fill(costMillis, 60_000);
        cluster.server(leader).recorder.before = () -> {
            cluster.server(leader).recorder.before = this::spendOneCommand;
            IntStream.range(0, 700).forEach(i -> tick());
            Arrays.fill(costMillis, 10);
        };
        run(1000, 0);

        assertThat(cluster.node(leader).status().lastIndex()).isLessThan(lastIndex + 100);
        run(12_000, 0);
        assertAllSucceededInOrder();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void theOnlyCommandOfEachRemoteClientWaitsForItsTurn(boolean forwarded) {
        start(SteppedNode.config().forwardProposals(true));
        run(1000, 100);
        propose(leader, 200);
        NodeRuntime node = cluster.server(forwarded ? follower() : leader).node;

        List<CompletableFuture<byte[]>> remote = IntStream.rangeClosed(1, 300)
                .mapToObj(session ->
                        proposeRemote(node, new SessionRequest.Command(session, 1, 0, ByteBuffer.allocate(1)).encode()))
                .toList();
        run(12_000, 0);

        assertThat(remote).allSatisfy(command -> assertThat(command).isCompleted());
    }

    @Test
    void aRemoteCommandIsRefusedBeforeItsClientGivesUp() {
        start(SteppedNode.config());
        run(1000, 100);
        propose(leader, 200);
        NodeRuntime node = cluster.server(leader).node;
        byte[] request = new SessionRequest.Command(1, 1, 0, ByteBuffer.allocate(1)).encode();
        byte[] other = new SessionRequest.Command(2, 1, 0, ByteBuffer.allocate(1)).encode();

        run(100, 0);
        SteppedNode.assertRefused(proposeRemote(node, request, 0), Reason.OVERLOADED);
        CompletableFuture<byte[]> impatient =
                proposeRemote(node, request, Duration.ofSeconds(1).toNanos());
        CompletableFuture<byte[]> patient =
                proposeRemote(node, other, Duration.ofSeconds(3).toNanos());
        run(3000, 0);

        SteppedNode.assertRefused(impatient, Reason.OVERLOADED);
        assertThat(patient).isCompleted();
    }

    @Test
    @Tag("long")
    void aRemoteCommandKeepsItsPatienceBehindAWrapperOfTheNode() {
        start(SteppedNode.config());
        run(1000, 100);
        propose(leader, 200);
        NodeRuntime node = cluster.server(leader).node;
        RaftNode wrapper = (RaftNode) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (self, method, arguments) -> method.invoke(node, arguments));
        byte[] request = new SessionRequest.Command(1, 1, 0, ByteBuffer.allocate(1)).encode();

        run(100, 0);

        try (DeferredWakeups wakeups = new DeferredWakeups()) {
            SteppedNode.assertRefused(
                    NodeAccess.of(wrapper).proposeRemote(request, new ClientDeadline(0, 0), wakeups),
                    Reason.OVERLOADED);
        }
        assertThat(wrapper.sessions().propose(request)).isNotDone();
    }

    @Test
    void anActivationFollowsTheCommandsThatWereProposedBefore() {
        start(SteppedNode.config());
        propose(leader, 400);

        CompletableFuture<Levels> activation =
                cluster.node(leader).features().activate(new Levels(Levels.LATEST_LIBRARY, 1));
        CompletableFuture<Long> succeededBefore = activation.thenApply(levels -> succeeded());
        run(6000, 200);

        assertThat(succeededBefore.getNow(0L)).isBetween(400L, 450L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderLosesItsVoteAfterTheCommandsThatWereProposedBefore(boolean removed) {
        start(SteppedNode.config());
        propose(leader, 400);
        run(1000, 0);

        CompletableFuture<Membership> change = removed
                ? cluster.node(leader).membership().remove(leader)
                : cluster.node(leader).membership().demote(leader);
        run(5000, 0);

        assertThat(change).isCompleted();
        assertAllSucceededInOrder();
    }

    @Test
    void aCloseFailsTheRemovalThatWaits() {
        start(SteppedNode.config());
        propose(leader, 400);
        run(1000, 0);
        CompletableFuture<Membership> removal =
                cluster.node(leader).membership().remove(leader);
        run(100, 0);

        costMillis[leader] = 0;
        cluster.stop(leader);

        assertThat(failureOf(removal)).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    void theRemovalOfAFollowerOvertakesABulkLoad() {
        start(SteppedNode.config());
        propose(leader, 1000);
        run(1000, 0);

        CompletableFuture<Membership> removal =
                cluster.node(leader).membership().remove(follower());
        run(1000, 0);

        assertThat(removal).isCompleted();
    }

    @Test
    void aForwardedCommandWaitsBehindABulkLoadUnlessItWasLost() {
        start(SteppedNode.config().forwardProposals(true));
        propose(leader, 600);
        cluster.loses = message -> message instanceof ForwardedProposal;
        CompletableFuture<Applied> lost = cluster.node(follower()).propose(bytes("lost"));
        run(100, 0);
        cluster.loses = message -> false;

        propose(follower(), 1);
        run(2500, 0);

        assertThat(failureOf(lost)).isInstanceOf(OutcomeUnknownException.class);
        run(5000, 0);
        assertAllSucceededInOrder();
    }

    @Test
    @Tag("long")
    void withALimitTheCapacityIsServedInTimeAndTheRestIsRefused() {
        start(SteppedNode.config().maxQueueDelay(Duration.ofSeconds(1)));

        run(10_000, 1000);
        assertThat(cluster.node(leader).health().has(Kind.OVERLOADED)).isTrue();
        run(2000, 0);

        assertThat(succeeded())
                .isGreaterThan(950)
                .isEqualTo(cluster.applied(leader).size());
        assertThat(slowestMillis).isLessThan(2000);
        writes.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .forEach(write -> SteppedNode.assertRefused(write, Reason.OVERLOADED));
        assertThat(cluster.node(leader).status().term()).isEqualTo(term);
        cluster.assertNothingWaits();
    }

    @Test
    @Tag("long")
    void aRemoteCommandWaitsBehindALocalBulkLoadButAFloodOfThemIsRefused() {
        start(SteppedNode.config());
        propose(leader, 500);
        run(3000, 0);

        List<CompletableFuture<byte[]>> remote = IntStream.range(0, 500)
                .mapToObj(i -> proposeRemote(cluster.server(leader).node, new SessionRequest.KeepAlive(1, 0).encode()))
                .toList();
        CompletableFuture<byte[]> ofOtherClient = proposeRemote(
                cluster.server(leader).node, new SessionRequest.Command(7, 1, 0, ByteBuffer.allocate(1)).encode());
        run(4000, 0);

        assertAllSucceededInOrder();
        assertThat(remote.get(0)).isCompleted();
        assertThat(ofOtherClient).isCompleted();
        SteppedNode.assertRefused(remote.get(100), Reason.OVERLOADED);
    }

    @Test
    @Tag("long")
    void aRenewalWaitsNeitherForAFullQueueNorForASlowFollower() {
        UnaryOperator<StateMachine> leases = recorder -> new TimedStateMachine() {
            @Override
            public byte[] apply(Command command) {
                return recorder.apply(command);
            }

            @Override
            public long nextDeadline() {
                return NO_DEADLINE;
            }

            @Override
            public void advance(long now) {}

            @Override
            public boolean isRenewal(ByteBuffer command) {
                return command.get(0) == 'r';
            }
        };
        start(
                SteppedNode.config().forwardProposals(true).maxCommandBytes(100).maxPendingBytes(64_000),
                parts -> SteppedNode.replacing(parts, leases.apply(parts.stateMachine()), parts.options()));
        run(2000, 1000);
        propose(leader, 100);
        SteppedNode.assertRefused(writes.get(writes.size() - 1), Reason.OVERLOADED);

        CompletableFuture<Applied> renewal = cluster.node(leader).propose(bytes("renew"));
        run(600, 0);

        assertThat(renewal).isCompleted();

        costMillis[follower()] = 60_000;
        CompletableFuture<Applied> forwarded = cluster.node(follower()).propose(bytes("renew"));
        run(600, 0);
        cluster.server(follower()).agents.step("apply");

        assertThat(forwarded).isCompleted();
        assertThat(cluster.node(follower()).status().appliedIndex())
                .isLessThan(forwarded.join().index());
    }

    @Test
    @Tag("long")
    void aSlowLeaderHandsOverWithoutFailingABulkLoadAndBacksOff() {
        start(SteppedNode.config());
        Arrays.fill(costMillis, 1);
        costMillis[leader] = 50;

        propose(leader, 400);
        run(10_000, 0);

        long successor = cluster.awaitLeader();
        assertThat(successor).isNotEqualTo(leader);
        run(15_000, 0);
        assertAllSucceededInOrder();
        CompletableFuture<NodeId> early = cluster.node(successor).transferLeadership(leader);
        run(15_000, 0);
        SteppedNode.assertRefused(early, ChangeRefusal.NO_SUCCESSOR);
        CompletableFuture<NodeId> late = cluster.node(successor).transferLeadership(leader);
        run(1000, 0);
        assertThat(late).isCompletedWithValue(NodeId.of(leader));
    }

    @Test
    @Tag("long")
    void aSlowLeaderStaysWhileItsClientsWaitForLessThanSeconds() {
        start(SteppedNode.config());
        Arrays.fill(costMillis, 1);
        costMillis[leader] = 50;

        for (int second = 0; second < 20; second++) {
            propose(leader, 18);
            run(1000, 0);
        }

        assertThat(cluster.node(leader).status().term()).isEqualTo(term);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false"})
    @Tag("long")
    void aSlowLeaderThatFallsBehindItsClientsGivesWayIfItMay(boolean transfers, boolean refuses) {
        start(SteppedNode.config()
                .transferWhenSlow(transfers)
                .maxQueueDelay(refuses ? Duration.ofMillis(300) : Duration.ZERO));
        Arrays.fill(costMillis, 1);
        costMillis[leader] = 50;

        run(9000, 100);

        assertThat(cluster.node(leader).status().isLeader()).isEqualTo(!transfers);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "5, false"})
    @Tag("long")
    void aSlowLeaderThatRefusesRemoteCommandsStaysUntilTheirCallersWaitForLong(int waitedSeconds, boolean stays) {
        start(SteppedNode.config());
        Arrays.fill(costMillis, 1);
        costMillis[leader] = 50;
        ClientDeadline clientDeadline = new ClientDeadline(
                ClientDeadline.UNLIMITED_NANOS,
                Duration.ofSeconds(waitedSeconds).toNanos());
        byte[] request = new SessionRequest.KeepAlive(1, 0).encode();
        List<CompletableFuture<byte[]>> remote = new ArrayList<>();

        for (int round = 0; round < 12; round++) {
            propose(leader, 18);
            try (DeferredWakeups wakeups = new DeferredWakeups()) {
                for (int i = 0; i < 40; i++) {
                    remote.add(
                            NodeAccess.of(cluster.server(leader).node).proposeRemote(request, clientDeadline, wakeups));
                }
            }
            run(1000, 0);
        }

        assertThat(remote).anyMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(cluster.node(leader).status().isLeader()).isEqualTo(stays);
    }

    @Test
    void aLeaderStaysReadyUnderABurstThatDelaysAllNodes() {
        start(SteppedNode.config());
        Arrays.fill(costMillis, 0);
        run(1000, 500);
        Arrays.fill(costMillis, 60);
        propose(leader, 250);

        for (int i = 0; i < 30; i++) {
            run(500, 0);
            assertThat(cluster.node(leader).health().ready()).isTrue();
        }
        assertThat(cluster.node(leader).status().term()).isEqualTo(term);
    }

    @Test
    @Tag("long")
    void aSlightlySlowerLeaderStays() {
        start(SteppedNode.config());
        costMillis[leader] = 14;

        run(15_000, 200);

        assertThat(cluster.node(leader).status().term()).isEqualTo(term);
    }

    @Test
    void aTransferAppendsAShortQueue() {
        start(SteppedNode.config());
        run(1000, 100);
        propose(leader, 60);

        CompletableFuture<NodeId> transfer = cluster.node(leader).transferLeadership();
        run(3000, 0);

        assertThat(transfer).isCompleted();
        assertAllSucceededInOrder();
    }

    @Test
    void aTransferIsRefusedDuringABulkLoad() {
        start(SteppedNode.config());
        propose(leader, 500);
        run(1000, 0);

        CompletableFuture<NodeId> transfer = cluster.node(leader).transferLeadership();
        CompletableFuture<NodeId> toItself = cluster.node(leader).transferLeadership(leader);
        CompletableFuture<NodeId> toNonMember = cluster.node(leader).transferLeadership(9);
        run(5000, 0);

        SteppedNode.assertRefused(transfer, ChangeRefusal.LAGS);
        SteppedNode.assertRefused(toItself, ChangeRefusal.ALREADY_LEADS);
        SteppedNode.assertRefused(toNonMember, ChangeRefusal.NOT_A_MEMBER);
        assertAllSucceededInOrder();
    }

    @Test
    void aLeaderWithoutAQuorumIsNotReadyEvenIfItStays() {
        start(SteppedNode.config().checkQuorum(false));
        cluster.loses = message -> true;

        run(5500, 0);

        assertThat(cluster.node(leader).status().isLeader()).isTrue();
        assertThat(cluster.node(leader).health().ready()).isFalse();
    }

    @Test
    void withALimitATransferFailsALongQueueAsNotApplied() {
        start(SteppedNode.config().maxQueueDelay(Duration.ofMinutes(1)));
        run(3000, 1000);

        CompletableFuture<NodeId> transfer = cluster.node(leader).transferLeadership();
        run(1000, 0);

        assertThat(transfer).isCompleted();
        assertThat(failureOf(writes.get(writes.size() - 1))).isInstanceOf(NotLeaderException.class);
        assertThat(succeeded()).isEqualTo(cluster.applied(leader).size());
        cluster.assertNothingWaits();
    }

    @Test
    void aCloseFailsTheWaitingCommandsAsNotApplied() {
        start(SteppedNode.config());
        run(1000, 1000);

        costMillis[leader] = 0;
        cluster.stop(leader);

        assertThat(writes).allMatch(CompletableFuture::isDone);
        assertThat(failureOf(writes.get(writes.size() - 1))).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    @Tag("long")
    void aForwardedBulkLoadOutlastsTheForwardingTimeout() {
        start(SteppedNode.config().forwardProposals(true));

        propose(follower(), 600);
        run(8000, 0);

        assertAllSucceededInOrder();
    }

    @Test
    void aFollowerThatLacksAFewEntriesForLongIsNotReady() {
        start(SteppedNode.config());
        cluster.loses =
                message -> message instanceof AppendEntries && message.to().value() == follower();
        propose(leader, 3);
        run(100, 0);

        CompletableFuture<Long> read = cluster.node(follower()).readIndex();
        run(5500, 0);

        assertThat(read).isNotDone();
        assertThat(cluster.node(follower()).metrics().queues().applyLag()).isGreaterThan(Duration.ofSeconds(5));
        assertThat(cluster.node(leader).health().has(Kind.PEER_LAGS)).isTrue();
        assertNotReadyUntilTheLinkHeals();
    }

    @Test
    void aLeaderWhoseEntriesReachNoFollowerReportsIt() {
        start(SteppedNode.config());
        cluster.loses = message -> message instanceof AppendEntries;
        propose(leader, 1);
        run(5500, 0);

        assertThat(cluster.node(leader).health().has(Kind.PEER_LAGS)).isTrue();
    }

    @Test
    void aFollowerWhoseReadsTimeOutIsNotReady() {
        start(SteppedNode.config());
        cluster.loses = message -> message.from().value() == follower();

        CompletableFuture<Long> read = cluster.node(follower()).readIndex();
        run(6000, 0);

        SteppedNode.assertRefused(read, Reason.TIMED_OUT);
        assertNotReadyUntilTheLinkHeals();
    }

    @Test
    void aNewLeaderThatCannotCommitIsNotReady() {
        start(SteppedNode.config());
        run(500, 0);
        cluster.loses = message -> message instanceof AppendEntries;

        var _ = cluster.node(leader).transferLeadership(follower());
        run(6000, 0);

        assertThat(cluster.node(follower()).status().isLeader()).isTrue();
        assertNotReadyUntilTheLinkHeals();
    }

    @Test
    void aLeaderStepsDownIfItsLinksFailTwiceUnderTheSameEntries() {
        start(SteppedNode.config());
        run(500, 0);
        long term = cluster.node(leader).status().term();
        cluster.loses = message -> message instanceof AppendEntries && message.term() == term;
        propose(leader, 1);

        loseLinksOfLeader();
        assertThat(cluster.node(leader).status().term()).isEqualTo(term);
        assertThat(cluster.node(leader).status().isLeader()).isTrue();
        loseLinksOfLeader();

        assertThat(cluster.node(cluster.awaitLeader()).status().term()).isGreaterThan(term);
    }

    private void loseLinksOfLeader() {
        run(100, 0);
        for (long id = 1; id <= 3; id++) {
            cluster.server(leader).receiver.onUnreachable(NodeId.of(id));
        }
        run(3000, 0);
    }

    @Test
    void aFollowerWithAStalledDiskIsNotReady() {
        start(SteppedNode.config());
        cluster.server(follower()).agents.block("log");

        propose(leader, 1);
        run(5500, 0);

        assertThat(cluster.node(follower()).health().has(Kind.DISK_STALLED)).isTrue();
        assertThat(cluster.node(follower()).health().ready()).isFalse();
    }

    private void assertNotReadyUntilTheLinkHeals() {
        assertThat(cluster.node(follower()).health().has(Kind.BEHIND)).isTrue();
        assertThat(cluster.node(follower()).health().ready()).isFalse();
        cluster.loses = message -> false;
        run(3000, 0);
        assertThat(cluster.node(follower()).health().ready()).isTrue();
    }

    private void assertAllSucceededInOrder() {
        assertThat(succeeded()).isEqualTo(writes.size());
        assertThat(writes.stream().map(write -> write.join().index()).toList()).isSorted();
    }

    private long succeeded() {
        return writes.stream()
                .filter(write -> write.isDone() && !write.isCompletedExceptionally())
                .count();
    }

    private int follower() {
        return leader % 3 + 1;
    }

    private void start(RaftConfig.Builder config) {
        start(config, parts -> parts);
    }

    private void start(RaftConfig.Builder config, UnaryOperator<NodeParts> customize) {
        cluster = new SteppedCluster(SteppedNode.voters(1, 2, 3), config.build(), customize);
        leader = (int) cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(2));
        term = cluster.node(leader).status().term();
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.server(id).agents.block("apply"));
        cluster.server(leader).recorder.before = this::spendOneCommand;
    }

    private void propose(int id, int count) {
        long sentMillis = nowMillis;
        for (int i = 0; i < count; i++) {
            CompletableFuture<Applied> write = cluster.node(id).propose(bytes("w"));
            var _ = write.thenRun(() -> slowestMillis = Math.max(slowestMillis, nowMillis - sentMillis));
            writes.add(write);
        }
    }

    private void run(int millis, int rate) {
        perSecond = rate;
        SteppedAgents agents = cluster.server(leader).agents;
        for (long end = nowMillis + millis; nowMillis < end; ) {
            if (agents.hasWork("apply")) {
                agents.step("apply");
            } else {
                tick();
            }
        }
    }

    /** Everything else runs while the first leader is inside a command. */
    private void spendOneCommand() {
        for (busyMillis[leader] += costMillis[leader];
                busyMillis[leader] >= TICK_MILLIS;
                busyMillis[leader] -= TICK_MILLIS) {
            tick();
        }
    }

    private void tick() {
        cluster.pause(Duration.ofMillis(TICK_MILLIS));
        nowMillis += TICK_MILLIS;
        propose(leader, perSecond * TICK_MILLIS / 1000);
        IntStream.rangeClosed(1, 3).filter(id -> id != leader).forEach(this::tickFollower);
        cluster.server(leader).agents.step("consensus");
        cluster.settle();
    }

    /** A follower applies a run once the time for all its entries has passed. */
    private void tickFollower(int id) {
        SteppedAgents agents = cluster.server(id).agents;
        busyMillis[id] += TICK_MILLIS;
        while (agents.hasWork("apply") && busyMillis[id] >= nextRunMillis(id)) {
            busyMillis[id] -= nextRunMillis(id);
            agents.step("apply");
        }
        busyMillis[id] = agents.hasWork("apply") ? busyMillis[id] : 0;
        agents.step("consensus");
    }

    private long nextRunMillis(int id) {
        cluster.sent(AppendEntries.class).forEach(append -> append.runs().forEach(run -> runEnds.add(run.lastIndex())));
        cluster.sent.clear();
        RaftStatus status = cluster.node(id).status();
        return (Math.min(status.commitIndex(), runEnds.higher(status.appliedIndex())) - status.appliedIndex())
                * costMillis[id];
    }

    private static CompletableFuture<byte[]> proposeRemote(NodeRuntime node, byte[] request) {
        return proposeRemote(node, request, ClientDeadline.UNLIMITED_NANOS);
    }

    private static CompletableFuture<byte[]> proposeRemote(NodeRuntime node, byte[] request, long patienceNanos) {
        try (DeferredWakeups wakeups = new DeferredWakeups()) {
            return NodeAccess.of(node).proposeRemote(request, new ClientDeadline(patienceNanos, 0), wakeups);
        }
    }
}
