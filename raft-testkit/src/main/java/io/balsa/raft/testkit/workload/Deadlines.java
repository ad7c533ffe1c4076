package io.balsa.raft.testkit.workload;

import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.util.HashMap;
import java.util.Map;

/** Checks that a user's timed state machines report the same next deadline at the same position. */
final class Deadlines {

    private record Seen(long deadline, String machineName, boolean restored) {

        @Override
        public String toString() {
            return (deadline == Long.MAX_VALUE ? "none" : deadline) + " on " + machineName;
        }
    }

    private final Map<Position, Seen> first = new HashMap<>(); // never iterated
    private final Diagnoser<?> diagnoser;

    Deadlines(Diagnoser<?> diagnoser) {
        this.diagnoser = diagnoser;
    }

    static boolean usesTime(StateMachine machine) {
        return machine instanceof TimedStateMachine timed && timed.usesTime();
    }

    /** The deadline that the first state machine reported at this position. */
    long firstAt(Position position) {
        Seen known = first.get(position);
        return known == null ? Long.MAX_VALUE : known.deadline;
    }

    /**
     * Returns the state machine's next deadline.
     *
     * @throws UserFault if it throws, or differs from that of another state machine
     */
    long check(StateMachine machine, Position position, String machineName, boolean restored) {
        Seen seen;
        try {
            long deadline =
                    usesTime(machine) ? position.read(((TimedStateMachine) machine)::nextDeadline) : Long.MAX_VALUE;
            seen = new Seen(deadline, machineName, restored);
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
            throw diagnoser
                    .at(Kind.EXCEPTION, position, "nextDeadline() threw " + e + " on " + machineName)
                    .withCause(e);
        }
        Seen known = first.computeIfAbsent(position, _ -> seen);
        if (known.deadline != seen.deadline) {
            boolean blamesSnapshot = known.restored || restored;
            throw diagnoser.at(
                    blamesSnapshot ? Kind.SNAPSHOT : Kind.DIVERGENCE,
                    position,
                    "after " + position + ", the next deadline is " + known + " but " + seen
                            + (blamesSnapshot ? " so a snapshot may not hold every deadline" : "")
                            + diagnoser.behaviourRemedy(position));
        }
        return seen.deadline;
    }
}
