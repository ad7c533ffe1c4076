package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Batches ReadIndex requests, since each batch costs a round trip. Clients often read again on completion, so reads are
 * held briefly while futures are completing. Runs on the consensus thread; any thread may call {@link #put} and
 * {@link #takeAll}.
 */
final class ReadBatcher extends Inbox<PendingRead<?>> {

    /** The longest that reads are held. It is long enough to complete over a thousand futures. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final CallbackRequests callbacks;
    private boolean held;
    private long sinceNanos; // when the oldest held read was first seen

    ReadBatcher(CallbackRequests callbacks) {
        this.callbacks = callbacks;
    }

    /** The batch if it is due; otherwise an empty list. */
    List<PendingRead<?>> due(long nowNanos) {
        if (isEmpty()) {
            return List.of();
        }
        sinceNanos = held ? sinceNanos : nowNanos;
        held = nowNanos - sinceNanos < MAX_WAIT_NANOS && callbacks.awaitsEnd();
        if (held) {
            return List.of();
        }
        callbacks.stopAwaitingEnd();
        return takeAll();
    }

    boolean hasWork() {
        return !isEmpty() && !(held && callbacks.awaitsEnd());
    }

    long earlierDeadline(long deadlineNanos) {
        long dueNanos = sinceNanos + MAX_WAIT_NANOS;
        return held && dueNanos - deadlineNanos < 0 ? dueNanos : deadlineNanos;
    }
}
