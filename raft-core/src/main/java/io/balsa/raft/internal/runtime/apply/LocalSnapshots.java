package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.Waiters;
import io.balsa.raft.internal.runtime.snapshot.ExportSink;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Takes automatic and requested snapshots, one at a time: the apply thread captures, the snapshot agent writes. */
public final class LocalSnapshots {

    private final ReplicatedState library;
    private final SnapshotTrigger trigger;
    private final SnapshotAgent writer;
    private final SnapshotPublisher publisher;
    private final Completer completer;
    private final SlowCaptures slowCaptures = new SlowCaptures();
    private final Waiters<Void> idle = new Waiters<>();
    private BooleanSupplier isShared = () -> false;
    private Runnable onTaken = () -> {};
    private Consumer<Throwable> onFailed = _ -> {};
    private Optional<CompletableFuture<SnapshotInfo>> retry = Optional.empty(); // an automatic snapshot after a failure
    private volatile boolean underWay;
    private volatile boolean awaitsState; // a request was refused for a restore, which has not ended
    private boolean unsupported; // the state machine does not support snapshots
    private volatile boolean stopped;
    private volatile Optional<CompletableFuture<SnapshotInfo>> waiting =
            Optional.empty(); // the future of the snapshot in progress

    public LocalSnapshots(
            ReplicatedState library,
            SnapshotTrigger trigger,
            SnapshotAgent writer,
            SnapshotPublisher publisher,
            Completer completer) {
        this.library = library;
        this.trigger = trigger;
        this.writer = writer;
        this.publisher = publisher;
        this.completer = completer;
    }

    /** Sets the test of whether other groups use the state machine too. Its snapshots then fail unless they are empty. */
    public void refuseStateIf(BooleanSupplier shared) {
        isShared = shared;
    }

    /** Sets the listeners for each snapshot's outcome, which run on the apply thread. */
    void reportTo(Runnable taken, Consumer<Throwable> failed) {
        onTaken = taken;
        onFailed = failed;
    }

    boolean isUnderWay() {
        return underWay;
    }

    /** The index of the snapshot from which a rebuild would start; 0 if there is none. */
    long newestIndex() {
        return publisher.newestIndex();
    }

    /** Treats a snapshot that the state machine was restored from as if it had been taken here. */
    void adopt(SnapshotInfo snapshot, AppliedPosition position) {
        writer.announce(snapshot, trigger.trailingEntries(position));
    }

    /**
     * Takes a snapshot if it is time for one.
     *
     * @param backlog how many entries are committed but not applied
     * @param applyThread runs what it is given on the apply agent's thread
     */
    void poll(AppliedPosition position, long backlog, boolean busy, Consumer<Runnable> applyThread) {
        if (isPossible(position)
                && (isFirstDue() || trigger.isDue(position, busy || trigger.isLargeBacklog(backlog)))) {
            CompletableFuture<SnapshotInfo> future = new CompletableFuture<>();
            retry = trigger.hasFailed() ? Optional.of(future) : Optional.empty();
            take(position, applyThread, Optional.empty(), future);
        }
    }

    /** A cheap test that comes before {@link #poll} and {@link #nanosToDeadline}. */
    boolean mayBeDue(AppliedPosition position) {
        return trigger.isReached(position, 1) || isFirstDue();
    }

    private boolean isFirstDue() {
        return library.application().needsFirstSnapshot() && !trigger.hasFailed();
    }

    public void thresholds(SnapshotConfig config) {
        trigger.change(config);
    }

    /** The time until a failed snapshot is retried. */
    long nanosToDeadline(AppliedPosition position) {
        return isPossible(position) ? trigger.nanosToDeadline(position) : Long.MAX_VALUE;
    }

    private boolean isPossible(AppliedPosition position) {
        return !underWay && !unsupported && !stopped && position.knowsMembership() && hasNewEntries(position);
    }

    private boolean hasNewEntries(AppliedPosition position) {
        return position.index() > publisher.newestIndex();
    }

    /** An idle group has no new entries, so it replaces a corrupt snapshot with one at the same index. */
    private boolean canReplace(AppliedPosition position) {
        return publisher.isReplacementWanted() && position.index() > 0 && position.index() == publisher.newestIndex();
    }

    /** Takes a snapshot on request. If {@code backup} names a file, the snapshot is written there instead of the storage. */
    void request(
            AppliedPosition position,
            boolean restoring,
            Consumer<Runnable> applyThread,
            Optional<Path> backup,
            CompletableFuture<SnapshotInfo> future) {
        if (stopped) {
            completer.fail(future, new NodeStoppedException("the node has stopped"));
        } else if (underWay || restoring) {
            awaitsState = restoring;
            refuse(future, ChangeRefusal.SNAPSHOT_IN_PROGRESS);
        } else if (!(hasNewEntries(position) || canReplace(position)) || !position.knowsMembership()) {
            refuse(future, ChangeRefusal.NOTHING_TO_SNAPSHOT);
        } else {
            take(position, applyThread, backup, future);
        }
    }

