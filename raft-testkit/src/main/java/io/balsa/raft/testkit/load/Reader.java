package io.balsa.raft.testkit.load;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.ReadEvent;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.world.Scan;
import io.balsa.raft.testkit.world.SimulatedQueryThreads;
import io.balsa.raft.testkit.world.World;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@link Scan}s to one incarnation of a node or a hosted replica, and checks the answers. A lease read or a linearizable read must see
 * all that was committed when it began (R3, R2). Any read must see all that this node had reported as applied or had shown to a reader (R7).
 */
public final class Reader {

    /**
     * The group that the node belongs to.
     *
     * @param checker runs a check and records its violation, unless the group is no longer checked
     * @param answerCheck compares an answer with the state at its version
     */
    public record Group(
            World world,
            SafetyOracle oracle,
            Coverage coverage,
            Consumer<Runnable> checker,
            Consumer<byte[]> answerCheck) {}

    private record Start(ReadPolicy policy, long committed, long applied, long shownVersion, long coreReads) {}

    private static final long MILLISECOND = 1_000_000;

    /** Longer than a lease. */
    private static final long MAX_SCAN_NANOS = 1_500 * MILLISECOND;

    private static final int MAX_SLOW_SCANS = 3;

    private final Group group;
    private final RaftNode node;
    private final Optional<SimulatedQueryThreads> threads;
    private final Draws draws;
    private long scans;
    private int pending;
    private int pendingSlow;
    private long shownVersion;
    private long coreReads;

    /** @param threads empty if the state machine has no views, so that no scan is slow */
    public Reader(Group group, RaftNode node, Optional<SimulatedQueryThreads> threads, Draws draws) {
        this.group = group;
        this.node = node;
        this.threads = threads;
        this.draws = draws;
    }

    /** Starts a read of a random kind, or a burst of them. */
    public void readAny() {
        for (int left = draws.chance(0.05) ? 2 + draws.nextInt(6) : 1; left > 0; left--) {
            int choice = draws.nextInt(10);
            ReadPolicy policy = choice < 5 ? ReadPolicy.LOCAL : choice < 9 ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE;
            read(policy, draws.chance(0.1) ? draws.logUniform(MILLISECOND, MAX_SCAN_NANOS) : 0);
        }
    }

    public void readOnLease() {
        read(ReadPolicy.LEASE, 0);
    }

    /** Starts a slow local read on a view, because the node is about to replace, migrate or quarantine its state. */
    public void beforeStateChange() {
        if (threads.isPresent()) {
            read(ReadPolicy.LOCAL, draws.logUniform(20 * MILLISECOND, MAX_SCAN_NANOS));
        }
    }

    /** Sometimes reads a view at the moment at which the apply thread has reported entries as applied. */
    public void onApplied() {
        if (threads.isPresent() && draws.chance(0.05)) {
            read(ReadPolicy.LOCAL, 0);
        }
    }

    /** The node's core has got a read. */
    public void onCoreRead() {
        coreReads++;
    }

    /** Whether all reads have ended. */
    public boolean isIdle() {
        return pending == 0;
    }

    private void read(ReadPolicy policy, long wantedNanos) {
        boolean isSlow = wantedNanos > 0 && threads.isPresent() && pendingSlow < MAX_SLOW_SCANS;
        long nanos = isSlow ? wantedNanos : 0;
        long beforeNanos = draws.nextBoolean() ? 0 : nanos / 2;
        Scan scan = new Scan(++scans, beforeNanos, nanos - beforeNanos);
        Start start =
                new Start(policy, group.oracle.committed(), node.status().appliedIndex(), shownVersion, coreReads);
        long startNanos = group.world.nowNanos();
        group.world.log("reader", () -> "asks " + node.identity().node() + " for " + scan + ", " + start);
        pending++;
        if (isSlow) {
            pendingSlow++;
            threads.orElseThrow().beforeSlowQuery();
        }
        var _ = node.query(policy, scan.encode()).handle((byte[] answer, @Nullable Throwable failure) -> {
            pending--;
            if (isSlow) {
                pendingSlow--;
                threads.orElseThrow().afterSlowQuery();
            }
            boolean wasRunning = isSlow && group.world.nowNanos() - startNanos > MILLISECOND;
            group.checker.accept(
                    failure == null ? () -> onAnswer(scan, start, answer) : () -> onFailure(failure, wasRunning));
            return true;
        });
    }

    private void onAnswer(Scan scan, Start start, byte[] answer) {
        long version = ByteBuffer.wrap(answer).getLong();
        String read = "scan " + scan.id() + " on " + node.identity().node();
        group.world.log("reader", () -> read + " sees version " + version);
        if (version < 0) {
            throw new Violation("R7", read + " returns the garbage of a state that was replaced meanwhile");
        }
        if (isQuarantined()) {
            throw new Violation("R7", read + " is answered in quarantine");
        }
        if (version < start.shownVersion) {
            throw new Violation("R7", read + " goes back from version " + start.shownVersion + " to " + version);
        }
        shownVersion = Math.max(shownVersion, version);
        group.answerCheck.accept(answer);
        group.oracle.freshness().require("R7", read, version, start.applied);
        if (start.policy != ReadPolicy.LOCAL) {
            group.oracle.freshness().onRead(start.policy, version, start.committed);
        }
        if (start.policy == ReadPolicy.LEASE && coreReads == start.coreReads) {
            ReadEvent.LEASE_READ_WITHOUT_CORE.countIn(group.coverage);
        }
    }

    private boolean isQuarantined() {
        return node.divergences().stream()
                .anyMatch(found -> found.server().equals(node.identity().node()));
    }

    private void onFailure(Throwable failure, boolean wasRunning) {
        if (failure instanceof Violation found) {
            throw found; // the view has found it
        }
        if (failure instanceof CorruptStateException) {
            return; // only the simulated database throws it
        }
        Ledger.requireRaftException(failure);
        RaftException refusal = Ledger.raftException(failure).orElseThrow();
        if (wasRunning && refusal instanceof StateDivergedException) {
            ReadEvent.QUARANTINE_DURING_QUERY.countIn(group.coverage);
        } else if (wasRunning && refusal instanceof NodeStoppedException) {
            ReadEvent.STOP_DURING_QUERY.countIn(group.coverage);
        }
    }
}
