package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchConfig;
import io.balsa.raft.Command;
import io.balsa.raft.Divergence;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.metrics.Latencies;
import io.balsa.raft.metrics.RaftMetrics;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Node 1 of a pretended three-node cluster. It applies commands at once, unless a test makes it fail or hang. */
public final class FakeNode implements RaftNode {

    static final Member LEADER = Member.of(2, "http://raft-2:7002");

    private static final Member SELF = Member.of(1, "http://raft-1:7001");
    private static final Membership MEMBERSHIP =
            Membership.ofVoters(List.of(SELF, LEADER, Member.of(3, "http://raft-3:7003")));

    /** The metrics of a node that has applied nothing yet. */
    private static final RaftMetrics METRICS = new RaftMetrics(
            Duration.ofSeconds(1),
            new RaftMetrics.Commands(
                    100,
                    0,
                    12.5,
                    0.75,
                    new Latencies(100, millis(2), millis(1), millis(4), millis(8), millis(9), millis(9)),
                    Latencies.NONE,
                    Map.of()),
            new RaftMetrics.Reads(0, 0, 0),
            new RaftMetrics.Log(100, 1000, 40, 2.5, Latencies.NONE),
            new RaftMetrics.Elections(0, 0, 0),
            new RaftMetrics.Snapshots(0, 0, Latencies.NONE, Latencies.NONE),
            new RaftMetrics.Messages(0, 0),
            new RaftMetrics.Queues(0, 0, 100, Duration.ZERO, Duration.ofMillis(250), Duration.ofMillis(1500)),
            List.of(),
            new RaftMetrics.State(0, List.of()));

    private final StateMachine stateMachine;
    private final FakeMembership changes = new FakeMembership(() -> answer(MEMBERSHIP));
    private final FakeSnapshots snapshots =
            new FakeSnapshots(new SnapshotInfo(new LogPosition(5, 2), 0, MEMBERSHIP, 7, 0), () -> failing());
    private final AtomicLong lastIndex = new AtomicLong();
    private final AtomicReference<ReadPolicy> lastPolicy = new AtomicReference<>();
    private final AtomicLong lastMinIndex = new AtomicLong();
    private volatile Optional<String> historyId = Optional.empty();
    private volatile Optional<RuntimeException> failure = Optional.empty();
    private volatile boolean hangs;
    private final AtomicLong pendingRequests = new AtomicLong();
    private volatile RaftRole role = RaftRole.LEADER;
    private volatile long term = 3;

    public FakeNode(StateMachine stateMachine) {
        this.stateMachine = stateMachine;
    }

    private static Duration millis(long millis) {
        return Duration.ofMillis(millis);
    }

    public void failWith(RuntimeException exception) {
        failure = Optional.of(exception);
    }

    public void succeed() {
        failure = Optional.empty();
    }

    private Optional<RuntimeException> failing() {
        return failure;
    }

    void hang() {
        hangs = true;
    }

    private <T> CompletableFuture<T> pending() {
        CompletableFuture<T> future = new CompletableFuture<>();
        pendingRequests.incrementAndGet();
        var _ = future.whenComplete((value, cancelled) -> pendingRequests.decrementAndGet());
        return future;
    }

    long pendingRequests() {
        return pendingRequests.get();
    }

    public void become(RaftRole newRole, long newTerm) {
        role = newRole;
        term = newTerm;
    }

    public long lastIndex() {
        return lastIndex.get();
    }

    Optional<ReadPolicy> lastPolicy() {
        return Optional.ofNullable(lastPolicy.get());
    }

    long lastMinIndex() {
        return lastMinIndex.get();
    }

    Optional<MembershipChange> lastChange() {
        return changes.last();
    }

    @Override
    public void start() {
        // The fake is always running.
    }

    @Override
    public synchronized CompletableFuture<Applied> propose(byte[] command) {
        if (hangs) {
            return pending();
        }
        if (failure.isPresent()) {
            return CompletableFuture.failedFuture(failure.get());
        }
        long index = lastIndex.incrementAndGet();
        EntryRun run = EntryRun.of(index, term, EntryKind.COMMAND, List.of(command));
        return CompletableFuture.completedFuture(new Applied(index, term, stateMachine.apply(new Command(run, index))));
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, Supplier<T> query) {
        lastPolicy.set(policy);
        if (hangs) {
            return pending();
        }
        return failure.<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(query.get()));
    }

    private <T> CompletableFuture<T> answer(T value) {
        return failure.<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(value));
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        lastMinIndex.set(minIndex);
        return read(policy, query);
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return readIndex().thenAccept(index -> {});
    }

    @Override
    public CompletableFuture<Long> awaitApplied(long index) {
        return CompletableFuture.completedFuture(index);
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership() {
        return answer(LEADER.id());
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(long id) {
        return answer(NodeId.of(id));
    }

    @Override
    public SessionChannel sessions() {
        throw new UnsupportedOperationException("the store has no sessions yet");
    }

    @Override
    public MembershipAdmin membership() {
        return changes;
    }

    @Override
    public SnapshotAdmin snapshots() {
        return snapshots;
    }

    @Override
    public List<MemberStatus> members() {
        return List.of(new MemberStatus(
                LEADER.id(),
                LEADER.address(),
                7,
                RaftRole.FOLLOWER,
                MemberStatus.Standing.ACTIVE,
                Optional.of(Duration.ofMillis(12)),
                OptionalLong.of(3)));
    }

    @Override
    public void preVote(boolean on) {
        // The fake has no elections.
    }

    @Override
    public void batching(BatchConfig config) {
        // The fake has no log.
    }

    @Override
    public void pipelining(PipelineConfig config) {
        // The fake has no followers.
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return answer(lastIndex.get());
    }

    @Override
    public CompletableFuture<Member> awaitLeader() {
        return status().leader().map(CompletableFuture::completedFuture).orElseGet(CompletableFuture::new);
    }

    @Override
    public List<Divergence> divergences() {
        return List.of();
    }

    @Override
    public RaftMetrics metrics() {
        return METRICS;
    }

    @Override
    public RaftHealth health() {
        return new RaftHealth(true, true, List.of());
    }

    @Override
    public EventEmitter events() {
        return new EventEmitter(identity().node());
    }

    @Override
    public RaftStatus status() {
        Optional<Member> leader = switch (role) {
            case LEADER -> Optional.of(SELF);
            case FOLLOWER, LEARNER -> Optional.of(LEADER);
            default -> Optional.empty();
        };
        return new RaftStatus(
                identity(),
                role,
                term,
                leader,
                lastIndex.get(),
                lastIndex.get(),
                lastIndex.get(),
                MEMBERSHIP,
                0,
                false);
    }

    @Override
    public NodeIdentity identity() {
        return new NodeIdentity("test", NodeId.of(1), 99);
    }

    @Override
    public Optional<String> historyId() {
        return historyId;
    }

    void historyId(String id) {
        historyId = Optional.of(id);
    }

    @Override
    public CompletableFuture<Void> terminated() {
        return new CompletableFuture<>();
    }

    @Override
    public void close() {
        // The fake holds no resources.
    }
}
