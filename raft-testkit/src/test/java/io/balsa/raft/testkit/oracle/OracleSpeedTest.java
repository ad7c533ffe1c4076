package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures and prints the cost of an oracle call in a five-server cluster that commits commands without any faults. */
@DisplayName("OracleSpeedTest: The oracle")
@Tag("soak")
class OracleSpeedTest {

    private static final int ROUNDS = Integer.getInteger("rounds", 40_000);
    // Each quarter of the run is timed in slices. Only the fastest slice counts, because it had the least contention.
    private static final int SLICES_PER_QUARTER = 20;

    private final Membership membership = Membership.ofVoters(LongStream.rangeClosed(1, 5)
            .mapToObj(id -> Member.of(id, "fast:" + id))
            .toList());
    private final List<NodeId> ids = new ArrayList<>(membership.members().keySet());
    private final NodeId leader = ids.get(0);
    private final SafetyOracle oracle = new SafetyOracle(membership, RaftConfig.defaults());
    private long number;
    private long calls;

    @Test
    @DisplayName("takes constant time per call, however long the logs are")
    void takesConstantTime() {
        electLeader();
        long[] best = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
        long last = 1;
        for (int slice = 0; slice < best.length * SLICES_PER_QUARTER; slice++) {
            calls = 0;
            long startNanos = cpuNanos();
            for (int i = 0; i < ROUNDS / SLICES_PER_QUARTER; i++) {
                round(++last);
            }
            int quarter = slice / SLICES_PER_QUARTER;
            best[quarter] = Math.min(best[quarter], (cpuNanos() - startNanos) / calls);
        }
        System.out.printf("a call takes %s ns at best in the quarters of %d entries%n", Arrays.toString(best), last);

        assertThat(oracle.committed()).isEqualTo(last);
        assertThat(best[3]).isLessThan(3 * best[1] + 100);
    }

    /** This thread's CPU time, which excludes other load on the machine. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private void ready(NodeId id, RaftRole role, List<EntryRun> entries, long commit, long last, Message... messages) {
        CoreState core = new CoreState(membership, 0, 0, last - entries.size());
        oracle.onReady(id, core, buildReady(role, entries, commit, last, messages));
        calls++;
        if (!entries.isEmpty()) {
            oracle.onDurable(id, number);
            calls++;
        }
        for (Message message : messages) {
            oracle.onSent(message);
            calls++;
        }
    }

    private Ready buildReady(RaftRole role, List<EntryRun> entries, long commit, long last, Message... messages) {
        return ScriptedCluster.ready(
                ++number,
                Optional.empty(),
                entries,
                List.of(messages),
                List.of(),
                new Ready.Status(role, 1, Optional.of(leader), commit, last));
    }

    private void electLeader() {
        HardState voted = new HardState(1, Optional.of(leader));
        for (NodeId id : ids) {
            StoredState stored = new StoredState(
                    new NodeIdentity("fast", id, 0),
                    membership,
                    voted,
                    LogPosition.ZERO,
                    LogPosition.ZERO,
                    List.of(),
                    List.of());
            oracle.onStart(id, stored, List.of());
        }
        Ready won = ScriptedCluster.ready(
                ++number,
                Optional.empty(),
                List.of(noOp(1, 1)),
                List.of(),
                List.of(new CoreEvent.RoleChanged(RaftRole.LEADER, 1, Optional.of(leader))),
                new Ready.Status(
                        RaftRole.LEADER, /* term= */ 1, Optional.of(leader), /* commitIndex= */ 0, /* lastIndex= */ 1));
        oracle.onReady(
                leader,
                new CoreState(membership, /* membershipIndex= */ 0, /* baseIndex= */ 0, /* durableIndex= */ 0),
                won);
        oracle.onDurable(leader, number);
        for (NodeId follower : ids.subList(1, 5)) {
            ready(follower, RaftRole.FOLLOWER, List.of(noOp(1, 1)), 0, 1);
        }
    }

    /** Replicates, commits and applies one command on all servers, and exchanges one round of heartbeats. */
    private void round(long index) {
        List<EntryRun> runs = List.of(entry(index, 1, "set k" + index + " to a value"));
        LogPosition previous = new LogPosition(index - 1, 1);
        ready(leader, RaftRole.LEADER, runs, index - 1, index);
        for (NodeId follower : ids.subList(1, 5)) {
            ready(
                    leader,
                    RaftRole.LEADER,
                    List.of(),
                    index - 1,
                    index,
                    new AppendEntries(1, leader, follower, previous, runs, index - 1),
                    new Heartbeat(1, leader, follower, index - 1, index));
            ready(follower, RaftRole.FOLLOWER, runs, index - 1, index);
            AppendEntriesAccepted accepted = new AppendEntriesAccepted(1, follower, leader, index);
            oracle.onSent(accepted);
            oracle.onSent(new HeartbeatReply(1, follower, leader, index));
            oracle.onStep(leader, new Input.Received(accepted));
            calls += 3;
        }
        for (NodeId id : ids) {
            ready(id, id.equals(leader) ? RaftRole.LEADER : RaftRole.FOLLOWER, List.of(), index, index);
            oracle.onApplied(id, runs.get(0), index, new byte[8]);
            calls++;
        }
        oracle.fullCheck();
    }
}
