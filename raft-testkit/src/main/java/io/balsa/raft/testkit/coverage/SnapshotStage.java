package io.balsa.raft.testkit.coverage;

/** The stages between a snapshot becoming durable and the compaction of the log. */
enum SnapshotStage {
    /** No durable snapshot is waiting for a compaction. */
    NONE,
    /** The snapshot is durable, and the core has not been notified. */
    PUBLISHED,
    /** The core has been notified. */
    NOTIFIED,
    /** The core has requested the compaction. */
    REQUESTED;

    /** The stage after the core is notified. */
    SnapshotStage afterNotification() {
        return this == PUBLISHED ? NOTIFIED : this;
    }

    /** The stage after a Ready, which may request the compaction. */
    SnapshotStage afterReady(boolean compacts) {
        if (this != NOTIFIED) {
            return this;
        }
        return compacts ? REQUESTED : NONE;
    }
}
