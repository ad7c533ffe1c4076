package io.balsa.raft.testkit.workload;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.StateMachine;
import java.util.List;
import java.util.Map;

/** Drives a user's {@link DurableStateMachine} as a node would. Other state machines are left alone. */
final class Transactions {

    /** Stands in for the record that a node stores with each commit. Its content does not matter here. */
    private static final Map<Long, byte[]> ONE_RECORD = Map.of(0L, new byte[1]);

    private Transactions() {}

    /**
     * Opens and initializes a new database. If the database already has records, this throws and leaves it unchanged.
     */
    static void open(StateMachine machine) {
        if (machine instanceof DurableStateMachine database) {
            NoLevel.run(() -> database.open((_, _) -> {
                throw new IllegalStateException("the database is not new: give each state machine its own files");
            }));
            var _ = ApplicationLevel.callAt(1, () -> {
                database.clear();
                commitRestore(database);
                return database;
            });
        }
    }

    static void commit(StateMachine machine) {
        if (machine instanceof DurableStateMachine database) {
            database.commit(new RecordChanges(/* replacesAll= */ false, List.of(), ONE_RECORD));
        }
    }

    static void commitRestore(StateMachine machine) {
        if (machine instanceof DurableStateMachine database) {
            database.commit(new RecordChanges(/* replacesAll= */ true, List.of(), ONE_RECORD));
        }
    }
}
