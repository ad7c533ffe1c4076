package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.event.ProblemEvent;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.machine.Corruption;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces a corrupt database (ADR 115), or a state that a verdict has made wrong (ADR 297), while the node runs. It restores the newest
 * snapshot, or clears the state if there is none. The apply agent then replays the log. Apply thread only, unless noted.
 */
public final class Rebuild {

    /** How many rebuilds in a row may fail to remove a fault. More would not help a failing disk. */
    private static final int MAX_ATTEMPTS = 3;

    private enum Stage {
        SOUND,
        /** A check or a query found corruption. The database stays in use until a good snapshot is at hand. */
        SUSPECT,
        /** A write failed, or the state is wrong, so it cannot be used. */
        BROKEN,
        /** The data was replaced, and has not reached the index that was applied before. */
        REPLAYING,
        /** Corruption was found again after {@code MAX_ATTEMPTS} rebuilds. The database stays in use, and is not rebuilt. */
        GIVEN_UP
    }

    /** Why the state is rebuilt, from the mildest reason on. */
    private enum Cause {
        /** A failed entry may have changed the state. That happens on all nodes alike, and as often as a client likes. */
        UNDO,
        /** A verdict has failed an entry that the state has applied. */
        CONTRADICTION,
        CORRUPTION
    }

    private final ApplyAgent.State state;
    private final SnapshotPublisher publisher;
    private final NodeParts parts;
    private final Runnable wake;
    private volatile Stage stage = Stage.SOUND;
    private volatile String finding = "";
    private volatile Cause cause = Cause.UNDO;
    private int failedReads; // since the last good snapshot
    private int failedWrites; // consecutive failures without progress beyond failedIndex
    private long failedIndex;

    /** @param wake requests a full cycle of the apply agent */
    public Rebuild(ApplyAgent.State state, SnapshotPublisher publisher, NodeParts parts, Runnable wake) {
        this.state = state;
        this.publisher = publisher;
        this.parts = parts;
        this.wake = wake;
        state.snapshots().reportTo(this::onSnapshotTaken, this::onReadFailed);
    }

    /** Returns whether a rebuild follows. If not, the node must stop. */
    boolean onWriteFailed(Throwable failure, long publishedIndex) {
        failedWrites = publishedIndex > failedIndex ? 1 : failedWrites + 1;
        failedIndex = publishedIndex;
        Optional<CorruptStateException> corrupt = Corruption.in(failure);
        if (corrupt.isEmpty() || failedWrites > MAX_ATTEMPTS) {
            return false;
        }
        report(Stage.BROKEN, corrupt.get());
        return true;
    }

    /** The state is wrong, as is any snapshot from this index on. */
    void discard(long wrongFrom, String reason) {
        Cause found = wrongFrom == Long.MAX_VALUE ? Cause.UNDO : Cause.CONTRADICTION;
        if (found == Cause.UNDO) {
            parts.log().debug("rebuilds its state, because {}", reason);
        } else {
            parts.log().warn("rebuilds its state, because {}", reason);
        }
        publisher.newest().filter(own -> own.index() >= wrongFrom).ifPresent(own -> publisher.reject(own, reason));
        if (stage == Stage.SOUND || found.compareTo(cause) >= 0) {
            cause = found;
            finding = reason;
        }
        stage = Stage.BROKEN;
        wake.run();
    }

    /** A query or a snapshot has failed. Returns whether it met corruption that a rebuild will remove. */
    boolean onReadFailed(Throwable failure) {
        Optional<CorruptStateException> corrupt = Corruption.in(failure);
        if (corrupt.isPresent() && stage == Stage.SOUND) {
            report(++failedReads > MAX_ATTEMPTS ? Stage.GIVEN_UP : Stage.SUSPECT, corrupt.get());
        }
        return corrupt.isPresent() && stage == Stage.SUSPECT;
    }

    private void report(Stage next, CorruptStateException corrupt) {
        finding = String.valueOf(corrupt.getMessage());
        cause = Cause.CORRUPTION;
        stage = next;
        parts.log().error("{}", sentence(next));
        parts.events()
                .emit(new ProblemEvent.Warning(parts.events().origin(), "state_machine", sentence(next), Map.of()));
        if (state.quarantine().isImposed()) {
            publisher.newest().ifPresent(own -> publisher.reject(own, "it may hold this node's diverged state"));
        }
        wake.run();
    }

    private void onSnapshotTaken() {
        failedReads = 0;
        if (stage == Stage.GIVEN_UP) {
            stage = Stage.SOUND;
        }
    }

    /** Whether {@link #start} must be called. A rebuild waits while a snapshot is written, because the writer reads the database. */
    boolean isDue(long commitIndex) {
        return (stage == Stage.BROKEN
                        || (stage == Stage.SUSPECT && state.restorer().isNewestUsable(commitIndex)))
                && !state.snapshots().isUnderWay();
    }

    /** Schedules the restore. Returns false if there is no snapshot, so that the caller must clear the database. */
    boolean start() {
        Optional<SnapshotInfo> newest = publisher.newest();
        newest.ifPresent(snapshot -> state.restorer().rebuildFrom(snapshot, stage == Stage.SUSPECT));
        return newest.isPresent();
    }

    /** The database was restored or cleared, for whatever reason. */
    void onReplaced() {
        if (stage != Stage.SOUND) {
            stage = Stage.REPLAYING;
        }
    }

    /** The database has reached the index that was applied before. Returns false if a rebuild is still waiting to start. */
    boolean onCaughtUp() {
        if (stage == Stage.REPLAYING) {
            stage = Stage.SOUND;
            if (cause == Cause.CORRUPTION) {
                parts.log().info("the database is rebuilt");
            }
        }
        return stage != Stage.SUSPECT;
    }

    boolean isBroken() {
        return stage == Stage.BROKEN;
    }

    /** Whether the node cannot serve because of a rebuild. Called by any thread. */
    public boolean isUnderWay() {
        Stage current = stage;
        return current == Stage.BROKEN
                || current == Stage.REPLAYING
                || (current == Stage.SUSPECT && state.restorer().isPending());
    }

    /** Whether that rebuild replaces a corrupt database. Called by any thread. */
    public boolean isRepairing() {
        return isUnderWay() && cause == Cause.CORRUPTION;
    }

    /** Whether that rebuild only undoes a failed entry. Called by any thread. */
    public boolean isUndoing() {
        return isUnderWay() && cause == Cause.UNDO;
    }

    /** Called by any thread. */
    public Optional<RaftHealth.Problem> problem() {
        Stage current = stage;
        if (current == Stage.SOUND) {
            return Optional.empty();
        }
        return Optional.of(
                cause == Cause.CORRUPTION
                        ? new RaftHealth.Problem(RaftHealth.Kind.STORE_CORRUPT, sentence(current))
                        : new RaftHealth.Problem(
                                RaftHealth.Kind.REBUILDING,
                                "the state is being rebuilt from a snapshot and the log, because " + finding));
    }

    private String sentence(Stage current) {
        return current == Stage.GIVEN_UP
                ? "the database is corrupt again after " + MAX_ATTEMPTS
                        + " rebuilds; check the disk, or replace this node: " + finding
                : "the database is corrupt, and is being rebuilt from a snapshot and the log: " + finding;
    }
}
