package io.balsa.raft.remote.healthy;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A state machine that only takes virtual time. A command is the id of its {@link Request}, or empty. */
class CostlyMachine implements StateMachine {

    /** Shorter times add up first, because each sleep costs the simulator two thread switches. */
    private static final long MIN_SLEEP_NANOS = Workload.MILLI;

    /** If commits grow, a command itself takes only its cost divided by this. */
    private static final int DEFERRING_DIVISOR = 20;

    private final Cluster cluster;
    private final Cluster.Server server;
    private final int group;
    private final boolean defersWork;
    private int level = 1;
    private long deferredNanos;
    private long owedNanos;
    private int uncommitted;
    private int slowInARow;

    private CostlyMachine(Cluster cluster, Cluster.Server server, int group) {
        this.cluster = cluster;
        this.server = server;
        this.group = group;
        defersWork = group == Cluster.MAIN_GROUP && cluster.workload.hasGrowingCommits();
    }

    static CostlyMachine of(Cluster cluster, Cluster.Server server, int group) {
        return switch (group == Cluster.MAIN_GROUP ? cluster.workload.engine() : Workload.Engine.PLAIN) {
            case PLAIN -> new CostlyMachine(cluster, server, group);
            case BATCH -> new Batches(cluster, server, group);
            case DATABASE -> new Database(cluster, server, group);
        };
    }

    static byte[] commandOf(Request request) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(request.id).array();
    }

    @Override
    public byte[] apply(Command command) {
        if (command.size() > 0) {
            Request request = cluster.requests.get(command.buffer().getInt());
            request.level = request.level == 0 ? level : request.level;
            int factor = group == Cluster.MAIN_GROUP ? cluster.workload.leaderFactor() : 1;
            long nanos = factor == 1 || server.node(group).status().isLeader()
                    ? request.costNanos
                    : request.costNanos / factor;
            long nowNanos = defersWork && nanos <= cluster.workload.commandNanos() ? nanos / DEFERRING_DIVISOR : nanos;
            deferredNanos += nanos - nowNanos;
            uncommitted++;
            spend(nowNanos);
        }
        return new byte[0];
    }

    private void spend(long nanos) {
        owedNanos += nanos;
        if (owedNanos >= MIN_SLEEP_NANOS) {
            long sleepNanos = owedNanos;
            owedNanos = 0;
            server.scheduler.sleep(sleepNanos);
        }
    }

    final void spendCommit() {
        Workload workload = cluster.workload;
        if (uncommitted > 0 && workload.slowCommits().isPresent()) {
            SlowCommits commits = workload.slowCommits().orElseThrow();
            long nanos = commits.nanosOf(uncommitted, workload.seed(), cluster.nowNanos(), slowInARow);
            slowInARow = nanos == commits.longestNanos() ? slowInARow + 1 : 0;
            spend(nanos);
        } else {
            spend(workload.commitNanosAt(cluster.nowNanos()) + deferredNanos);
        }
        uncommitted = 0;
        deferredNanos = 0;
    }

    @Override
    public void levelChanged(int from, int to) {
        level = to;
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        int captured = level;
        return Optional.of(out -> out.write(captured));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        level = in.read();
    }

    private static final class Batches extends CostlyMachine implements BatchStateMachine {
        Batches(Cluster cluster, Cluster.Server server, int group) {
            super(cluster, server, group);
        }

        @Override
        public byte[] apply(Command command) {
            return applyAll(List.of(command)).get(0);
        }

        @Override
        public List<byte[]> applyAll(List<Command> commands) {
            List<byte[]> results =
                    commands.stream().map(command -> super.apply(command)).toList();
            spendCommit();
            return results;
        }
    }

    private static final class Database extends CostlyMachine implements DurableStateMachine {
        Database(Cluster cluster, Cluster.Server server, int group) {
            super(cluster, server, group);
        }

        @Override
        public void open(RecordSink stored) {}

        @Override
        public void commit(RecordChanges changes) {
            spendCommit();
        }

        @Override
        public void clear() {}

        @Override
        public void close() {}
    }
}
