package io.balsa.raft.internal.shared.access;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.metrics.MetricVisitor;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The metrics and the heap usage that a state machine last published. The apply thread publishes, and any thread reads. All nodes in a
 * JVM share its heap, so the usage of the open meters is judged as one sum.
 */
public final class StateMeter {

    /** A restore holds two copies of the state, and the default memory budget takes another third of the heap. */
    private static final int PART_OF_THE_HEAP = 4;

    /** Smaller changes are not added to the sum, so that groups rarely contend for it. */
    private static final long STEP_BYTES = 4096;

    private static final AtomicLong TOTAL_BYTES = new AtomicLong();

    private volatile Consumer<MetricVisitor> metrics = _ -> {};
    private volatile long heapBytes; // written under the lock
    private boolean isOpen; // guarded by this

    /** Creates a closed meter without metrics. */
    public StateMeter() {}

    /** Replaces the metrics, which must be immutable, and the estimate of the state's size. */
    public void publish(Consumer<MetricVisitor> newMetrics, long newHeapBytes) {
        metrics = newMetrics;
        if (Math.abs(newHeapBytes - heapBytes) >= STEP_BYTES) {
            resize(newHeapBytes);
        }
    }

    private synchronized void resize(long bytes) {
        if (isOpen) {
            TOTAL_BYTES.addAndGet(bytes - heapBytes);
        }
        heapBytes = bytes;
    }

    /** Counts the state towards the JVM's sum. */
    public synchronized void open() {
        if (!isOpen) {
            isOpen = true;
            TOTAL_BYTES.addAndGet(heapBytes);
        }
    }

    /** Removes the state from the JVM's sum. */
    public synchronized void close() {
        if (isOpen) {
            isOpen = false;
            TOTAL_BYTES.addAndGet(-heapBytes);
        }
    }

    /** Passes each metric to the visitor. */
    public void accept(MetricVisitor visitor) {
        metrics.accept(visitor);
    }

    /** A warning if the JVM's sum is too large for this heap, and this state is part of it. */
    public Optional<RaftHealth.Problem> heapProblem(long maxHeapBytes) {
        long total = TOTAL_BYTES.get();
        if (heapBytes < STEP_BYTES || total <= maxHeapBytes / PART_OF_THE_HEAP) {
            return Optional.empty();
        }
        return Optional.of(new RaftHealth.Problem(
                RaftHealth.Kind.HEAP_LOW,
                "the replicated state in this JVM takes about " + (total >> 20) + " MiB of a heap of "
                        + (maxHeapBytes >> 20) + " MiB, and twice that while a snapshot is restored; delete data, or"
                        + " raise -Xmx to more than " + PART_OF_THE_HEAP + " times the state"));
    }
}
