package io.balsa.raft.testkit.workload;

import io.balsa.raft.StateMachine;
import java.util.Optional;

/**
 * A user's state machine, and the build that it belongs to.
 *
 * @param tested the same object, unless it is of the old build, which the test's queries and state function cannot read
 */
record Instance<M extends StateMachine>(StateMachine machine, Optional<M> tested, Build build) {

    /** A run without an {@link Upgrade} has only one build. */
    enum Build {
        ONLY,
        OLD,
        NEW
    }
}
