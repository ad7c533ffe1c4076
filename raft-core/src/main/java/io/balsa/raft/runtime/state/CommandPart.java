package io.balsa.raft.runtime.state;

import io.balsa.raft.CommandFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A command that a wrapper has built inside a change, for one state machine. That state machine gives the part its own undo steps, beside
 * those for the change, so a part's failure undoes nothing that another state machine has written meanwhile (ADR 208). Thread-safe.
 */
public final class CommandPart implements Undoable {

    private final ChangeScope scope;
    private List<Runnable> steps = new ArrayList<>(0); // guarded by this

    public CommandPart(ChangeScope scope) {
        this.scope = scope;
    }

    public boolean isIn(ChangeScope other) {
        return scope.equals(other);
    }

    /** Runs the part on the change's runner, and undoes its writes at once if it fails. */
    public <T> T run(Supplier<T> call) {
        try {
            return call.get();
        } catch (CommandFailedException e) {
            scope.awaitWorkers(e, /* isBuilt= */ true);
            // The steps run outside the lock, because a writer adds its step under the lock of its table.
            List<Runnable> taken = takeSteps();
            while (!taken.isEmpty()) {
                taken.remove(taken.size() - 1).run();
            }
            throw e;
        } finally {
            var unused = takeSteps(); // a table remembers its latest part
        }
    }

    @Override
    public synchronized void onUndo(Runnable step) {
        steps.add(step);
    }

    private synchronized List<Runnable> takeSteps() {
        List<Runnable> taken = steps;
        steps = new ArrayList<>(0);
        return taken;
    }
}
