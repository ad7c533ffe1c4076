package io.balsa.raft.testkit.coverage;

/** The stages between a snapshot becoming durable and the truncation of the log. */
enum SnapshotStage {
    /** There is no such snapshot. */
    NONE,
    /** The snapshot is durable, and the core has not been notified. */
    PUBLISHED,
    /** The core has been notified. */
    NOTIFIED,
    /** The core has requested the truncation. */
    DEMANDED;

    /** The stage after the core is notified. */
    SnapshotStage notified() {
        return this == PUBLISHED ? NOTIFIED : this;
    }

    /** The stage after a Ready, which may request the truncation. */
    SnapshotStage ready(boolean cuts) {
        if (this != NOTIFIED) {
            return this;
        }
        return cuts ? DEMANDED : NONE;
    }
}
