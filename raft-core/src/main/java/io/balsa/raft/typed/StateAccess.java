package io.balsa.raft.typed;

import io.balsa.raft.Command;
import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.runtime.state.ChangeScope;
import io.balsa.raft.runtime.state.TypedState;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Ties one state machine to the {@link ChangeScope} of its node, and says what the calling thread may do with the state. Thread-safe. */
final class StateAccess extends TypedState {

    private final TypedStateMachine<?, ?, ?, ?> machine;
    private volatile @Nullable ChangeScope joined;
    private boolean isInQuery;

    StateAccess(TypedStateMachine<?, ?, ?, ?> machine) {
        this.machine = machine;
    }

    @Override
    protected void join(ChangeScope scope) {
        joined = scope;
        scope.add(this, machine.wantsFullTrial());
    }

    @Override
    protected boolean hasTables() {
        return machine.hasDeclaredTables();
    }

    @Override
    protected void useCopyOfState() {
        machine.useCopyOfDeclaredState();
    }

    @Override
    protected void levelChanged(int from, int to) {
        machine.levelChanged(from, to);
    }

    /** The scope of the running node; null if the state machine has none. */
    @Nullable
    ChangeScope node() {
        ChangeScope scope = joined;
        return scope == null || scope.isReleased() ? null : scope;
    }

    /** Like {@link #node}, after joining the scope of a change that this thread is running. */
    @Nullable
    ChangeScope joinCurrent() {
        ChangeScope scope = node();
        if (scope != null && scope.threads().isRunner()) {
            return scope;
        }
        ChangeScope current = ChangeScope.current();
        if (current == null) {
            return scope;
        }
        join(current);
        return current;
    }

    /** Whether a node runs the state machine, which may show only now that it gets this command. */
    boolean hasNode(Command command) {
        if (joinCurrent() != null) {
            return true;
        }
        ChangeScope scope = ChangeScope.of(command);
        if (scope != null) {
            join(scope);
        }
        return scope != null;
    }

    /** A node finds a wrapped state machine only in its first change, and a query may come before that. */
    void setInQuery(boolean inQuery) {
        isInQuery = inQuery;
    }

    /**
     * The scope whose open change a write by this thread belongs to; null if the state machine has no node.
     *
     * @throws IllegalStateException if only this replica would change
     */
    @Nullable
    ChangeScope toWrite(String table) {
        ChangeScope scope = joinCurrent();
        if (scope == null ? isInQuery : !scope.admitsWrite()) {
            throw new IllegalStateException("table " + table + " is written outside a command, expire, levelChanged or"
                    + " a restore, so only this replica would change; propose a command instead");
        }
        return scope;
    }

    /** The scope that must be able to undo a change of the declared state by this thread, if any. */
    @Nullable
    ChangeScope toUndoState() {
        ChangeScope scope = joinCurrent();
        return scope != null && scope.admitsWrite() && scope.needsUndoStep() ? scope : null;
    }

    /** Whether commands can run between this thread's steps. They cannot during a change or a query. */
    boolean isBesideCommands() {
        ChangeScope scope = node();
        return scope != null
                && !scope.threads().isApplyThread()
                && !scope.threads().includesThread(scope.threads().change());
    }

    /** Returns a test of whether a thread works for the change that is open now. Without a node, every thread does. */
    BooleanSupplier sameChange() {
        ChangeScope scope = node();
        if (scope == null) {
            return () -> true;
        }
        long change = scope.threads().change();
        return () -> scope.threads().includesThread(change);
    }

    boolean isActive(LibraryFeature feature) {
        ChangeScope scope = node();
        return feature.isActiveAt(scope == null ? ChangeScope.levelWithoutNode() : scope.libraryLevel());
    }

    void onRowUsed() {
        ChangeScope scope = joined;
        if (scope != null) {
            scope.onRowUsed();
        }
    }
}
