package io.balsa.raft.runtime.apply;

import io.balsa.raft.RaftException;
import io.balsa.raft.runtime.request.Completer;
import io.balsa.raft.runtime.request.Leadership;
import io.balsa.raft.runtime.request.PendingRead;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Reads that wait for the same index. The apply agent serves them; if it hangs, another thread fails the rest. */
record DueReads(
        long index,
        List<PendingRead<?>> reads,
        Optional<Leadership.Lease> lease,
        boolean exact,
        AtomicInteger servedCount)
        implements Comparable<DueReads> {

    /** @param exact whether the reads want the state at this index, and no later one */
    DueReads(long index, List<PendingRead<?>> reads, Optional<Leadership.Lease> lease, boolean exact) {
        this(index, reads, lease, exact, new AtomicInteger());
    }

    /** The one to serve now, or null. */
    @Nullable
    PendingRead<?> next() {
        int count = servedCount.get();
        return count < reads.size() ? reads.get(count) : null;
    }

    void served() {
        servedCount.setRelease(servedCount.getPlain() + 1); // single writer
    }

    /** Releases these reads if their callers have cancelled all of them, and returns whether it did. */
    boolean releaseIfCancelled() {
        for (PendingRead<?> read : reads) {
            if (!read.future().isDone()) {
                return false;
            }
        }
        reads.forEach(read -> read.onDone().run());
        return true;
    }

    void fail(RaftException failure, Completer completer) {
        for (PendingRead<?> read : reads.subList(servedCount.get(), reads.size())) {
            read.fail(failure, completer);
        }
    }

    @Override
    public int compareTo(DueReads other) {
        return Long.compare(index, other.index);
    }
}
