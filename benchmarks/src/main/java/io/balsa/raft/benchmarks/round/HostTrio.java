package io.balsa.raft.benchmarks.round;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.HostedReplicas;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.host.HostParts;
import io.balsa.raft.internal.host.HostRuntime;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.file.SharedFileStorage;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Three real hosts with default settings, on one thread. The shared log and the network are in memory. */
final class HostTrio {

    /** The clock runs as it would at 25,000 commits/s, which decides how many heartbeats a commit pays for. */
    private static final long NANOS_PER_COMMIT = TimeUnit.MICROSECONDS.toNanos(40);

    private static final long IDLE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long MAX_LIVE_BYTES = 256 << 20; // the default of SharedFileStorage
    private static final int FILLER_BYTES = 64 << 10;
    private static final String CLUSTER = "benchmark";
    private static final HostParts.Limits LIMITS = new HostParts.Limits(1, 4, 2, 256, 128, group -> false, 8);

    private final OneThread thread = new OneThread();
    private final List<MemoryTransport> transports = new ArrayList<>();
    private final List<RaftNode> leaders = new ArrayList<>();
    private final List<CompletableFuture<Applied>> results = new ArrayList<>();
    private long dutyCycles;

    HostTrio(int groups, Supplier<StateMachine> machines) {
        List<Member> voters = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> Member.of(id, "host-" + id))
                .toList();
        Map<NodeId, MemoryTransport> network = new HashMap<>();
        voters.forEach(voter -> network.put(voter.id(), new MemoryTransport(voter.id(), network)));
        List<RaftHost> hosts = new ArrayList<>();
        for (Member voter : voters) {
            MemoryTransport transport = network.computeIfAbsent(voter.id(), id -> new MemoryTransport(id, network));
            transports.add(transport);
            hosts.add(start(voter.id(), transport, machines));
        }
        for (int group = 0; group < groups; group++) {
            List<CompletableFuture<RaftNode>> replicas = new ArrayList<>();
            for (RaftHost host : hosts) {
                replicas.add(host.create(group, voters));
            }
            runUntil(() -> replicas.stream().allMatch(CompletableFuture::isDone));
        }
        runUntil(() -> hosts.stream().mapToInt(host -> host.status().leaders()).sum() == groups);
        for (int group = 0; group < groups; group++) {
            for (RaftHost host : hosts) {
                if (host.group(group).status().isLeader()) {
                    leaders.add(host.group(group));
                }
            }
        }
    }

    private RaftHost start(NodeId id, MemoryTransport transport, Supplier<StateMachine> machines) {
        RaftConfig config = RaftConfig.defaults();
        HostParts.Replicas replicas = (group, initial, storage, groupTransport, environment) -> HostedReplicas.build(
                RaftNode.builder()
                        .cluster(NodeIdentity.groupName(CLUSTER, group))
                        .id(id.value())
                        .stateMachine(machines.get())
                        .storage(storage)
                        .transport(groupTransport)
                        .config(config),
                initial,
                counting(environment));
        RaftHost host = new HostRuntime(
                new HostParts(
                        CLUSTER,
                        id,
                        SharedFileStorage.on(new MemoryDisk()),
                        transport,
                        config,
                        replicas,
                        group -> {},
                        LIMITS),
                new NodeEnvironment(thread, new SplittableRandom(id.value()), thread, Probe.NONE));
        host.start();
        return host;
    }

    private NodeEnvironment counting(NodeEnvironment environment) {
        return new NodeEnvironment(
                environment.clock(),
                environment.random(),
                (agent, onFailure) -> environment.scheduler().start(new Counted(agent), onFailure),
                environment.probe(),
                environment.hosting());
    }

    /** Commits one command in every group, all at once. */
    void commitInEachGroup(byte[] command) {
        results.clear();
        for (int i = 0; i < leaders.size(); i++) {
            results.add(leaders.get(i).propose(command.clone()));
        }
        for (int i = 0; i < results.size(); i++) {
            CompletableFuture<Applied> result = results.get(i);
            if (!result.isDone()) {
                runUntil(result::isDone);
            }
            result.join();
        }
        thread.advance(leaders.size() * NANOS_PER_COMMIT);
    }

    /**
     * Fills the shared log to its limit, with sizes spread evenly over the groups, as a long run leaves it. From then on the
     * hosts compact a few groups at a time. Equal groups would reach the limit together, after a long time without any.
     */
    void ageLog() {
        long groups = leaders.size();
        for (int group = 0; group < groups; group++) {
            long bytes = MAX_LIVE_BYTES * (2 * group + 1) / (groups * groups);
            for (; bytes > 0; bytes -= FILLER_BYTES) {
                CompletableFuture<Applied> result =
                        leaders.get(group).propose(new byte[(int) Math.min(bytes, FILLER_BYTES)]);
                runUntil(result::isDone);
                result.join();
            }
        }
    }

    /** The duty cycles of all replicas' agents so far. */
    long dutyCycles() {
        return dutyCycles;
    }

    private void runUntil(BooleanSupplier condition) {
        long waitedNanos = 0;
        while (!condition.getAsBoolean()) {
            int work = thread.runDue();
            for (int i = 0; i < transports.size(); i++) {
                work += transports.get(i).deliver();
            }
            if (work == 0) {
                thread.advance(IDLE_STEP_NANOS);
                waitedNanos += IDLE_STEP_NANOS;
            }
            if (waitedNanos > PATIENCE_NANOS) {
                throw new IllegalStateException("the hosts make no progress");
            }
        }
    }

    private final class Counted implements Agent {

        private final Agent agent;

        Counted(Agent agent) {
            this.agent = agent;
        }

        @Override
        public int doWork() {
            dutyCycles++;
            return agent.doWork();
        }

        @Override
        public String name() {
            return agent.name();
        }

        @Override
        public void prepare() {
            agent.prepare();
        }

        @Override
        public long nextSnapshotBytes() {
            return agent.nextSnapshotBytes();
        }

        @Override
        public boolean hasWork() {
            return agent.hasWork();
        }

        @Override
        public long nanosToDeadline() {
            return agent.nanosToDeadline();
        }

        @Override
        public void onStop() {
            agent.onStop();
        }
    }

    /** Supports snapshots, so that the log is compacted as in production. */
    static final class EmptyMachine implements StateMachine {

        private static final byte[] NO_RESULT = {};

        @Override
        public byte[] apply(Command command) {
            return NO_RESULT;
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.of(out -> {});
        }

        @Override
        public void restore(InputStream in) {}
    }
}
