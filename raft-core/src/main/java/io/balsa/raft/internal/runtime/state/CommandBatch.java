package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.RandomAccess;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The argument of {@code applyAll}: a list view of consecutive runs of commands. Reading further into it counts as progress, and
 * its {@link #forEach} records the index at which the action throws or stalls.
 */
final class CommandBatch extends AbstractList<Command> implements RandomAccess {
    private final List<RunSlice> slices;
    private final long time;
    private final Runnable afterEach;
    private final Failures failures;
    private final ChangeScope changes;
    private final Thread applyThread = Thread.currentThread();
    private int furthestOffset;
    private int failedCommands;
    private long @Nullable [] writes; // the hash of each command's writes; null until there are some
    private boolean hasWrittenOutside;
    private long currentIndex; // 0 unless an action is running or has thrown

    CommandBatch(List<RunSlice> slices, long time, Runnable afterEach, Failures failures, ChangeScope changes) {
        this.failures = failures;
        this.changes = changes;
        this.slices = slices;
        this.time = time;
        this.afterEach = afterEach;
    }

    @Override
    public Command get(int offset) {
        long index = slices.getFirst().first() + Objects.checkIndex(offset, size());
        if (applyThread.equals(Thread.currentThread()) && offset > furthestOffset) {
            furthestOffset = offset;
            afterEach.run();
        }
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
        return (int) (slices.getLast().last() - slices.getFirst().first() + 1);
    }

    @Override
    public void forEach(Consumer<? super Command> action) {
        long term = slices.getFirst().run().term();
        for (RunSlice slice : slices) {
            for (long index = slice.first(); index <= slice.last(); index++) {
                currentIndex = index;
                onRunning(index, index, term);
                if (failures.at(index) == null) {
                    accept(action, new Command(slice.run(), index, time));
                }
                afterEach.run();
            }
        }
        currentIndex = 0;
        onRunning(slices.getFirst().first(), slices.getLast().last(), term);
    }

    /** Another thread may still read the list after {@code applyAll} has returned. */
    private void onRunning(long first, long last, long term) {
        if (applyThread.equals(Thread.currentThread())) {
            failures.onRunning(first, last, term);
        }
    }

    private void accept(Consumer<? super Command> action, Command command) {
        hasWrittenOutside |= changes.takeWrites() != 0;
        changes.beginCommand();
        try {
            action.accept(command);
            changes.throwObjection();
            changes.keepWrites();
        } catch (Throwable e) {
            if (failures.failCommand(command.index(), e) == null) {
                throw e;
            }
            failedCommands++;
        }
        long written = changes.takeWrites();
        if (written != 0) {
            writes = writes == null ? new long[size()] : writes;
            writes[(int) (command.index() - slices.getFirst().first())] += written;
        }
    }

    /** The hash of what {@link #forEach} wrote for this command. */
    long writesAt(int offset) {
        return writes == null ? 0 : writes[offset];
    }

    /** Whether {@code applyAll}, which has returned, wrote outside {@link #forEach}. */
    boolean hasWritesOutsideCommands() {
        hasWrittenOutside |= changes.takeWrites() != 0;
        return hasWrittenOutside;
    }

    /** Checks what {@code applyAll} returned, and copies it into a list that also has a result for each failed command. */
    List<byte[]> resultsOf(@Nullable List<byte[]> returned) {
        int expected = size() - failedCommands;
        if (returned == null || returned.size() != expected) {
            throw new IllegalStateException(
                    "applyAll returned " + (returned == null ? "null" : returned.size() + " results") + " for "
                            + expected + " commands" + (failedCommands == 0 ? "" : " that did not fail"));
        }
        int count = size();
        List<byte[]> results = new ArrayList<>(count);
        Iterator<byte[]> next = returned.iterator();
        for (currentIndex = slices.getFirst().first(); results.size() < count; currentIndex++) {
            CommandFailedException failure = failures.at(currentIndex);
            results.add(
                    failure == null
                            ? Application.requireResult(next.next(), currentIndex)
                            : ReplicatedState.resultOf(failure.code()));
        }
        currentIndex = 0;
        return results;
    }

    /** The index at which the latest {@link #forEach} threw, or whose result is null. */
    OptionalLong failedIndex() {
        return currentIndex == 0 ? OptionalLong.empty() : OptionalLong.of(currentIndex);
    }
}
