package io.balsa.raft.testkit.workload;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.world.Scan;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Records the results of a state machine in the {@link Ledger}. Commands are always applied one at a time, because the
 * listener needs the state after each command.
 */
final class WatchedMachine<M extends StateMachine> implements StateMachine, QueryHandler {

    /** Notified the first time that any state machine applies a command. */
    @FunctionalInterface
    interface Listener<M> {

        void onFirstApplied(M machine, Command command);
    }

    /** Notified when a state machine is restored. */
    @FunctionalInterface
    interface RestoreListener<M> {

        void onRestored(int server, M machine, long index);
    }

    private final int server;
    private final M machine;
    private final Ledger ledger;
    private final Listener<M> listener;
    private final RestoreListener<M> restoreListener;
    private Runnable beforeQuery = () -> {};
    private boolean hasViews;
    private long lastIndex;

    WatchedMachine(int server, M machine, Ledger ledger, Listener<M> listener, RestoreListener<M> restoreListener) {
        this.server = server;
        this.machine = machine;
        this.ledger = ledger;
        this.listener = listener;
        this.restoreListener = restoreListener;
    }

    WatchedMachine<M> beforeEachQuery(Runnable action) {
        beforeQuery = action;
        return this;
    }

    /** Sets whether the node gets the state machine's views. */
    WatchedMachine<M> exposeViews(boolean exposes) {
        hasViews = exposes;
        return this;
    }

    M machine() {
        return machine;
    }

    /** Index of the last command that was applied. */
    long lastIndex() {
        return lastIndex;
    }

    @Override
    public byte[] apply(Command command) {
        ledger.requireNoLoss(server, lastIndex, command);
        byte[] result = machine.apply(command);
        lastIndex = command.index();
        if (ledger.onApplied(server, command, result)) {
            listener.onFirstApplied(machine, command);
        }
        return result;
    }

    @Override
    public byte[] query(byte[] query) {
        if (Scan.decode(query).isEmpty()) {
            beforeQuery.run();
        }
        return answer((QueryHandler) machine, lastIndex, query);
    }

    /** The action before each query blocks the apply thread, so a view does not run it. */
    @Override
    public Optional<QueryHandler> captureView() {
        if (!hasViews) {
            return Optional.empty();
        }
        long capturedIndex = lastIndex;
        return ((QueryHandler) machine).captureView().map(view -> query -> answer(view, capturedIndex, query));
    }

    private static byte[] answer(QueryHandler state, long index, byte[] query) {
        return Scan.decode(query).isEmpty() ? state.query(query) : RegisterWorkload.scan(state, index);
    }

    @Override
    public void levelChanged(int from, int to) {
        machine.levelChanged(from, to);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        return IndexedSnapshot.snapshot(machine, lastIndex);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        lastIndex = IndexedSnapshot.readIndex(in);
        machine.restore(in);
        restoreListener.onRestored(server, machine, lastIndex);
    }
}
