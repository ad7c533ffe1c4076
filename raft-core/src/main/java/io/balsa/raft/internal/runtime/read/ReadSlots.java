package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.internal.runtime.agent.AtomicFields;
import io.balsa.raft.internal.runtime.request.RequestFuture;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.StartedRead;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Admission control for reads. Thread-safe.
 *
 * <p>A caller that cancels a read, or completes its future by a timeout, frees its slot at once. The read itself stays
 * queued until the apply agent discards it, so such reads have a bound of their own in case that agent is stuck.
 */
public final class ReadSlots {

    private static final int MIN_CANCELLED = 1024;

    private final int limit;
    private final Runnable onCancelled;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger cancelled = new AtomicInteger(); // cancelled reads that are still queued

    /** @param onCancelled runs on the caller's thread once the future of a cancelled read is done */
    public ReadSlots(int limit, Runnable onCancelled) {
        this.limit = limit;
        this.onCancelled = onCancelled;
    }

    /** The future of a new read; empty if no slot is free. */
    public <T> Optional<Slot<T>> tryAcquire(Completion completion) {
        Optional<Slot<T>> slot = Optional.of(new Slot<>(completion));
        return tryReserve() ? slot : Optional.empty();
    }

    /** Counts one more slot as taken, if one is free. */
    public boolean tryReserve() {
        if (waiting.incrementAndGet() > limit || cancelled.get() > Math.max(limit, MIN_CANCELLED)) {
            waiting.decrementAndGet();
            return false;
        }
        return true;
    }

    public int limit() {
        return limit;
    }

    public int waiting() {
        return waiting.get();
    }

    /** Whether more than half of the slots are taken. */
    public boolean isCrowded() {
        return waiting.get() > limit - limit / 2;
    }

    /** A future that frees its slot before its callbacks run, so that a callback can retry the read. */
    public class Slot<T> extends RequestFuture<T> implements StartedRead {
        private static final int WAITING = 0;
        private static final int CANCELLED = 1;
        private static final int RELEASED = 2;

        private static final VarHandle STATE = AtomicFields.of(MethodHandles.lookup(), "state", int.class);
        private static final VarHandle STARTED = AtomicFields.of(MethodHandles.lookup(), "started", boolean.class);

        private volatile int state; // begins as WAITING
        private volatile boolean started;

        protected Slot(Completion completion) {
            super(completion);
        }

        void onStart() {
            STARTED.setRelease(this, true); // only a hint, so it needs no fence
        }

        @Override
        public boolean hasStarted() {
            return started;
        }

        /** The node no longer holds the read. Idempotent. */
        public void release() {
            int before = (int) STATE.getAndSet(this, RELEASED);
            if (before != RELEASED) {
                (before == WAITING ? waiting : cancelled).decrementAndGet();
            }
            if (before == WAITING) {
                onFreed();
            }
        }

        /** Called once, when another read may take the slot. */
        protected void onFreed() {}

        /** Called on the caller's thread once the future of a cancelled read is done. */
        protected void onCancelled() {
            onCancelled.run();
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return finish(() -> super.cancel(mayInterruptIfRunning));
        }

        @Override
        public boolean complete(T value) {
            return state == RELEASED ? super.complete(value) : finish(() -> super.complete(value));
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            return finish(() -> super.completeExceptionally(failure));
        }

        private boolean finish(BooleanSupplier completion) {
            if (!STATE.compareAndSet(this, WAITING, CANCELLED)) {
                return completion.getAsBoolean();
            }
            cancelled.incrementAndGet();
            waiting.decrementAndGet();
            onFreed();
            boolean completed = completion.getAsBoolean();
            onCancelled();
            return completed;
        }
    }
}
