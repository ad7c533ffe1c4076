package io.balsa.raft.testkit.host;

import io.balsa.raft.Applied;
import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.ResultDroppedException;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.load.Reader;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.ServerEvents;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.CommandSizes;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import io.balsa.raft.testkit.world.InformedStores;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** One group on simulated hosts, with its oracle and the requests that episodes send straight to its replicas. */
final class SimulatedGroup {

    /** Limits so small that a few dead clients reach them. */
    static final SessionLimits SESSION_LIMITS = new SessionLimits(
            /* maxSessions= */ 12,
            /* maxUnacknowledged= */ 16,
            /* maxUnacknowledgedInAll= */ 48,
            /* maxResultBytes= */ 1 << 20,
            /* maxResultBytesInAll= */ 1 << 23);

    final int id;
    final GroupApplication application;
    final GroupTimers timers;
    final InformedStores informedStores;
    final CounterHistory clientHistory = new CounterHistory();

    /** Replaced when a restore or a new bootstrap starts another history. */
    SafetyOracle oracle;

    /** The hosts that must have a replica. */
    final List<SimulatedHost> hosts;

    /** Whether empty replicas wait for an operator. */
    boolean explicitBootstrap;

    /** Whether its databases can become corrupt. A rebuild replays the log, which takes long if commands are expensive. */
    boolean corruptsDatabases = true;

    private final HostCluster cluster;
    private boolean checked = true;

    SimulatedGroup(HostCluster cluster, int id, List<SimulatedHost> hosts) {
        this.cluster = cluster;
        this.id = id;
        this.hosts = hosts;
        oracle = newOracle();
        informedStores = new InformedStores(cluster.world);
        application = new GroupApplication(cluster, this);
        timers = new GroupTimers(cluster, this);
    }

    private SafetyOracle newOracle() {
        SafetyOracle fresh = new SafetyOracle(voters(), cluster.plan.config());
        fresh.limitSessions(SESSION_LIMITS);
        return fresh;
    }

    /** The membership to bootstrap with. */
    Membership voters() {
        return Membership.ofVoters(hosts.stream().map(host -> host.member).toList());
    }

    /** All replicas are lost, and the group is about to be bootstrapped again. */
    void beginNewHistory() {
        oracle = newOracle();
        clientHistory.onRestored(0);
    }

    /**
     * All replicas are lost, and one is about to be restored from a backup at this index. The restore makes it the only
     * voter.
     */
    void forkHistory(long index) {
        oracle = oracle.forkAt(index);
    }

    /** Ends the checks that can follow only one history. All replicas must be down. */
    void stopChecking() {
        checked = false;
    }

    boolean isChecked() {
        return checked;
    }

    /** The oracle, for as long as it checks the group. */
    ServerEvents events() {
        return checked ? oracle : new ServerEvents() {};
    }

    /** The running replicas on these hosts. */
    List<SimulatedReplica> replicasOn(List<SimulatedHost> among) {
        List<SimulatedReplica> replicas = new ArrayList<>();
        among.forEach(host -> host.replica(this).ifPresent(replicas::add));
        return replicas;
    }

    Optional<SimulatedReplica> leaderOn(List<SimulatedHost> among) {
        return replicasOn(among).stream()
                .filter(replica -> replica.node.status().isLeader())
                .max(Comparator.comparingLong(replica -> replica.node.status().term()));
    }

    SimulatedReplica awaitLeader(List<SimulatedHost> among) {
        cluster.await(
                "G1",
                "a leader of " + this + " on " + among,
                HostCluster.MAX_WAIT,
                () -> leaderOn(among).isPresent());
        return leaderOn(among).orElseThrow();
    }

    List<SimulatedHost> without(SimulatedHost host) {
        return hosts.stream().filter(other -> !other.equals(host)).toList();
    }

    boolean survives(SimulatedHost lost) {
        return 2 * without(lost).size() > hosts.size();
    }

