package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Publishes this node's newest snapshot, and logs snapshot and corruption events. Thread-safe. */
public final class SnapshotPublisher {

    private final NodeLog log;
    private final boolean holdsMarkers;
    private volatile Optional<SnapshotInfo> newest;
    private volatile boolean publishing;
    private volatile long corruptIndex; // written by the load agent only
    private volatile Optional<String> latestFinding = Optional.empty();
    private volatile Optional<String> readFailure = Optional.empty(); // of the newest snapshot
    private volatile Optional<ReceiveFailure> receiveFailure = Optional.empty();
    private volatile Optional<String> takeFailure = Optional.empty();
    private volatile boolean replacementWanted;
    private volatile Optional<Rejection> rejection = Optional.empty(); // until another snapshot has proved to be good
    private volatile Runnable whenPublished = () -> {};
    private volatile Runnable whenRejected = () -> {};

    /** @param replaced whether another snapshot has been published, which may be corrupt too */
    private record Rejection(SnapshotInfo snapshot, String reason, boolean replaced) {}

    private record ReceiveFailure(long index, String sentence) {}

    public SnapshotPublisher(NodeIdentity identity, Optional<SnapshotInfo> stored) {
        holdsMarkers = identity.witness();
        this.log = NodeLog.of(identity);
        this.newest = stored;
    }

    public NodeLog log() {
        return log;
    }

    /** The newest snapshot that the storage is known to have. */
    public Optional<SnapshotInfo> newest() {
        return newest;
    }

    /** The newest snapshot's index; 0 if there is none. */
    public long newestIndex() {
        Optional<SnapshotInfo> snapshot = newest;
        return snapshot.isPresent() ? snapshot.get().index() : 0;
    }

    /** The newest snapshot's size; 0 if there is none. */
    public long newestBytes() {
        Optional<SnapshotInfo> snapshot = newest;
        return snapshot.isPresent() ? snapshot.get().sizeBytes() : 0;
    }

    /** Sets the callback that runs after {@link #publish}. */
    public void whenPublished(Runnable action) {
        whenPublished = action;
    }

    /** Commits a snapshot, on the snapshot thread. The storage may drop older ones before {@link #newest} changes. */
    public SnapshotInfo publish(SnapshotSink sink) {
        publishing = true;
        try {
            SnapshotInfo snapshot = sink.commit();
            if (snapshot.index() >= newestIndex()) {
                becomeNewest(snapshot);
            }
            return snapshot;
        } finally {
            publishing = false;
            whenPublished.run();
        }
    }

    private synchronized void becomeNewest(SnapshotInfo snapshot) {
        newest = Optional.of(snapshot);
        replacementWanted = false;
        readFailure = Optional.empty();
        takeFailure = Optional.empty();
        rejection = rejection.map(earlier -> new Rejection(earlier.snapshot, earlier.reason, true));
    }

    /** Sets the callback that runs after {@link #reject}. */
    public void whenRejected(Runnable action) {
        whenRejected = action;
    }

    /** Records that the state machine cannot be restored from this snapshot, so that a peer's must replace it. */
    public void reject(SnapshotInfo snapshot, String reason) {
        synchronized (this) {
            rejection = Optional.of(new Rejection(snapshot, reason, !newest.equals(Optional.of(snapshot))));
        }
        log.error("the {} is unusable: {}; fetching another from a peer", snapshot, reason);
        whenRejected.run();
    }

    /** The newest snapshot, if it was rejected. */
    public Optional<SnapshotInfo> rejected() {
        Optional<Rejection> current = rejection;
        return current.isEmpty() || current.get().replaced ? Optional.empty() : Optional.of(current.get().snapshot);
    }

    /** Whether this node is a witness. Its snapshots must never leave it, because they would erase a replica's state. */
    public boolean holdsMarkers() {
        return holdsMarkers;
    }

    /** Why no snapshot may leave this node; empty if there is no reason. */
    public Optional<String> distrust() {
        return rejection.map(current -> "the " + current.snapshot + " is unusable: " + current.reason);
    }

    /** The state machine has written this snapshot, or was restored from it. */
    public synchronized void onProvedGood(SnapshotInfo snapshot) {
        rejection = rejection.filter(earlier -> earlier.snapshot.index() > snapshot.index());
    }

    public boolean isPublishing() {
        return publishing;
    }

    /** Records corruption that a snapshot up to this index would replace. */
    public synchronized void onCorruption(String finding, long lastIndex) {
        corruptIndex = Math.max(corruptIndex, lastIndex);
        latestFinding = Optional.of(finding);
        replacementWanted = true;
        log.error("the store is corrupt: {}; taking a snapshot to replace the corrupt data", finding);
    }

    public synchronized void onRepaired(String finding) {
        latestFinding = latestFinding.filter(latest -> !latest.equals(finding));
        log.info("the store is repaired: {}", finding);
    }

    /** Records that a snapshot could not be read for sending. Returns whether it is the newest, which must be replaced. */
    public boolean onUnreadable(SnapshotInfo snapshot, Exception reason) {
        if (!newest.equals(Optional.of(snapshot))) {
            return false;
        }
        readFailure = Optional.of("the " + snapshot + " cannot be read: " + reason.getMessage());
        replacementWanted = true;
        return true;
    }

    /** Asks for the newest snapshot to be taken again even if nothing was applied since. */
    public void wantReplacement() {
        replacementWanted = true;
    }

    public boolean isReplacementWanted() {
        return replacementWanted;
    }

    /** Records that the retry of an automatic snapshot has failed too. */
    public void onRetryFailed(Exception reason) {
        takeFailure = Optional.of("snapshots keep failing, so the log cannot be compacted: " + reason.getMessage());
    }

    /** Logs the first failure to store each snapshot. */
    void onReceiveFailed(SnapshotInfo snapshot, Exception reason) {
        if (receiveFailure.filter(earlier -> earlier.index == snapshot.index()).isEmpty()) {
            logFailure("store the leader's " + snapshot + " (will retry)", reason);
        }
        receiveFailure = Optional.of(
                new ReceiveFailure(snapshot.index(), "the leader's snapshot cannot be stored: " + reason.getMessage()));
    }

    /** The corruption that no snapshot has replaced yet, and why this node cannot take snapshots or store one that it needs. */
    public List<Problem> problems(long commitIndex) {
        Optional<Problem> corrupt = latestFinding
                .or(() -> readFailure)
                .map(finding -> new Problem(
                        Kind.STORE_CORRUPT, "the store is corrupt until a new snapshot is taken: " + finding));
        Optional<Problem> behind = receiveFailure
                .filter(failure -> failure.index > commitIndex)
                .map(failure -> new Problem(Kind.BEHIND, failure.sentence));
        Optional<Problem> failing = takeFailure.map(sentence -> new Problem(Kind.TASK_FAILING, sentence));
        Optional<Problem> rejected = distrust()
                .map(sentence -> new Problem(
                        Kind.STORE_CORRUPT, sentence + "; only another member's snapshot or a backup can replace it"));
        return Stream.of(corrupt, rejected, behind, failing)
                .flatMap(Optional::stream)
                .toList();
    }

    /** The index to compact through to remove known corruption; 0 if there is none. */
    long corruptIndex() {
        return corruptIndex;
    }

    public void logFailure(String what, Exception reason) {
        log.warn("could not {}: {}", what, reason.toString());
    }
}
