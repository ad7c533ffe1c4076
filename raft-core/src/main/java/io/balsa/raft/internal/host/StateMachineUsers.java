package io.balsa.raft.internal.host;

import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.runtime.machine.Application;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Finds a state machine that the application has given to several groups of a host. Their commands would change one state, and each
 * group's snapshot would hold them all. Sharing is harmless without state, so a shared state machine is refused only if it shows
 * state. Any other gets a warning, and its snapshots fail once they have content. Thread-safe.
 */
final class StateMachineUsers {

    private static final class Use {
        private final StateMachine machine;
        private int groups;
        private boolean shared; // stays true, because the other group's commands stay in the state

        Use(StateMachine machine) {
            this.machine = machine;
        }
    }

    private final IdentityHashMap<StateMachine, Use> byMachine = new IdentityHashMap<>();
    private final Map<Integer, Use> byGroup = new HashMap<>();

    /**
     * Returns whether the state machine has just become shared.
     *
     * @throws IllegalArgumentException if another group uses the state machine, and it has state
     */
    boolean claim(int group, StateMachine machine) {
        if (!register(group, machine)) {
            return false;
        }
        if (new Application(machine).showsState()) { // calls the application, so no lock is held
            release(group);
            throw new IllegalArgumentException(
                    "group " + group + " was given a " + machine.getClass().getName()
                            + " that another group already uses; create a new state machine for each group");
        }
        return markShared(machine);
    }

    /** Returns whether another group uses the state machine. */
    private synchronized boolean register(int group, StateMachine machine) {
        release(group);
        Use use = byMachine.computeIfAbsent(machine, Use::new);
        byGroup.put(group, use);
        return ++use.groups > 1;
    }

    private synchronized boolean markShared(StateMachine machine) {
        Use use = Objects.requireNonNull(byMachine.get(machine));
        boolean isNew = !use.shared;
        use.shared = true;
        return isNew;
    }

    synchronized void release(int group) {
        Use use = byGroup.remove(group);
        if (use != null && --use.groups == 0) {
            byMachine.remove(use.machine);
        }
    }

    synchronized boolean isShared(int group) {
        Use use = byGroup.get(group);
        return use != null && use.shared;
    }
}
