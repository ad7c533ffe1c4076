package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.Storage;

/** Verifies stored data in the background and requests a snapshot to replace corrupt data. Load thread only. */
final class Scrubber {

    private final SnapshotPublisher publisher;
    private final Storage storage;
    private final Clock clock;
    private final Runnable snapshot;
    private long nextNanos;
    private volatile boolean ended; // there is nothing to scrub
    private String reported = "";

    /** @param snapshot requests a snapshot; called repeatedly until the corruption is gone */
    Scrubber(SnapshotPublisher publisher, Storage storage, Clock clock, Runnable snapshot) {
        this.publisher = publisher;
        this.storage = storage;
        this.clock = clock;
        this.snapshot = snapshot;
        nextNanos = clock.nanoTime();
    }

    /** Takes a step, if one is due; 1 if it did. */
    int work() {
        if (ended || clock.nanoTime() - nextNanos < 0) {
            return 0;
        }
        Scrub step = storage.scrub();
        ended = step.pauseNanos() == Long.MAX_VALUE;
        nextNanos = clock.nanoTime() + (step.pauseNanos() == Long.MAX_VALUE ? 0 : step.pauseNanos());
        step.damage().ifPresentOrElse(this::onCorruption, this::onSound);
        return 1;
    }

    void resume() {
        ended = false;
    }

    private void onCorruption(Scrub.Damage damage) {
        if (!reported.equals(damage.finding())) {
            reported = damage.finding();
            publisher.onCorruption(reported, damage.lastIndex());
        } else if (damage.lastIndex() == 0) {
            publisher.wantReplacement(); // the replacement may be corrupt in the same place
        }
        snapshot.run();
    }

    private void onSound() {
        if (!reported.isEmpty()) {
            publisher.onRepaired(reported);
            reported = "";
        }
    }

    long nanosToDeadline() {
        return ended ? Long.MAX_VALUE : Math.max(0, nextNanos - clock.nanoTime());
    }
}
