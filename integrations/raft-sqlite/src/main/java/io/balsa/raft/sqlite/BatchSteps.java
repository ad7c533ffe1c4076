package io.balsa.raft.sqlite;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.internal.shared.call.Call;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** What the open transaction has done, so that it can be done again after a rollback. The node's batch bounds it. Not thread-safe. */
final class BatchSteps {

    /** A change of the database, which adds itself again when it runs. */
    @FunctionalInterface
    interface Change {
        void run() throws SQLException;
    }

    private record Step(Call call, Change change) {}

    private final List<Step> steps = new ArrayList<>();
    private boolean incomplete;
    private boolean repeating;

    void add(Change change) {
        steps.add(new Step(Call.current(), change));
    }

    /** Returns whether the change was a step. */
    boolean remove(Change change) {
        return steps.removeIf(step -> step.change().equals(change));
    }

    int size() {
        return steps.size();
    }

    void truncate(int size) {
        steps.subList(size, steps.size()).clear();
    }

    void clear() {
        steps.clear();
    }

    /** Runs each change at the levels of its first run. */
    void repeat() throws SQLException {
        Call outer = Call.current();
        List<Step> undone = List.copyOf(steps);
        steps.clear();
        incomplete = true;
        repeating = true;
        try {
            for (Step step : undone) {
                step.call().enter();
                step.change().run();
            }
        } catch (CommandFailedException e) { // the node would take it for the current command's, and go on
            throw new SQLException("an earlier command of the batch failed when it was repeated", e);
        } finally {
            repeating = false;
            Call.leave(outer);
        }
        incomplete = false;
    }

    /** Whether {@link #repeat} has thrown, so that the transaction lacks some of its steps. */
    boolean hasFailed() {
        return incomplete && !repeating;
    }

    /** Whether {@link #repeat} is running or has failed, so that an error is not the current command's. */
    boolean areIncomplete() {
        return incomplete;
    }
}
