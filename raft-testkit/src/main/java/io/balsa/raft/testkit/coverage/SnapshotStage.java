package io.balsa.raft.testkit.coverage;

/** The stages between a snapshot becoming durable and the truncation of the log. */
enum SnapshotStage {
    /** No durable snapshot is waiting for a truncation. */
    NONE,
    /** The snapshot is durable, and the core has not been notified. */
    PUBLISHED,
    /** The core has been notified. */
    NOTIFIED,
    /** The core has requested the truncation. */
    REQUESTED;

    /** The stage after the core is notified. */
    SnapshotStage afterNotification() {
        return this == PUBLISHED ? NOTIFIED : this;
    }

    /** The stage after a Ready, which may request the truncation. */
    SnapshotStage afterReady(boolean truncates) {
        if (this != NOTIFIED) {
            return this;
        }
        return truncates ? REQUESTED : NONE;
    }
}
