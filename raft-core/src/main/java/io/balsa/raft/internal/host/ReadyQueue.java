package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.AtomicFields;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The agents that wait for a worker. They arrive in batches, but leave one at a time, because each may block. Lock-free. */
final class ReadyQueue {

    private static final class Batch {
        static final VarHandle TAKEN = AtomicFields.of(MethodHandles.lookup(), "taken", int.class);

        final PooledAgent[] agents;
        final long queuedNanos;
        volatile int taken;

        Batch(PooledAgent[] agents, long queuedNanos) {
            this.agents = agents;
            this.queuedNanos = queuedNanos;
        }
    }

    private final Queue<Batch> batches = new ConcurrentLinkedQueue<>();

    /** Keeps the array, which must not be empty. */
    void add(PooledAgent[] agents, long nowNanos) {
        batches.add(new Batch(agents, nowNanos));
    }

    /**
     * May miss a batch that is added during the call, so a worker must check {@link #isEmpty} before it parks. Batches are used up
     * in order, so a thread that takes the last agent of any batch may remove the first batch.
     */
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the queue is concurrent
    @Nullable
    PooledAgent poll() {
        for (Batch batch : batches) {
            int size = batch.agents.length;
            int index = batch.taken < size ? (int) Batch.TAKEN.getAndAdd(batch, 1) : size; // so that it cannot overflow
            if (index == size - 1) {
                batches.remove();
            }
            if (index < size) {
                return batch.agents[index];
            }
        }
        return null;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Whether the first agent was queued at another time than this. */
    boolean waitsSinceBefore(long nanos) {
        Batch first = batches.peek();
        return first != null && first.queuedNanos != nanos;
    }

    Stream<PooledAgent> stream() {
        return batches.stream().flatMap(batch -> Arrays.stream(batch.agents).skip(batch.taken));
    }
}
