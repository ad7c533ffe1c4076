package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.request.Completer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads that wait for the same index. The apply agent serves them; if it hangs, another thread fails the rest. */
record DueReads(
        long index,
        AtomicReferenceArray<@Nullable PendingRead<?>> reads,
        Optional<Leadership.Lease> lease,
        Kind kind,
        AtomicInteger servedCount)
        implements Comparable<DueReads> {

    enum Kind {
        /** Takes turns with other queries and with applying. */
        QUERY,
        /** Wants the state at this index and no later one, so applying waits for it. */
        EXACT,
        /** Only completes a command that another node has answered. */
        RESULT
    }

    DueReads(long index, List<PendingRead<?>> batch, Optional<Leadership.Lease> lease, Kind kind) {
        this(index, new AtomicReferenceArray<@Nullable PendingRead<?>>(batch.size()), lease, kind, new AtomicInteger());
        for (int i = 0; i < batch.size(); i++) {
            reads.setPlain(i, batch.get(i)); // the inbox publishes them
        }
    }

    /** The one to serve now, or null. */
    @Nullable
    PendingRead<?> next() {
        int count = servedCount.get();
        return count < reads.length() ? reads.get(count) : null;
    }

    /** Forgets the read, because its future holds the answer: a batch's answers together may not fit the heap. */
    void served() {
        reads.setRelease(servedCount.getPlain(), null);
        servedCount.setRelease(servedCount.getPlain() + 1); // single writer
    }

    /** Releases these reads if their callers have cancelled all of them, and returns whether it did. */
    boolean releaseIfCancelled() {
        for (int i = 0; i < reads.length(); i++) {
            PendingRead<?> read = reads.get(i);
            if (read != null && !read.future().isDone()) {
                return false;
            }
        }
        forEachUnserved(read -> read.onDone().run());
        return true;
    }

    void fail(RaftException failure, Completer completer) {
        forEachUnserved(read -> read.fail(failure, completer));
    }

    private void forEachUnserved(Consumer<PendingRead<?>> action) {
        for (int i = servedCount.get(); i < reads.length(); i++) {
            PendingRead<?> read = reads.get(i);
            if (read != null) {
                action.accept(read);
            }
        }
    }

    @Override
    public int compareTo(DueReads other) {
        return Long.compare(index, other.index);
    }
}
