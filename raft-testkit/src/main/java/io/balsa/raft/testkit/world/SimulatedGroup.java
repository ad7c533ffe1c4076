package io.balsa.raft.testkit.world;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Answers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One group on simulated hosts, with its oracle and clients. Each command increments a counter, so a history is linearizable if no
 * command counts twice and no operation misses one that completed before it began (R1).
 */
final class SimulatedGroup {

    final int id;
    final Membership initial;
    final SafetyOracle oracle;
    final GroupApplication application;

    /** The hosts that must have a replica. */
    final List<SimulatedHost> hosts;

    private final HostCluster cluster;
    private final Map<Long, Long> countByCommand = new TreeMap<>(); // 0 if it was refused
    private long commands;
    private long observed;

    SimulatedGroup(HostCluster cluster, int id, List<SimulatedHost> hosts) {
        this.cluster = cluster;
        this.id = id;
        this.hosts = hosts;
        initial = Membership.ofVoters(hosts.stream().map(host -> host.member).toList());
        oracle = new SafetyOracle(initial, cluster.plan.config());
        application = new GroupApplication(cluster, this);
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
                HostCluster.PATIENCE,
                () -> leaderOn(among).isPresent());
        return leaderOn(among).orElseThrow();
    }

    List<SimulatedHost> without(SimulatedHost host) {
        return hosts.stream().filter(other -> !other.equals(host)).toList();
    }

    boolean survives(SimulatedHost lost) {
        return 2 * without(lost).size() > hosts.size();
    }

    /** Whether each of its hosts runs a replica that votes from its current store. */
    boolean isComplete() {
        List<SimulatedReplica> replicas = replicasOn(hosts);
        return replicas.size() == hosts.size() && replicas.stream().allMatch(SimulatedReplica::isKnownVoter);
    }

    boolean isQuiescentOn(List<SimulatedHost> among) {
        return leaderOn(among)
                .map(leader -> leader.node.status())
                .filter(leader -> replicasOn(among).stream().allMatch(replica -> replica.isQuiescentUnder(leader)))
                .isPresent();
    }

    // --- clients ---

    /** Repeats a request to the leader among these hosts until it succeeds (G3). */
    void insist(List<SimulatedHost> among, Function<SimulatedReplica, CompletableFuture<?>> request) {
        for (long end = cluster.world.nowNanos() + HostCluster.PATIENCE; ; cluster.pass(HostCluster.TIMEOUT / 5)) {
            CompletableFuture<?> result = request.apply(awaitLeader(among));
            cluster.await("G3", "a request to " + this, HostCluster.PATIENCE, result::isDone);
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

    /** Does not wait; the outcome is checked all the same. */
    void startWrite(SimulatedReplica replica) {
        var unused = write(replica);
    }

    void startRead(SimulatedReplica replica) {
        var unused = read(replica);
    }

    CompletableFuture<?> write(SimulatedReplica replica) {
        return write(replica, (int) cluster.draws.logUniform(Long.BYTES, 900));
    }

    CompletableFuture<?> write(SimulatedReplica replica, int bytes) {
        long command = ++commands;
        long least = observed + 1;
        return replica.node
                .propose(ByteBuffer.allocate(bytes).putLong(command).array())
                .whenComplete((applied, failure) -> {
                    if (failure == null) {
                        long count = ByteBuffer.wrap(applied.result()).getLong();
                        onCounted(command, count);
                        observe(Answers.Kind.ACKNOWLEDGED, count, least);
                    } else if (failure instanceof RaftException refusal && refusal.outcome() == Outcome.NOT_APPLIED) {
                        onCounted(command, 0);
                        cluster.answers.count(Answers.Kind.REFUSED);
                    } else {
                        onFailed(Answers.Kind.UNKNOWN, failure);
                    }
                });
    }

    CompletableFuture<?> read(SimulatedReplica replica) {
        long least = observed;
        ReadPolicy policy = cluster.draws.nextBoolean() ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE;
        return replica.node.read(policy, replica::count).whenComplete((count, failure) -> {
            if (failure == null) {
                observe(Answers.Kind.READ, count, least);
            } else {
                onFailed(Answers.Kind.READ_REFUSED, failure);
            }
        });
    }

    /** A replica or a client has seen this outcome of a command. */
    void onCounted(long command, long count) {
        Long earlier = countByCommand.putIfAbsent(command, count);
        if (earlier != null && earlier != count) {
            cluster.fail(
                    this,
                    new Violation(
                            "R1",
                            "command " + command + " has the results " + earlier + " and " + count
                                    + " (0 is a refusal)"));
        }
    }

    private void observe(Answers.Kind kind, long count, long least) {
        cluster.answers.count(kind);
        observed = Math.max(observed, count);
        if (count < least) {
            cluster.fail(this, new Violation("R1", kind + " returned " + count + " instead of at least " + least));
        }
    }

    private void onFailed(Answers.Kind kind, Throwable failure) {
        cluster.answers.count(kind);
        if (!(failure instanceof RaftException)) {
            cluster.fail(this, failure);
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
