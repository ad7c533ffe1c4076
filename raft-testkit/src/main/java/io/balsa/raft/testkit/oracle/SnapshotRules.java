package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;

/**
 * Checks how a server takes, receives, installs and restores snapshots, and compacts its log (chapter 5). A snapshot
 * covers only committed and applied entries and never replaces newer state. No entry is dropped before a durable
 * snapshot covers it.
 */
final class SnapshotRules {

    private final ServerView view;
    private final CommittedLog committedLog;
    private Optional<Long> capturedIndex = Optional.empty(); // the applied index at the last capture
    private long notifiedIndex; // the core has been notified of snapshots up to this index
    private long baseIndex;
    private boolean mayRebuild;

    SnapshotRules(ServerView view, CommittedLog committedLog) {
        this.view = view;
        this.committedLog = committedLog;
    }

    /** The server starts with a log that begins after this index. */
    void onStart(long base) {
        baseIndex = base;
        notifiedIndex = view.store().snapshotIndex();
        capturedIndex = Optional.empty();
    }

    /** Records the applied index at a capture of the state machine. */
    void onCaptured() {
        capturedIndex = Optional.of(view.applied);
    }

    /**
     * Checks a local snapshot that has become durable. Its index must match what the state machine had applied when it
     * was captured (S5). A witness has no state machine.
     */
    void onTaken(SnapshotInfo snapshot) {
        committedLog.requireSnapshot(snapshot, "a snapshot that " + view.id + " has taken");
        long appliedAtCapture = capturedIndex.orElse(-1L);
        boolean matchesCapture = appliedAtCapture >= 0
                && snapshot.index() <= view.commitIndex
                && committedLog.lastCommandUpTo(Math.max(appliedAtCapture, snapshot.index()))
                        <= Math.min(appliedAtCapture, snapshot.index());
        if (view.store().isWitness ? snapshot.index() > view.commitIndex : !matchesCapture) {
            throw new Violation(
                    "S5",
                    view.id + " has taken a " + snapshot + " when it had applied " + appliedAtCapture
                            + " and committed " + view.commitIndex);
        }
        view.store().publish(snapshot);
    }

    /** A leader's snapshot is durable. */
    void onReceived(SnapshotInfo snapshot) {
        committedLog.requireSnapshot(snapshot, "a snapshot that " + view.id + " was sent");
        view.store().publish(snapshot);
    }

    void allowRebuild() {
        mayRebuild = true;
    }

    /** Only a corrupt database is cleared, and only if the whole log is there to replay (P6). */
    void onCleared() {
        if (!mayRebuild || baseIndex > 0) {
            throw new Violation("P6", view.id + " clears its database, and its log begins after " + baseIndex);
        }
        mayRebuild = false;
        view.applied = 0;
    }

    /** The state machine must match the snapshot (S5), and moves backwards only if it is corrupt (D1). */
    void onRestored(SnapshotInfo snapshot) {
        committedLog.requireSnapshot(snapshot, "a snapshot from which " + view.id + " is restored");
        if (snapshot.index() > view.store().snapshotIndex() || snapshot.index() > view.commitIndex) {
            throw new Violation(
                    "S5",
                    view.id + " is restored from a " + snapshot + ", but its disk has "
                            + view.store().snapshot() + ", and its commit index is " + view.commitIndex);
        }
        if (snapshot.index() <= view.applied && !mayRebuild) {
            throw new Violation("D1", view.id + " has applied " + view.applied + " and goes back to a " + snapshot);
        }
        mayRebuild &= snapshot.index() > view.applied;
        view.applied = snapshot.index();
    }

    void onStep(Input input) {
        if (input instanceof Input.SnapshotTaken taken) {
            onNotified(taken.snapshot());
        } else if (input instanceof Input.SnapshotReceived received) {
            onNotified(received.snapshot());
        }
    }

    private void onNotified(SnapshotInfo snapshot) {
        if (snapshot.index() > view.store().snapshotIndex()) {
            throw new Violation("D3", view.id + " relies on a " + snapshot + ", which is not on its disk");
        }
        notifiedIndex = Math.max(notifiedIndex, snapshot.index());
    }

    /**
     * A snapshot replaces the log up to its last index, or the whole log, before the entries of the same Ready are
     * appended.
     */
    void install(Ready ready, boolean staysLeader) {
        if (ready.snapshots().install().isEmpty()) {
            return;
        }
        SnapshotInfo snapshot = ready.snapshots().install().get();
        if (snapshot.index() > view.store().snapshotIndex()) {
            throw new Violation("D3", view.id + " installs a " + snapshot + ", which is not on its disk");
        }
        if (snapshot.index() <= Math.max(view.commitIndex, view.applied)) {
            throw new Violation(
                    "D5", view.id + " installs a " + snapshot + " where " + view.commitIndex + " is committed");
        }
        if (staysLeader) {
            throw new Violation("S2", view.id + " leads and replaces its log by a " + snapshot);
        }
        if (!view.log.matchesCommittedUpTo(snapshot.index())) {
            view.log.resetToSnapshot(snapshot.index(), LoggedMemberships.Entry.of(snapshot));
        }
    }

    /** Compacted entries must be covered by a snapshot (D6), and must not reappear (D1). */
    void onReady(Ready ready, long base) {
        long snapshotIndex = view.store().snapshotIndex();
        long compactTo = ready.snapshots().compactTo();
        if (compactTo > snapshotIndex
                || base > snapshotIndex
                || compactTo > ready.commitIndex()
                || notifiedIndex > ready.commitIndex()) {
            throw new Violation(
                    "D6",
                    view.id + " drops entries up to " + compactTo + ", so that its log begins after " + base
                            + "; its snapshot ends at " + snapshotIndex + ", and its commit index is "
                            + ready.commitIndex());
        }
        if (base < baseIndex) {
            throw new Violation("D1", view.id + " has dropped entries up to " + baseIndex + " and has them again");
        }
        baseIndex = base;
        view.store().allowCompaction(compactTo);
    }
}
