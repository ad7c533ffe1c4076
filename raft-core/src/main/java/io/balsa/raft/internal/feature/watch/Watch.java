package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.PendingWatch;
import io.balsa.raft.internal.shared.access.WatchDigest;
import java.util.Arrays;
import java.util.function.Function;

/**
 * The future of a read that waits while its result is unchanged. A watch begins as a linearizable read, or at an index
 * that its caller gives. Once the read index is applied, the apply agent takes the watch over, and keeps it until the
 * result changes or the wait ends.
 */
public final class Watch<T> extends ReadSlots.Slot<T> implements PendingWatch {

    /** What a caller waits for, and how its result is formed. */
    public static final class Request<T> {
        private final WatchedQuery query;
        private final byte[] knownDigest;
        private final long deadlineNanos;
        private final Function<byte[], T> changed;
        private final T unchanged;
        private final Completion completion;

        /**
         * @param changed converts the query's new result into the caller's result. Other watches share the array that
         *     it receives
         */
        public Request(
                WatchedQuery query,
                byte[] knownDigest,
                long deadlineNanos,
                Function<byte[], T> changed,
                T unchanged,
                Completion completion) {
            if (knownDigest.length != WatchDigest.DIGEST_BYTES) {
                throw new IllegalArgumentException(
                        "a digest has " + WatchDigest.DIGEST_BYTES + " bytes, not " + knownDigest.length);
            }
            this.query = query;
            this.knownDigest = knownDigest;
            this.deadlineNanos = deadlineNanos;
            this.changed = changed;
            this.unchanged = unchanged;
            this.completion = completion;
        }

        WatchedQuery query() {
            return query;
        }
    }

    private final WatchSlots slots;
    private final Request<T> request;
    private volatile boolean taken;
    private volatile boolean parked;

    Watch(ReadSlots readSlots, WatchSlots slots, Request<T> request) {
        readSlots.super(request.completion);
        this.slots = slots;
        this.request = request;
    }

    @Override
    public boolean isTaken() {
        return taken;
    }

    /** Whether the linearizable read has succeeded and found the answer unchanged. */
    public boolean isParked() {
        return parked;
    }

    /**
     * The read that precedes the first evaluation. The apply agent recognises the read's future as a watch, and does
     * not run the read's query.
     */
    public PendingRead<T> asRead() {
        return new PendingRead<>(_ -> request.unchanged, this, this::release, 0, false);
    }

    @Override
    protected void onFreed() {
        slots.onFreed(request.query);
    }

    @Override
    protected void onCancelled() {
        if (taken) {
            slots.notifyApply(this);
        } else {
            super.onCancelled();
        }
    }

    // --- for the apply agent ---

    /**
     * Marks the watch as taken over by the apply agent, which is notified of a cancellation from now on. After this
     * call, the agent must check whether the watch was already cancelled.
     */
    public void onTaken() {
        taken = true;
    }

    public void onParked() {
        parked = true;
    }

    public WatchedQuery query() {
        return request.query;
    }

    public long deadlineNanos() {
        return request.deadlineNanos;
    }

    public boolean knows(byte[] digest) {
        return Arrays.equals(request.knownDigest, digest);
    }

    public void completeChanged(byte[] answer, Completer completer) {
        release();
        completer.complete(this, request.changed.apply(answer));
    }

    public void completeUnchanged(Completer completer) {
        release();
        completer.complete(this, request.unchanged);
    }

    public void fail(Throwable failure, Completer completer) {
        release();
        completer.fail(this, failure);
    }
}
