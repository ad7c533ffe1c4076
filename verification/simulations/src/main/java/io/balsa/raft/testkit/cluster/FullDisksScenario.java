package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.Trace;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Another program keeps taking the free space of any subset of three disks, while commands arrive one at a time. Commands must work while
 * a majority has space, and must be refused otherwise. Reads must work in both cases, also after a node with space restarts (L10).
 */
final class FullDisksScenario {

    private static final int[] ALL = {1, 2, 3};
    private static final int MAX_COMMANDS = 100;

    /** Long enough for a follower's report of its full disk to reach the leader, although some messages are lost. */
    private static final long PAUSE_NANOS = SECOND / 2;

    private final ScriptedRun cluster;
    private final List<Integer> filled;
    private boolean isFilling = true;

    FullDisksScenario(long seed, Optional<Trace> trace) {
        int subset = 1 + Draws.stream(seed, "full disks scenario").nextInt(7);
        filled = IntStream.of(ALL)
                .filter(id -> (subset >> (id - 1)) % 2 == 1)
                .boxed()
                .toList();
        SnapshotConfig onlyWhenFull =
                SnapshotConfig.builder().everyEntries(0).trailingEntries(0).build();
        cluster = new ScriptedRun(Plan.scripted(seed, config -> config.snapshots(onlyWhenFull)), trace);
    }

    void run(Coverage coverage) {
        cluster.bootstrap(SupportedLevels.DEFAULT);
        cluster.write("before", ALL);
        filled.forEach(id -> cluster.server(id).limitDiskSpace(0));
        keepFull();
        if (writeUntilFull()) {
            cluster.advance(10 * SECOND);
            checkCommands(coverage);
            IntStream.of(ALL).filter(id -> !filled.contains(id)).findFirst().ifPresent(cluster::restart);
            require("a linearizable read", () -> cluster.retryUntilDone(RaftNode::readIndex, ALL));
        }
        isFilling = false;
        filled.forEach(id -> cluster.server(id).restoreDiskSpace());
        require("a command after space was freed", () -> cluster.write("after", ALL));
    }

    /** Takes the space that a full node frees. A node that has yet to notice its full disk keeps what it has. */
    private void keepFull() {
        if (isFilling) {
            filled.stream()
                    .filter(this::isFull)
                    .forEach(id -> cluster.server(id).limitDiskSpace(0));
            cluster.world().in(10 * MILLISECOND, this::keepFull);
        }
    }

    private boolean isFull(int id) {
        return cluster.server(id)
                .nodeEvenIfFailed()
                .filter(node -> node.status().diskFull())
                .isPresent();
    }

    /** Returns whether the disks are full, and every command has found space. A command in flight may stop the reads. */
    private boolean writeUntilFull() {
        int needed = Math.min(2, filled.size());
        for (int i = 0; i < MAX_COMMANDS; i++) {
            if (filled.stream().filter(this::isFull).count() >= needed) {
                return true;
            }
            filled.forEach(id -> cluster.server(id).limitDiskSpace(0));
            CompletableFuture<?> result = propose();
            cluster.advance(PAUSE_NANOS);
            if (!result.isDone()) {
                return false;
            }
        }
        return false;
    }

    private void checkCommands(Coverage coverage) {
        long full = filled.stream().filter(this::isFull).count();
        if (full == 1 && filled.size() == 1) {
            require("a command beside one full disk", () -> cluster.retryUntilDone(node -> propose(), ALL));
        } else if (full > 1) {
            CompletableFuture<?> result = propose();
            cluster.advance(SECOND);
            Throwable failure = result.handle((applied, cause) -> cause).getNow(null);
            if (!(failure instanceof ProposalRefusedException refused)
                    || refused.reason() != ProposalRefusedException.Reason.DISK_FULL) {
                throw new Violation("L10", "with " + full + " full disks, a command was not refused: " + result);
            }
            coverage.count(Counter.REFUSED_FOR_FULL_QUORUM);
        }
    }

    private CompletableFuture<?> propose() {
        return cluster.awaitLeader(ALL)
                .node()
                .propose("fills the disk ".repeat(30).getBytes(StandardCharsets.UTF_8));
    }

    private void require(String what, Runnable step) {
        try {
            step.run();
        } catch (Violation found) {
            throw found.invariant().equals("H2")
                    ? new Violation(
                            "L10", "with the disks " + filled + " full, " + what + " fails: " + found.getMessage())
                    : found;
        }
    }
}
