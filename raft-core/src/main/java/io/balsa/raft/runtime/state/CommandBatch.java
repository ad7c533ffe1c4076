package io.balsa.raft.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.storage.EntryRun;
import java.util.AbstractList;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.RandomAccess;
import java.util.function.Consumer;

/**
 * The argument of {@code applyAll}: a list view of a run of commands. Its {@link #forEach} reports progress, and
 * records the index at which the action throws.
 */
final class CommandBatch extends AbstractList<Command> implements RandomAccess {

    private final EntryRun run;
    private final long first;
    private final long last;
    private final long time;
    private final Runnable afterEach;
    private long currentIndex; // 0 unless an action is running or has thrown

    CommandBatch(EntryRun run, long first, long last, long time, Runnable afterEach) {
        this.run = run;
        this.first = first;
        this.last = last;
        this.time = time;
        this.afterEach = afterEach;
    }

    @Override
    public Command get(int offset) {
        return new Command(run, first + Objects.checkIndex(offset, size()), time);
    }

    @Override
    public int size() {
        return (int) (last - first + 1);
    }

    @Override
    public void forEach(Consumer<? super Command> action) {
        for (long index = first; index <= last; index++) {
            currentIndex = index;
            action.accept(new Command(run, index, time));
            afterEach.run();
        }
        currentIndex = 0;
    }

    /** The index at which the latest {@link #forEach} threw, if it did. */
    OptionalLong failedIndex() {
        return currentIndex == 0 ? OptionalLong.empty() : OptionalLong.of(currentIndex);
    }
}
