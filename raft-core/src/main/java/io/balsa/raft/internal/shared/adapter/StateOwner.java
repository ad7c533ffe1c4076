package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Says who may change one state machine: the runner of its node's open change or, without a node, the thread that created it (ADR 216).
 * A wrapper hides the state machine from its node, so it may find the node only in its first change. Thread-safe.
 */
public final class StateOwner {

    private final long creator = Thread.currentThread().threadId();
    private final long nodesAtCreation = ChangeScope.nodesStarted();
    private final StateMachine machine;
    private final Object code;
    private final Consumer<ChangeScope> onJoin;
    private volatile @Nullable String unsavedFields;
    private volatile boolean hasAdvanced;
    private volatile long nodesAtLastChangeAlone;
    private volatile @Nullable ChangeScope joined;
    private volatile @Nullable IllegalStateException refused; // while there was no node to stop

    /** @param code the application's object that has the handlers: the state machine itself, or a database's commands */
    public StateOwner(StateMachine machine, Object code, Consumer<ChangeScope> onJoin) {
        this.machine = machine;
        this.code = code;
        this.onJoin = onJoin;
    }

    public void join(ChangeScope scope) {
        joined = scope;
        scope.inner().meet(this);
        onJoin.accept(scope);
    }

    /** A database opens. Its node then learns of it before the first change, even through a wrapper. */
    public void onOpen() {
        InnerMachines.opening().ifPresent(inner -> inner.meet(this));
    }

    /** Sets the sentence about fields that a node must refuse or report. */
    public void setUnsavedFields(Optional<String> sentence) {
        unsavedFields = sentence.orElse(null);
    }

    Optional<String> unsavedFields() {
        return Optional.ofNullable(unsavedFields);
    }

    /** The state machine's {@code advance} is called. */
    public void onAdvance() {
        hasAdvanced = true;
    }

    /** A database's {@code advance} has returned. */
    public void onAdvanced(boolean hasWritten) {
        onAdvance();
        ChangeScope scope = ChangeScope.current();
        if (scope != null && !hasWritten) {
            scope.onIdleTimers(machine);
        }
    }

    /** The state machine, if it uses time and nothing has given it any. */
    Optional<TimedStateMachine> withoutTime() {
        return !hasAdvanced && machine instanceof TimedStateMachine timed && timed.usesTime()
                ? Optional.of(timed)
                : Optional.empty();
    }

    Object code() {
        return code;
    }

    /** The scope of the running node; null if the state machine has none. */
    public @Nullable ChangeScope node() {
        ChangeScope scope = joined;
        return scope == null || scope.isReleased() ? null : scope;
    }

    /**
     * The scope whose open change this thread may write in; null if the state machine has no node, and the thread runs no change.
     *
     * @param use what this thread is about to do
     * @throws IllegalStateException if only this replica would change
     */
    public @Nullable ChangeScope toChange(String use) {
        ChangeScope scope = node();
        if (scope == null) {
            scope = ChangeScope.current();
            if (scope == null) {
                changeAlone(use);
                return null;
            }
            joinLate(scope);
        }
        ChangeThreads threads = scope.threads();
        if (!threads.isRunner()) {
            threads.awaitEndOrStop(threads.change(), use);
            throw outside(use);
        }
        IllegalStateException cause = refused;
        if (cause != null) {
            throw threads.stop(cause);
        }
        return scope;
    }

    /** Runs a database's query, which waits for a running command, so that the report of a stall can name this thread. */
    public <T> T query(Supplier<T> query) {
        ChangeScope scope = node();
        return scope == null ? query.get() : scope.threads().asWaiter("the database is queried", query);
    }

    private void changeAlone(String use) {
        Thread thread = Thread.currentThread();
        if (thread.threadId() != creator && refused == null) {
            refused = new IllegalStateException(use + " on thread \"" + thread.getName()
                    + "\", so the state machine refuses all further use. A wrapper must call it on the thread on which"
                    + " the node calls the wrapper, without an executor; a unit test must use it on the thread that"
                    + " created it (docs/guides/tables.md#threads)");
        }
        requireIntact();
        nodesAtLastChangeAlone = ChangeScope.nodesStarted();
    }

    /** A state machine that is younger than its node, as behind a lazy proxy, may have set its state in its constructor. */
    private void joinLate(ChangeScope scope) {
        if (nodesAtCreation < scope.nodeNumber() && scope.nodeNumber() <= nodesAtLastChangeAlone && refused == null) {
            refused = new IllegalStateException("the state was changed outside a command after its node had started, on"
                    + " the thread that created the state machine, so only this replica has changed; propose a command"
                    + " instead");
        }
        join(scope);
    }

    /** Throws if the state lacks a change that was refused, or holds one that should have been. */
    public void requireIntact() {
        IllegalStateException cause = refused;
        if (cause != null) {
            throw new IllegalStateException(cause.getMessage(), cause);
        }
    }

    public static IllegalStateException outside(String use) {
        return new IllegalStateException(use + " outside a command, expire, levelChanged or a restore, on thread \""
                + Thread.currentThread().getName()
                + "\", so only this replica would change; propose a command instead");
    }
}