    /**
     * Whether every host of the group runs a voting replica, and the membership records that replica's current store
     * id.
     */
    boolean hasAllVoters() {
        List<SimulatedReplica> replicas = replicasOn(hosts);
        return replicas.size() == hosts.size() && replicas.stream().allMatch(SimulatedReplica::votesWithCurrentStore);
    }

    boolean isQuiescentOn(List<SimulatedHost> among) {
        return leaderOn(among)
                .map(leader -> leader.node.status())
                .filter(leader -> replicasOn(among).stream().allMatch(replica -> replica.isQuiescentUnder(leader)))
                .isPresent();
    }

    void awaitQuiescence() {
        cluster.await("G2", this + " to quiesce", HostCluster.MAX_WAIT, () -> isQuiescentOn(hosts));
    }

    // --- clients ---

    /** Repeats a request to the leader among these hosts until it succeeds (G3). */
    void retryUntilDone(List<SimulatedHost> among, Function<SimulatedReplica, CompletableFuture<?>> request) {
        for (long end = cluster.world.nowNanos() + HostCluster.MAX_WAIT;
                ;
                cluster.advance(HostCluster.ELECTION_TIMEOUT / 5)) {
            CompletableFuture<?> result = request.apply(awaitLeader(among));
            cluster.await("G3", "a request to " + this, HostCluster.MAX_WAIT, result::isDone);
            if (!result.isCompletedExceptionally()) {
                return;
            }
            if (cluster.world.nowNanos() > end) {
                throw new Violation(
                        "G3",
                        "a request keeps failing: "
                                + result.handle((value, failure) -> failure).join() + "; " + describe());
            }
        }
    }

    void addLearner(SimulatedHost host) {
        change(
                members -> members.contains(host.member.id()),
                admin -> admin.addLearner(host.number, host.member.address()));
    }

    void promote(SimulatedHost host) {
        change(members -> members.isVoter(host.member.id()), admin -> admin.promote(host.number));
    }

    /** Transfers leadership to this host. If it already leads, commits a write instead. */
    void moveLeaderTo(SimulatedHost host) {
        retryUntilDone(
                hosts,
                leader -> leader.host.equals(host) ? write(leader) : leader.node.transferLeadership(host.number));
    }

    /**
     * Changes the membership. If an earlier attempt with an unknown outcome has already appended the change, a write
     * commits it.
     */
    private void change(Predicate<Membership> isAppended, Function<MembershipAdmin, CompletableFuture<?>> request) {
        retryUntilDone(
                hosts,
                leader -> isAppended.test(leader.node.status().membership())
                        ? write(leader)
                        : request.apply(leader.node.membership()));
        cluster.coverage.count(Counter.SIMPLE_CHANGES);
    }

    /** Proposes a command without waiting. Its outcome is still checked. */
    void startWrite(SimulatedReplica replica) {
        var _ = write(replica);
        sometimesStartLargeWrite(replica);
    }

    void startWrite(SimulatedReplica replica, int bytes) {
        var _ = write(replica, bytes);
        sometimesStartLargeWrite(replica);
    }

    private void sometimesStartLargeWrite(SimulatedReplica replica) {
        if (cluster.commandSizes.nextIsLarge()) {
            var _ = write(replica, CommandSizes.padded(new byte[Long.BYTES], cluster.commandSizes.nextLargeBytes()));
        }
    }

    void startRead(SimulatedReplica replica) {
        var _ = read(replica);
    }

    CompletableFuture<?> write(SimulatedReplica replica) {
        return write(replica, (int) cluster.draws.logUniform(Long.BYTES, 900));
    }

    CompletableFuture<?> write(SimulatedReplica replica, int bytes) {
        byte[] payload = new byte[bytes];
        timers.sometimesAddTo(payload);
        return write(replica, payload);
    }

