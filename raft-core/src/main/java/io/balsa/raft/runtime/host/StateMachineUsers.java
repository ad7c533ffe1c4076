package io.balsa.raft.runtime.host;

import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Finds a state machine that the application has given to several groups of a host. Their commands would change one state, and each
 * group's snapshot would hold them all. Sharing is harmless without state, as with a lambda, so only the kinds of state machine that
 * must have state are refused. Any other is refused when its snapshot shows state. Thread-safe.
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

    /** @throws IllegalArgumentException if another group uses the state machine, and it has state */
    synchronized void claim(int group, StateMachine machine) {
        release(group);
        Use use = byMachine.computeIfAbsent(machine, Use::new);
        if (use.groups > 0 && hasState(machine)) {
            throw new IllegalArgumentException(
                    "group " + group + " was given a " + machine.getClass().getName()
                            + " that another group already uses; create a new state machine for each group");
        }
        use.shared |= ++use.groups > 1;
        byGroup.put(group, use);
    }

    private static boolean hasState(StateMachine machine) {
        return machine instanceof QueryHandler
                || machine instanceof DurableStateMachine
                || machine instanceof FileSnapshots
                || machine instanceof TimedStateMachine;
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
