package io.balsa.raft.testkit.conformance;

import io.balsa.raft.DurableStateMachine;
import java.nio.file.Path;

/**
 * Connects a {@link DurableStateMachine} to {@link DatabaseConformance}.
 *
 * @param <M> the state machine, which must take snapshots
 */
public interface DatabaseUnderTest<M extends DurableStateMachine> {

    /** A state machine, not yet opened, that keeps all its files in this directory. The directory may be a copy of another. */
    M create(Path directory);

    /**
     * The command for a log index, starting at 1. Must be deterministic. Each command must produce a new state,
     * and should read what the
     * previous one wrote and add a new key or row. For a timed state machine, the first commands should also set deadlines.
     */
    byte[] command(int index);

    /** All application data, as a value with {@code equals}. Called between transactions. */
    Object state(M machine);
}
