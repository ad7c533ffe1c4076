package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.support.Labels;
import java.util.Set;

/** The subjects of {@code overload}. */
enum OverloadSetup {
    BALSA,
    BALSA_LIMITED,
    BALSA_REMOTE,
    SOFA_JRAFT,
    SOFA_JRAFT_LIMITED,
    SQLITE,
    ROCKSDB,
    SESSION;

    Subject subject() {
        return this == SOFA_JRAFT || this == SOFA_JRAFT_LIMITED ? Subject.SOFA_JRAFT : Subject.BALSA;
    }

    Set<NodeOption> options() {
        return switch (this) {
            case BALSA, BALSA_REMOTE, SOFA_JRAFT -> Set.of();
            case BALSA_LIMITED, SOFA_JRAFT_LIMITED -> Set.of(NodeOption.QUEUE_LIMIT);
            case SQLITE -> Set.of(NodeOption.SQLITE_ROWS);
            case ROCKSDB -> Set.of(NodeOption.ROCKSDB_ROWS);
            case SESSION -> Set.of(NodeOption.SHARED_SESSION);
        };
    }

    /** How long the state machine sleeps for each command. */
    int costMillis() {
        return switch (this) {
            case SQLITE, ROCKSDB -> 0;
            case SESSION -> 1;
            default -> 10;
        };
    }

    /** Whether the capacity is the 100 commands a second that the fixed schedules assume. */
    boolean fitsFixedSchedules() {
        return costMillis() == BALSA.costMillis();
    }

    @Override
    public String toString() {
        return Labels.of(this);
    }
}
