package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.machine.Corruption;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.snapshot.SnapshotStreams;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores the state machine from the stored snapshot at startup, from installed ones, and for a {@link Rebuild}. If the state machine
 * finds a snapshot corrupt, the restore waits for a replacement. Apply thread only.
 */
public final class Restorer {

    private enum Purpose {
        /** The log continues from the wanted snapshot. */
        FOLLOW_LOG,
        /** The state is unusable, and any snapshot from the wanted one on can replace it. */
        REPLACE,
        /** Like {@link #REPLACE}, but the state stays in use if the snapshot is corrupt. */
        TRY_TO_REPLACE
    }

    private final Storage storage;
    private final ReplicatedState library;
    private final SnapshotPublisher publisher;
    private final AtomicReference<@Nullable SnapshotInfo> installed = new AtomicReference<>(); // until it is wanted
    private volatile Optional<SnapshotInfo> wanted;
    private volatile boolean cancelled;
    private boolean aborted; // a read has failed because of the cancellation
    private boolean awaitsNext; // the wanted snapshot was superseded
    private boolean stateMachineCalled; // in this attempt, so that a failed read may have left half a state
    private boolean warnedOfChecksum;
    private Purpose purpose = Purpose.FOLLOW_LOG;
    private volatile boolean usesStorage;

    /** @param stored the snapshot to restore first */
    public Restorer(
            Storage storage, ReplicatedState library, SnapshotPublisher publisher, Optional<SnapshotInfo> stored) {
        this.storage = storage;
        this.library = library;
        this.publisher = publisher;
        this.wanted = stored;
    }

    /** Queues an installed snapshot. Called by the consensus agent before it publishes the commit index. */
    void install(SnapshotInfo snapshot) {
        installed.set(snapshot); // each is later than the one before
    }

    /** Restores this snapshot, or a later one, in place of a corrupt database. No other restore may be pending. */
    void rebuildFrom(SnapshotInfo newest, boolean stateIsUsable) {
        purpose = stateIsUsable ? Purpose.TRY_TO_REPLACE : Purpose.REPLACE;
        awaitsNext = true;
        wanted = Optional.of(newest);
    }

    /** Whether the last restore was not a routine one, so that the core may not know its snapshot. */
    boolean hasReplaced() {
        return purpose != Purpose.FOLLOW_LOG;
    }

    /** The node is about to stop: no restore begins, and a running one fails at its next read. Called by any thread. */
    public void cancel() {
        cancelled = true;
    }

    /** The size of the pending snapshot, which is never empty; 0 if there is none. */
    long pendingBytes() {
        SnapshotInfo arrived = installed.get();
        return arrived == null ? wanted.map(SnapshotInfo::sizeBytes).orElse(0L) : arrived.sizeBytes();
    }

    /** Whether a restore must finish before anything is applied or read. Asked by any thread. */
    public boolean isPending() {
        return installed.get() != null || wanted.isPresent(); // in the order in which a snapshot passes them
    }

    boolean hasWork(long commitIndex) {
        return !cancelled && (installed.get() != null || (wanted.isPresent() && !mustWait(commitIndex)));
    }

    /** Until the next one is there, and is known to be committed, or is installed. */
    private boolean mustWait(long commitIndex) {
        return awaitsNext && !isNewestUsable(commitIndex);
    }

    boolean isNewestUsable(long commitIndex) {
        return !publisher.isPublishing() && publisher.rejected().isEmpty() && publisher.newestIndex() <= commitIndex;
    }

    /** Whether the apply agent reads from the storage just now. Asked by any thread. */
    public boolean usesStorage() {
        return usesStorage;
    }

    /** Restores the pending snapshot, if possible, and returns it. Calls {@code restoring} first. */
    Optional<SnapshotInfo> restore(long commitIndex, Consumer<SnapshotInfo> restoring, Runnable onProgress) {
        for (SnapshotInfo arrived = installed.get(); arrived != null; arrived = installed.get()) {
            wanted = Optional.of(arrived); // first, so that other threads never miss the pending restore
            installed.compareAndSet(arrived, null);
            awaitsNext = false;
            purpose = Purpose.FOLLOW_LOG;
        }
        if (wanted.isEmpty() || cancelled || mustWait(commitIndex)) {
            return Optional.empty();
        }
        usesStorage = true;
        stateMachineCalled = false;
        SnapshotInfo tried = hasReplaced() ? publisher.newest().orElseThrow() : wanted.get();
        try {
            // An installed snapshot is committed, even if the apply agent's commit index is still lower.
            long committed = hasReplaced() ? commitIndex : Math.max(commitIndex, tried.index());
            Optional<SnapshotSource> source = tried.index() > committed ? Optional.empty() : open(tried, committed);
            awaitsNext = source.isEmpty();
            if (source.isEmpty()) {
                return Optional.empty();
            }
            tried = source.get().info();
            restoring.accept(tried);
            read(source.get(), onProgress);
            return aborted ? Optional.empty() : Optional.of(onRestored(tried));
        } catch (RuntimeException e) {
            reject(tried, e);
            return Optional.empty();
        } finally {
            usesStorage = false;
        }
    }

