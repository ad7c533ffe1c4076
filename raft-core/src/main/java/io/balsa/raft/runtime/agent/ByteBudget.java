package io.balsa.raft.runtime.agent;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/** A limit on queued bytes, optionally a share of a larger one. Thread-safe. */
public final class ByteBudget {

    /** The last quarter of a shared budget is kept for shares that hold less than this. */
    private static final long LIGHT_USE_BYTES = 64 << 10;

    private static final int OVERDRAFT_DIVISOR = 16;
    private static final long DETACHED = Long.MIN_VALUE / 2;

    private static final VarHandle USED = AtomicFields.of(MethodHandles.lookup(), "used", long.class);

    private final long limit;
    private final @Nullable ByteBudget parent;
    private volatile long used;

    public ByteBudget(long limit) {
        this(limit, null);
    }

    private ByteBudget(long limit, @Nullable ByteBudget parent) {
        this.limit = limit;
        this.parent = parent;
    }

    /** A budget of a fraction of this one, whose bytes also count here. */
    ByteBudget share(int divisor) {
        return new ByteBudget(limit / divisor, this);
    }

    /** Reserves bytes if they fit, or if nothing is reserved. */
    public boolean tryReserve(long bytes) {
        if (parent != null && (yieldsToOthers() || !parent.tryReserve(bytes))) {
            return false;
        }
        long before;
        boolean fits;
        do {
            before = used;
            fits = before == 0 || before + bytes <= limit;
        } while (fits && !USED.compareAndSet(this, before, before + bytes));
        if (parent != null && (!fits || isDetached(before))) {
            parent.release(bytes);
        }
        return fits;
    }

    /** Like {@link #tryReserve}, but may exceed the limit by a sixteenth, for requests that others must not crowd out. */
    public boolean tryOverdraw(long bytes) {
        if (!canOverdraw(bytes) || (parent != null && !parent.canOverdraw(bytes))) {
            return tryReserve(bytes);
        }
        add(bytes);
        return true;
    }

    private boolean canOverdraw(long bytes) {
        return used() + bytes - limit <= limit / OVERDRAFT_DIVISOR;
    }

    private boolean yieldsToOthers() {
        return parent != null && used >= LIGHT_USE_BYTES && parent.isNearlyUsedUp();
    }

    /** Counts bytes that cannot be refused any more. */
    public void add(long bytes) {
        if (!isDetached((long) USED.getAndAdd(this, bytes)) && parent != null) {
            parent.add(bytes);
        }
    }

    public void release(long bytes) {
        add(-bytes);
    }

    /** Returns this share's bytes to the shared budget, and stops counting there. */
    void detach() {
        long held = (long) USED.getAndSet(this, DETACHED);
        if (parent != null && !isDetached(held)) {
            parent.release(held);
        }
    }

    private static boolean isDetached(long count) {
        return count < DETACHED / 2;
    }

    /** Whether the shared budget has no room for this share. */
    public boolean isCrowdedOut() {
        return parent != null && (yieldsToOthers() || parent.used() >= parent.limit);
    }

    public boolean isNearlyUsedUp() {
        return used > limit - limit / 4;
    }

    public long used() {
        long count = used;
        return isDetached(count) ? 0 : count;
    }
}
