package io.balsa.raft.runtime.snapshot;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes this node's newest snapshot, and logs snapshot and corruption events. Thread-safe. */
public final class SnapshotPublisher {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    private final NodeIdentity identity;
    private volatile Optional<SnapshotInfo> newest;
    private volatile boolean publishing;
    private volatile long corruptIndex; // written by the load agent only
    private volatile Runnable whenPublished = () -> {};

    public SnapshotPublisher(NodeIdentity identity, Optional<SnapshotInfo> stored) {
        this.identity = identity;
        this.newest = stored;
    }

    public String cluster() {
        return identity.cluster();
    }

    /** The newest that the storage is known to have. */
    public Optional<SnapshotInfo> newest() {
        return newest;
    }

    /** The newest snapshot's index; 0 if there is none. */
    public long newestIndex() {
        return indexOf(newest());
    }

    private static long indexOf(Optional<SnapshotInfo> snapshot) {
        return snapshot.isPresent() ? snapshot.get().index() : 0;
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
                newest = Optional.of(snapshot);
            }
            return snapshot;
        } finally {
            publishing = false;
            whenPublished.run();
        }
    }

    public boolean isPublishing() {
        return publishing;
    }

    void taken(SnapshotInfo snapshot) {
        log(snapshot, "taken");
    }

    void received(SnapshotInfo snapshot) {
        log(snapshot, "received");
    }

    public void restored(SnapshotInfo snapshot) {
        log(snapshot, "restored");
    }

    private void log(SnapshotInfo snapshot, String what) {
        LOG.info("node={} cluster={} {}: {}", identity.node().value(), identity.cluster(), what, snapshot);
    }

    /** Records corruption that a snapshot up to this index would replace. */
    public void onCorruption(String finding, long lastIndex) {
        corruptIndex = Math.max(corruptIndex, lastIndex);
        LOG.error(
                "node={} cluster={} the store is corrupt: {}; taking a snapshot to replace the corrupt data",
                identity.node().value(),
                identity.cluster(),
                finding);
    }

    public void onRepaired(String finding) {
        LOG.info("node={} cluster={} the store is repaired: {}", identity.node().value(), identity.cluster(), finding);
    }

    /** The index to compact through to remove known corruption; 0 if there is none. */
    long corruptIndex() {
        return corruptIndex;
    }

    public void logFailure(String what, Exception reason) {
        LOG.warn(
                "node={} cluster={} could not {}: {}",
                identity.node().value(),
                identity.cluster(),
                what,
                reason.toString());
    }
}
