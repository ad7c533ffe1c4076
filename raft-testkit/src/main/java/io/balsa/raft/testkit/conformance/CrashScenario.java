package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.StoredState;
import java.util.List;

/** A sequence of calls that a crash interrupts, and the check of the recovered state. Used once. */
interface CrashScenario {

    /** Runs before any fault is injected. */
    default void prepare(StorageFixture fixture) {}

    /** The steps, each of one or a few calls. The power may fail between or within them. */
    List<Runnable> steps(StorageFixture fixture);

    /** Verifies the state of the store that was just reopened. */
    void verify(StorageFixture fixture, StoredState found);
}
