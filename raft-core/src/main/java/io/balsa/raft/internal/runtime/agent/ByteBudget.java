package io.balsa.raft.internal.runtime.agent;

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
    private final @Nullable Oversized oversized;
    private volatile long used;

    /** The items above the threshold count against a budget of their own. */
    private record Oversized(int threshold, ByteBudget budget) {}

    public ByteBudget(long limit) {
        this(limit, null, null);
    }

    private ByteBudget(long limit, @Nullable ByteBudget parent, @Nullable Oversized oversized) {
        this.limit = limit;
        this.parent = parent;
        this.oversized = oversized;
    }

    /** A budget that also admits items above the {@link Oversize#threshold}: one of any size, or several within their own limit. */
    public static ByteBudget withOversized(long limit, int threshold, long oversizedLimit) {
        return new ByteBudget(
                limit,
                null,
                threshold == Oversize.NEVER ? null : new Oversized(threshold, new ByteBudget(oversizedLimit)));
    }

    /** A budget of a fraction of this one, whose bytes also count here. */
    ByteBudget share(int divisor) {
        return new ByteBudget(
                limit / divisor,
                this,
                oversized == null ? null : new Oversized(oversized.threshold, oversized.budget.share(divisor)));
    }

    /** Reserves an item's bytes if they fit, or if nothing is reserved. */
    public boolean tryReserve(long bytes) {
        if (isOversized(bytes)) {
            return budgetOf(bytes).tryReserve(bytes);
        }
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
        if (isOversized(bytes) || !canOverdraw(bytes) || (parent != null && !parent.canOverdraw(bytes))) {
            return tryReserve(bytes);
        }
        add(bytes);
        return true;
    }

    private boolean canOverdraw(long bytes) {
        return ordinaryBytes() + bytes - limit <= limit / OVERDRAFT_DIVISOR;
    }

    private boolean yieldsToOthers() {
        return parent != null && used >= LIGHT_USE_BYTES && parent.isNearlyUsedUp();
    }

    private boolean isOversized(long bytes) {
        return !equals(budgetOf(bytes));
    }

    /** Counts an item that cannot be refused any more. */
    public void add(long bytes) {
        budgetOf(bytes).count(bytes);
    }

    /** Releases one item. */
    public void release(long bytes) {
        budgetOf(bytes).count(-bytes);
    }

    /** Releases the items of one run. An oversized item has a run of its own. */
    public void release(long bytes, long items) {
        (items == 1 ? budgetOf(bytes) : this).count(-bytes);
    }

    private ByteBudget budgetOf(long bytes) {
        return oversized != null && bytes > oversized.threshold ? oversized.budget : this;
    }

    private void count(long bytes) {
        if (!isDetached((long) USED.getAndAdd(this, bytes)) && parent != null) {
            parent.count(bytes);
        }
    }

    /** Returns this share's bytes to the shared budget, and stops counting there. */
    void detach() {
        long held = (long) USED.getAndSet(this, DETACHED);
        if (parent != null && !isDetached(held)) {
            parent.count(-held);
        }
        if (oversized != null) {
            oversized.budget.detach();
        }
    }

    private static boolean isDetached(long count) {
        return count < DETACHED / 2;
    }

    /** Whether the shared budget has no room for this share. */
    public boolean isCrowdedOut() {
        return parent != null && (yieldsToOthers() || parent.ordinaryBytes() >= parent.limit);
    }

    public boolean isNearlyUsedUp() {
        return used > limit - limit / 4;
    }

    public long used() {
        return ordinaryBytes() + (oversized == null ? 0 : oversized.budget.used());
    }

    private long ordinaryBytes() {
        long count = used;
        return isDetached(count) ? 0 : count;
    }
}
