package io.balsa.raft.runtime.host;

import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The agents that wait for a worker. They arrive in batches, but leave one at a time, because each may block. Lock-free. */
final class ReadyQueue {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Batch(PooledAgent[] agents, AtomicInteger taken, long queuedNanos) {}

    private final Queue<Batch> batches = new ConcurrentLinkedQueue<>();

    /** Keeps the array, which must not be empty. */
    void add(PooledAgent[] agents, long nowNanos) {
        batches.add(new Batch(agents, new AtomicInteger(), nowNanos));
    }

    /** Batches are used up in order, so a thread that takes the last agent of any batch may remove the first batch. */
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the queue is concurrent
    @Nullable
    PooledAgent poll() {
        for (Batch batch : batches) {
            int size = batch.agents.length;
            int index = batch.taken.get() < size ? batch.taken.getAndIncrement() : size; // so that it cannot overflow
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
        return batches.stream().flatMap(batch -> Arrays.stream(batch.agents).skip(batch.taken.get()));
    }
}
