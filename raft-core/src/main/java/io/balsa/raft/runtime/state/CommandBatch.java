package io.balsa.raft.runtime.state;

import io.balsa.raft.Command;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.RandomAccess;
import java.util.function.Consumer;

/**
 * The argument of {@code applyAll}: a list view of consecutive runs of commands. Its {@link #forEach} reports progress, and
 * records the index at which the action throws.
 */
final class CommandBatch extends AbstractList<Command> implements RandomAccess {
    private final List<RunSlice> slices;
    private final long time;
    private final Runnable afterEach;
    private long currentIndex; // 0 unless an action is running or has thrown

    CommandBatch(List<RunSlice> slices, long time, Runnable afterEach) {
        this.slices = slices;
        this.time = time;
        this.afterEach = afterEach;
    }

    @Override
    public Command get(int offset) {
        long index = slices.get(0).first() + Objects.checkIndex(offset, size());
        int low = 0;
        for (int high = slices.size() - 1; low < high; ) {
            int middle = (low + high) >>> 1;
            if (slices.get(middle).last() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return new Command(slices.get(low).run(), index, time);
    }

    @Override
    public int size() {
        return (int) (slices.get(slices.size() - 1).last() - slices.get(0).first() + 1);
    }

    @Override
    public void forEach(Consumer<? super Command> action) {
        for (RunSlice slice : slices) {
            for (long index = slice.first(); index <= slice.last(); index++) {
                currentIndex = index;
                action.accept(new Command(slice.run(), index, time));
                afterEach.run();
            }
        }
        currentIndex = 0;
    }

    /** The index at which the latest {@link #forEach} threw, if it did. */
    OptionalLong failedIndex() {
        return currentIndex == 0 ? OptionalLong.empty() : OptionalLong.of(currentIndex);
    }
}
