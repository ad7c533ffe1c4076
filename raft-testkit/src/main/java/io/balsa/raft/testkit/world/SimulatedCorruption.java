package io.balsa.raft.testkit.world;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;

/**
 * Corrupts a {@link SimulatedDatabase} while its node runs (P6). The corruption survives restarts, and fails every snapshot's check.
 * It may also fail writes, queries on views or the next start, and may be in the snapshot from which the node tries to rebuild.
 */
public final class SimulatedCorruption {

    /** A node gives up after more rebuilds in a row. */
    private static final int MAX_PER_INCARNATION = 3;

    /** Each rejection in a row doubles the pause before the next transfer. */
    private static final int MAX_REJECTIONS_IN_A_ROW = 2;

    /** The run's say in the faults. */
    public interface Rules {

        /** Whether new faults may begin. */
        boolean allowsFaults();

        /** Whether the cluster could do without this node's snapshot, and if {@code stateToo}, without its database. */
        boolean canLoseSnapshot(boolean stateToo);

        /** The node is about to learn of corruption, so its state machine may go back to a snapshot. */
        void onDetected(String how);
    }

    private final Draws draws;
    private final Rules rules;
    private final Coverage coverage;
    private final double chancePerCommit;
    private double chancePerWrite;
    private int injected;
    private boolean corrupt;
    private boolean writeFailed;
    private int rejections; // since the last restore

    public SimulatedCorruption(Draws draws, Rules rules, Coverage coverage) {
        this.draws = draws;
        this.rules = rules;
        this.coverage = coverage;
        chancePerCommit = draws.chance(0.4) ? 1.0 / draws.logUniform(10, 500) : 0;
    }

    /** Whether the node has rejected a snapshot, and has not been restored since. */
    public boolean awaitsSnapshot() {
        return rejections > 0;
    }

    /** Whether the database is corrupt, even if its node does not know that yet. */
    public boolean isPresent() {
        return corrupt;
    }

    void onOpen(boolean hasData) {
        injected = corrupt ? 1 : 0;
        writeFailed = false;
        rejections = 0;
        if (corrupt && hasData && draws.nextBoolean()) {
            writeFailed = true;
            throw detected("as it opens", Counter.CORRUPTION_AT_OPEN);
        }
    }

    void onWrite() {
        if (corrupt && draws.chance(chancePerWrite) && (!awaitsSnapshot() || rules.canLoseSnapshot(true))) {
            writeFailed = true;
            throw detected("in a transaction", Counter.CORRUPTION_IN_TRANSACTIONS);
        }
    }

    /** Called by a query on a view. */
    void onRead() {
        if (corrupt && draws.chance(0.1)) {
            throw detected("in a query", Counter.CORRUPTION_IN_QUERIES);
        }
    }

    void onCommitted() {
        if (!corrupt && injected < MAX_PER_INCARNATION && draws.chance(chancePerCommit) && rules.allowsFaults()) {
            injected++;
            corrupt = true;
            chancePerWrite = draws.nextBoolean() ? 0 : 1.0 / draws.logUniform(1, 50);
        }
    }

    /** Whether only a restore or a clear may follow. */
    boolean hasFailedWrite() {
        return writeFailed;
    }

    SnapshotWriter checked(SnapshotWriter captured) {
        if (!corrupt) {
            return captured;
        }
        captured.close();
        return _ -> {
            throw detected("in a snapshot's check", Counter.CORRUPTION_IN_CHECKS);
        };
    }

    /** A leader's snapshot can be corrupt too, but less often than the one that shares files with a corrupt database. */
    void beforeRestore() {
        boolean drawn =
                chancePerCommit > 0 && rejections < MAX_REJECTIONS_IN_A_ROW && draws.chance(corrupt ? 0.4 : 0.1);
        if (drawn && rules.allowsFaults() && rules.canLoseSnapshot(writeFailed || !corrupt)) {
            rejections++;
            throw detected("in the snapshot to restore", Counter.SNAPSHOTS_REJECTED);
        }
    }

    void onReplaced() {
        coverage.count(Counter.SNAPSHOTS_REPLACED, awaitsSnapshot() ? 1 : 0);
        corrupt = false;
        writeFailed = false;
        rejections = 0;
    }

    void onDeleted() {
        rejections = 0;
        onReplaced();
    }

    private CorruptStateException detected(String how, Counter counter) {
        coverage.count(counter);
        rules.onDetected(how);
        return new CorruptStateException("simulated corruption " + how);
    }
}
