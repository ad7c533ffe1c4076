package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.state.RunSlice;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.List;

/** Collects the consecutive runs for one call of {@code applyAll}. Apply thread only. */
final class NextCall {
    private final List<RunSlice> slices = new ArrayList<>();
    private final long limitIndex;
    private long entriesLeft;
    private long bytesLeft;

    /** The call takes no further run once it has reached either maximum, and no entry beyond {@code limitIndex}. */
    NextCall(RunSlice first, long limitIndex, long maxEntries, long maxBytes) {
        this.limitIndex = limitIndex;
        entriesLeft = maxEntries;
        bytesLeft = maxBytes;
        add(first);
    }

    /** Adds the run's entries up to this index, unless the call has them already. Returns false if the call ends before the run. */
    boolean offer(EntryRun run, long lastIndex) {
        RunSlice previous = slices.getLast();
        long next = previous.last() + 1;
        if (lastIndex < next) {
            return true;
        }
        boolean continues = run.contains(next)
                && run.kind() == EntryKind.COMMAND
                && run.term() == previous.run().term();
        if (!continues || next > limitIndex || entriesLeft <= 0 || bytesLeft <= 0) {
            return false;
        }
        add(new RunSlice(run, next, Math.min(lastIndex, limitIndex)));
        return true;
    }

    private void add(RunSlice slice) {
        slices.add(slice);
        entriesLeft -= slice.count();
        bytesLeft -=
                (long) slice.run().sizeBytes() * slice.count() / slice.run().count();
    }

    /** Whether the call has reached its maximum of bytes, or this many entries. */
    boolean isFull(long entries) {
        return bytesLeft <= 0 || slices.getLast().last() - slices.getFirst().first() + 1 >= entries;
    }

    List<RunSlice> slices() {
        return slices;
    }
}
