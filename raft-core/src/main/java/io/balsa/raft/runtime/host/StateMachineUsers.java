package io.balsa.raft.runtime.host;

import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.async.ThreadLevels;
import java.io.IOException;
import java.io.OutputStream;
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
        if (showsState(machine)) { // calls the application, so no lock is held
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

    /** Queries and deadlines would expose the mixed state at once, so those state machines are asked before the group starts. */
    private static boolean showsState(StateMachine machine) {
        return machine instanceof DurableStateMachine
                || (machine instanceof FileSnapshots files && files.capturesFiles())
                || ((machine instanceof QueryHandler || machine instanceof TimedStateMachine)
                        && hasSnapshotContent(machine));
    }

    /** The call may overlap the other group's apply thread, as every call of the second group would. */
    private static boolean hasSnapshotContent(StateMachine machine) {
        FirstByte sink = new FirstByte();
        int outerLevel = ThreadLevels.set(1);
        try (SnapshotWriter view = machine.snapshot().orElse(out -> {})) {
            view.writeTo(sink);
        } catch (IOException | RuntimeException stoppedOrFailed) {
            // Only content proves state. A snapshot that fails for another reason is reported when a group takes one.
        } finally {
            ThreadLevels.set(outerLevel);
        }
        return sink.written;
    }

    /** Stops a snapshot at its first byte. */
    private static final class FirstByte extends OutputStream {
        private boolean written;

        @Override
        public void write(int value) throws IOException {
            written = true;
            throw new IOException("the snapshot has content");
        }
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