    /**
     * Writes a snapshot as it would be written at this library level, and discards it. It takes the place of a real one meanwhile, because a
     * state machine has one open writer at a time.
     *
     * @param outcome gets what the capture or the writer has thrown; cancelling it ends the writer
     */
    void tryAt(int libraryLevel, Consumer<Runnable> applyThread, CompletableFuture<Optional<Exception>> outcome) {
        if (stopped || outcome.isDone()) {
            return;
        }
        if (underWay) {
            var _ = awaitIdle().thenRun(() -> applyThread.accept(() -> tryAt(libraryLevel, applyThread, outcome)));
            return;
        }
        Optional<SnapshotWriter> view;
        try {
            view = library.application().captureAt(libraryLevel);
        } catch (RuntimeException e) {
            outcome.complete(Optional.of(e));
            return;
        }
        if (view.isEmpty()) {
            outcome.complete(Optional.empty());
            return;
        }
        underWay = true;
        writer.discard(new SnapshotAgent.Discarded(
                view.get(),
                outcome::isDone,
                failure -> applyThread.accept(() -> {
                    underWay = false;
                    outcome.complete(failure);
                    signalIdle();
                })));
    }

    private void refuse(CompletableFuture<?> future, ChangeRefusal reason) {
        completer.fail(future, new ChangeRefusedException(reason));
    }

    private void take(
            AppliedPosition position,
            Consumer<Runnable> applyThread,
            Optional<Path> backup,
            CompletableFuture<SnapshotInfo> future) {
        waiting = Optional.of(future); // before the state machine is asked, which may hang
        Optional<SnapshotWriter> view;
        List<SnapshotContent.Captured> sections;
        try {
            sections = library.capture();
            view = capture();
        } catch (RuntimeException | Error e) {
            failed(future, new IllegalStateException("the state machine could not be captured: " + e, e));
            if (e instanceof Error error) {
                throw error; // propagates like an Error from any other method of the state machine
            }
            return;
        }
        setUnsupported(view.isEmpty());
        if (unsupported) {
            refuse(future, ChangeRefusal.NO_SNAPSHOTS);
            return;
        }
        underWay = true;
        long entries = position.entries();
        long bytes = position.bytes();
        long applyNanos = position.applyNanos();
        SnapshotAgent.Label label =
                new SnapshotAgent.Label(position.last(), position.membershipIndex(), position.membership());
        writer.take(new SnapshotAgent.Capture(
                label,
                sections,
                view.get(),
                result -> applyThread.accept(() -> {
                    underWay = false;
                    if (result.info().isPresent() && backup.isEmpty()) {
                        trigger.taken(entries, bytes, applyNanos);
                        library.application().forgetInitial();
                        onTaken.run();
                    }
                    result.info().ifPresent(info -> completer.complete(future, info));
                    result.failure().ifPresent(failure -> failed(future, failure));
                    signalIdle();
                }),
                trigger.trailingEntries(position),
                backup.map(file -> new ExportSink(publisher.log().cluster(), label, file, future::isDone))));
    }

    private void setUnsupported(boolean takesNone) {
        if (takesNone && !unsupported) {
            publisher
                    .log()
                    .warn(
                            "is due for a snapshot, but its state machine takes none. The log grows until the disk is full, and each"
                                    + " restart replays all of it; implement StateMachine.snapshot and restore");
        }
        unsupported = takesNone;
    }

    private Optional<SnapshotWriter> capture() {
        long startNanos = trigger.clock().nanoTime();
        Optional<SnapshotWriter> view = library.application().capture(isShared.getAsBoolean());
        slowCaptures.record(trigger.clock().nanoTime() - startNanos, publisher.log());
        return view;
    }

    private void failed(CompletableFuture<?> future, Exception failure) {
        if (stopped) {
            completer.fail(future, nodeStopped());
        } else {
            trigger.failed();
            onFailed.accept(failure);
            if (retry.equals(Optional.of(future))) {
                publisher.onRetryFailed(failure);
            }
            publisher.logFailure("take a snapshot (will retry)", failure);
            completer.fail(future, new ChangeRefusedException(ChangeRefusal.SNAPSHOT_FAILED, failure));
        }
    }

    /** Refuses further snapshots. Called by any thread. */
    public void stop() {
        stopped = true;
    }

    /** Fails the pending request from the closing thread, because an agent hangs. */
    void abandon() {
        stop();
        waiting.ifPresent(future -> completer.fail(future, nodeStopped()));
        signalIdle();
    }

    /** Completes when the snapshot or restore that a request was refused for has ended. Called by any thread. */
    public CompletableFuture<Void> awaitIdle() {
        CompletableFuture<Void> future = idle.add();
        if (!(underWay || awaitsState) || stopped) {
            future.complete(null);
        }
        return future;
    }

    /** No restore is in the way any more: there is a state to capture, or the apply agent has ended. */
    void onRestoreEnded() {
        if (awaitsState) {
            awaitsState = false;
            signalIdle();
        }
    }

    private void signalIdle() {
        idle.takeAll().forEach(future -> future.complete(null));
    }

    private static NodeStoppedException nodeStopped() {
        return new NodeStoppedException("the node stopped before the snapshot was written");
    }
}
