package io.balsa.raft.runtime.state;

import io.balsa.raft.runtime.state.HelperThreads.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the changes of a {@link ChangeScope}, and knows which threads work for the open change (ADR 195). The thread that has opened the
 * change is its <em>runner</em>. Any thread may ask about itself.
 */
public final class ChangeThreads {

    private final AtomicLong change = new AtomicLong(); // odd while a change is open
    private @Nullable Thread runner; // published by the change's number
    private volatile BooleanSupplier isApplyThread = () -> false;
    private volatile Map<Thread, Verdict> helpers = Map.of();
    private volatile @Nullable ForkJoinPool helperPool;
    private long helperWrites; // guarded by this
    private @Nullable ForkJoinPool busyPool; // has outlasted a wait, and was not idle since; used by the runner

    ChangeThreads() {}

    /** Sets the test of whether a thread is running the replica's changes and queries. Called before the agents start. */
    public void setApplyThread(BooleanSupplier test) {
        isApplyThread = test;
    }

    void open() {
        runner = Thread.currentThread();
        advance(1);
    }

    /** Ends the open change and opens the next. */
    void next() {
        advance(2);
    }

    void close() {
        runner = null;
        advance(1);
    }

    private void advance(int amount) {
        change.setRelease(change.getPlain() + amount);
        if (!helpers.isEmpty()) {
            helpers = Map.of();
        }
        if (busyPool != null && busyPool.isQuiescent()) {
            busyPool = null;
        }
    }

    /**
     * Waits for the workers that the open change has left behind by throwing. A pool with other work makes each wait last in full, so
     * the waits then stop for as long as that pool stays busy and the streams only read.
     */
    void awaitWorkers(Throwable failure, boolean isBuilt, boolean changeHasWritten) {
        if (busyPool == null || changeHasWritten || helperWrites() > 0) {
            HelperThreads.awaitWorkers(failure, isBuilt, helperPool, this::helperWrites)
                    .ifPresent(pool -> busyPool = pool);
        }
    }

    /** The number of the open change, or a number that no change has. */
    public long change() {
        return change.get();
    }

    /** Whether this thread has opened a change. */
    @SuppressWarnings("ReferenceEquality") // a thread's identity
    public boolean isRunner() {
        return runner == Thread.currentThread();
    }

    public boolean isApplyThread() {
        return isApplyThread.getAsBoolean();
    }

    /** Whether this change is open, and this thread is neither its runner nor has been judged during it. */
    public boolean isForeign(long number) {
        return !isRunner() && isOpen(number) && !helpers.containsKey(Thread.currentThread());
    }

    boolean isOpen() {
        return isOpen(change.get());
    }

    private boolean isOpen(long number) {
        return (number & 1) == 1 && change.get() == number;
    }

    /** Whether this thread sees the writes of this change. Another thread than the runner waits for its {@link HelperThreads verdict}. */
    public boolean includesThread(long number) {
        return isForeign(number) ? judge(number) != Verdict.UNRELATED : isOpen(number);
    }

    /** Whether this thread, which is not the runner, may write now. */
    boolean admitsHelper(boolean evenIfUnclear) {
        long number = change.get();
        Verdict verdict = helpers.get(Thread.currentThread()) == Verdict.HELPER ? Verdict.HELPER : judge(number);
        boolean admitted = verdict == Verdict.HELPER || (verdict == Verdict.UNCLEAR && evenIfUnclear);
        if (admitted) {
            onHelperWrite();
        }
        return admitted && isOpen(number);
    }

    private synchronized void onHelperWrite() {
        helperWrites++;
        helperPool = ForkJoinTask.inForkJoinPool() ? ForkJoinTask.getPool() : helperPool;
    }

    private synchronized long helperWrites() {
        return helperWrites;
    }

    private Verdict judge(long number) {
        Thread owner = runner;
        Verdict verdict = owner == null ? Verdict.UNRELATED : HelperThreads.judge(owner, () -> isOpen(number));
        if (verdict != Verdict.UNRELATED) {
            addHelper(number, verdict);
        }
        return verdict;
    }

    /** Admits this thread to the change without watching the runner. */
    void addHelper(long number) {
        if (helpers.get(Thread.currentThread()) != Verdict.HELPER) {
            addHelper(number, Verdict.HELPER);
        }
    }

    private synchronized void addHelper(long number, Verdict verdict) {
        Map<Thread, Verdict> all = new HashMap<>(helpers);
        all.put(Thread.currentThread(), verdict);
        helpers = all;
        if (!isOpen(number)) {
            helpers = Map.of(); // the runner may have missed this thread; a helper of the next change just asks again
        }
    }
}