    private SnapshotInfo onRestored(SnapshotInfo snapshot) {
        wanted = Optional.empty();
        publisher.onProvedGood(snapshot);
        if (!hasReplaced()) { // a rebuild reports itself
            publisher.log().info("restored: {}", snapshot);
        }
        return snapshot;
    }

    /** Asks for a replacement of a corrupt snapshot. Rethrows any other failure. */
    private void reject(SnapshotInfo snapshot, RuntimeException failure) {
        Optional<CorruptStateException> corrupt = Corruption.in(failure);
        if (corrupt.isEmpty() && !(hasReplaced() && failure instanceof StorageException)) {
            throw failure;
        }
        if (purpose == Purpose.TRY_TO_REPLACE && (corrupt.isPresent() || !stateMachineCalled)) {
            wanted = Optional.empty();
        } else {
            purpose = Purpose.REPLACE;
            awaitsNext = true;
        }
        Throwable reason =
                corrupt.isPresent() ? corrupt.get() : Objects.requireNonNullElse(failure.getCause(), failure);
        publisher.reject(snapshot, String.valueOf(reason.getMessage()));
    }

    private void onRead(Runnable onProgress) {
        onProgress.run();
        if (cancelled) {
            aborted = true;
            throw new StorageException("the node is being closed");
        }
    }

    /** Opens the snapshot or, if the storage has dropped it, a committed successor; empty if there is none yet. */
    private Optional<SnapshotSource> open(SnapshotInfo snapshot, long commitIndex) {
        SnapshotInfo tried = snapshot;
        Optional<SnapshotSource> source = openIn(storage, tried);
        while (source.isEmpty()) {
            boolean publishing = publisher.isPublishing(); // read first: if false, newest() is up to date
            SnapshotInfo newest = publisher.newest().orElse(snapshot);
            if (publishing || newest.index() > commitIndex) {
                return Optional.empty();
            }
            if (newest.equals(tried)) {
                throw unreadable(tried, new StorageException("the storage no longer has it"));
            }
            tried = newest;
            source = openIn(storage, tried);
        }
        return source;
    }

    private static Optional<SnapshotSource> openIn(Storage storage, SnapshotInfo snapshot) {
        try {
            return storage.openSnapshot(snapshot.last());
        } catch (StorageException e) {
            throw unreadable(snapshot, e);
        }
    }

    private void read(SnapshotSource source, Runnable onProgress) {
        Application application = library.application();
        SnapshotStreams.Input in = streamOf(source, onProgress);
        try (source;
                SnapshotContent.Opened content = SnapshotContent.open(in)) {
            boolean unverified = content.files().isEmpty() && !in.isVerified(); // a file set verifies each block
            // Verify first if the restore discards a usable state, or if its result would survive a restart.
            if (purpose == Purpose.TRY_TO_REPLACE || (unverified && application.isDatabase())) {
                streamOf(source, onProgress).verifyRest();
            }
            stateMachineCalled = true;
            ReplicatedState.Sections sections = library.parseSupported(content.sections());
            GroupState group = sections.group();
            application.restore(group.valueFormat(), group.levels().application(), content, source, onProgress, () -> {
                if (unverified) {
                    in.verifyRest();
                }
            });
            library.restore(sections, source.info().last()); // last, so that a rejected snapshot changes nothing
        } catch (IOException | RuntimeException e) {
            if (aborted) {
                return; // not a failure; the restore stays pending, so the partial state is never used
            }
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof StorageException damage) { // possibly wrapped several times
                    throw unreadable(source.info(), damage);
                }
            }
            throw new IllegalStateException("the state machine could not be restored from the " + source.info(), e);
        }
    }

    private SnapshotStreams.Input streamOf(SnapshotSource source, Runnable onProgress) {
        return new SnapshotStreams.Input(
                source, () -> onRead(onProgress), finding -> warnOfChecksum(source.info(), finding));
    }

    /** Warns once, because a storage that transforms snapshots causes a mismatch in every restore. */
    private void warnOfChecksum(SnapshotInfo snapshot, String finding) {
        if (!warnedOfChecksum) {
            warnedOfChecksum = true;
            publisher
                    .log()
                    .warn(
                            "cannot verify the {}: {}; restoring it anyway. This is expected if the storage encrypts snapshots or"
                                    + " defines its own checksum. Otherwise the snapshot is corrupt: replace this node, and implement"
                                    + " SnapshotSource.checksumCovers so that nodes refuse such snapshots",
                            snapshot,
                            finding);
        }
    }

    /** Only the storage can fall back to an older snapshot, and it does so when opened. */
    private static StorageException unreadable(SnapshotInfo snapshot, StorageException reason) {
        return new StorageException(
                "the state machine could not be restored from the " + snapshot + ": " + reason.getMessage()
                        + "; start the node again: its storage falls back to an older snapshot if the log"
                        + " continues from one. If that fails, remove the server from the cluster and add it"
                        + " again with an empty store",
                reason);
    }
}
