package io.balsa.raft.compatibility.archive;

import io.balsa.raft.StateMachine;
import java.util.List;

/** The program of one replica of an archive, and the commands that it gets. */
interface Application {

    StateMachine machine();

    /** The commands of one round. Each round has another number. */
    List<byte[]> round(long number);

    /** The commands after the last round, whose effect no snapshot has to hold. */
    default List<byte[]> tail() {
        return List.of();
    }

    /** The commands that follow the archive's. Their effect depends on the state, but not on the library level, index or time. */
    List<byte[]> sequel();

    /** The whole state. Call it within a read. */
    List<String> state();

    /** Whether no deadline is near, so that only a command changes the state. Call it within a read. */
    default boolean isSettled() {
        return true;
    }

    /** Whether the archive has a snapshot. */
    default boolean takesSnapshots() {
        return true;
    }
}