    /** Proposes this payload, after overwriting its first bytes with the id of a new command. */
    CompletableFuture<?> write(SimulatedReplica replica, byte[] payload) {
        long command = clientHistory.newCommand();
        CompletableFuture<Applied> result =
                replica.node.propose(ByteBuffer.wrap(payload).putLong(command).array());
        checkWrite(command, result);
        sometimesScan(replica);
        cluster.clients.onTraffic(this);
        return result;
    }

    CompletableFuture<?> read(SimulatedReplica replica) {
        ReadPolicy policy = cluster.draws.nextBoolean() ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE;
        SafetyOracle atStart = oracle;
        long committed = atStart.committed();
        CompletableFuture<Long> result = replica.node.read(policy, replica::count);
        checkRead(result, count -> count);
        var _ = result.thenAccept(count -> check(() -> atStart.freshness().onRead(policy, count, committed)));
        sometimesScan(replica);
        cluster.clients.onTraffic(this);
        return result;
    }

    // --- checks ---

    /** Checks the outcome of a command that has just been proposed. */
    void checkWrite(long command, CompletableFuture<Applied> result) {
        CounterHistory.Start start = clientHistory.now();
        var _ = result.whenComplete((applied, failure) -> check(() -> {
            switch (failure) {
                case null -> {
                    cluster.outcomes.count(OutcomeCounts.Kind.ACKNOWLEDGED);
                    clientHistory.onAcknowledged(
                            command, ByteBuffer.wrap(applied.result()).getLong(), start);
                }
                case ResultDroppedException _ -> clientHistory.onResultDropped(command);
                case RaftException refusal
                when refusal.outcome() == Outcome.NOT_APPLIED -> {
                    cluster.outcomes.count(OutcomeCounts.Kind.REFUSED);
                    clientHistory.onRefused(command);
                    cluster.frameLimits.ifPresent(limits -> limits.onCommandFailed(refusal));
                }
                default -> onFailed(OutcomeCounts.Kind.UNKNOWN, failure);
            }
        }));
    }

    /** Checks the outcome of a linearizable read that has just begun. */
    <T> void checkRead(CompletableFuture<T> result, ToLongFunction<T> count) {
        CounterHistory.Start start = clientHistory.now();
        var _ = result.whenComplete((value, failure) -> check(() -> {
            if (failure == null) {
                cluster.outcomes.count(OutcomeCounts.Kind.READ);
                clientHistory.onRead(count.applyAsLong(value), start);
            } else {
                onFailed(OutcomeCounts.Kind.READ_REFUSED, failure);
            }
        }));
    }

    /** A replica has applied a command. */
    void onCounted(long command, long count, long index) {
        check(() -> {
            clientHistory.onApplied(command, count);
            oracle.freshness().onCommand(count, index);
        });
    }

    /** The group as the reader of a new replica sees it. A count is its own version, so an answer cannot mix versions. */
    Reader.Group forReader() {
        return new Reader.Group(cluster.world, oracle, cluster.coverage, this::check, answer -> {});
    }

    /** Scans accompany other requests, because a group without requests must quiesce. */
    private void sometimesScan(SimulatedReplica replica) {
        if (application.has(Trait.VIEWS) && replica.isRunning() && cluster.readerDraws.chance(0.3)) {
            replica.reader.readAny();
        }
    }

    private void onFailed(OutcomeCounts.Kind kind, Throwable failure) {
        cluster.outcomes.count(kind);
        if (!(failure instanceof RaftException || failure instanceof CancellationException)) {
            cluster.fail(this, failure);
        }
    }

    /** Runs a check and records any failure. The future or node that calls this method would swallow an exception. */
    private void check(Runnable rule) {
        try {
            if (checked) {
                rule.run();
            }
        } catch (RuntimeException e) {
            cluster.fail(this, e);
        }
    }

    String describe() {
        return this + " "
                + replicasOn(cluster.hosts).stream()
                        .map(SimulatedReplica::describe)
                        .toList();
    }

    @Override
    public String toString() {
        return "group " + id;
    }
}
