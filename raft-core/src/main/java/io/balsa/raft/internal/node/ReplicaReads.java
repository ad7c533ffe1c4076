package io.balsa.raft.internal.node;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.feature.watch.Watch;
import io.balsa.raft.internal.feature.watch.WatchSlots;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.read.CallerQuery;
import io.balsa.raft.internal.runtime.read.EncodedQuery;
import io.balsa.raft.internal.runtime.read.Leadership;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.runtime.telemetry.Meter;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.support.FutureOwner;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** Queues a started replica's reads and watches. Called by any thread. */
record ReplicaReads(
        NodeParts parts,
        ReadSlots readSlots,
        WatchSlots watchSlots,
        Leadership leadership,
        ApplyAgent apply,
        ConsensusAgent consensus)
        implements FutureOwner {

    /** The apply agent and the query threads complete the futures of a node's requests. */
    @Override
    public boolean wouldDeadlock(Future<?> awaited) {
        return apply.reads().needsCurrentThread() || apply.wouldDeadlock(awaited);
    }

    /** Queues a read, without a timeout; empty if no slot is free. */
    <T> Optional<CompletableFuture<T>> read(
            ReadPolicy policy, long minIndex, CallerQuery<T> query, Completion completion, Meter meter) {
        Optional<ReadSlots.Slot<T>> slot = readSlots.tryAcquire(completion);
        if (slot.isEmpty()) {
            return Optional.empty();
        }
        PendingRead<T> read = new PendingRead<>(
                onApplyThread(query, slot.get()::isDone),
                slot.get(),
                parts.options().counts() ? meter.timeRead(policy, slot.get()::release) : slot.get()::release,
                minIndex,
                policy == ReadPolicy.LEASE && parts.config().leaseReads(),
                query instanceof EncodedQuery<T> encoded ? encoded : null);
        Leadership.Published lease = read.lease() ? leadership.published() : null;
        if (policy == ReadPolicy.LOCAL) {
            apply.reads().readAt(0, read);
            if (minIndex > apply.committed().commitIndex()) {
                consensus.awaitCommit(minIndex);
            }
        } else if (lease != null) {
            apply.reads().readUnder(lease, read);
        } else {
            consensus.read(read);
        }
        return Optional.of(read.future());
    }

    /** An abandoned query may take the exception that stops it for corruption, so its failure is not reported. */
    private <T> LongFunction<T> onApplyThread(CallerQuery<T> query, BooleanSupplier isAbandoned) {
        return index -> {
            try {
                return query.run(index, isAbandoned);
            } catch (RuntimeException e) {
                if (!isAbandoned.getAsBoolean()) {
                    apply.reads().onReadFailed(e);
                }
                throw e;
            }
        };
    }

    /**
     * Queues a watch, which begins as a linearizable read. Throws {@code ProposalRefusedException} if the watch would
     * exceed a limit.
     */
    <T> Watch<T> watch(Watch.Request<T> request) {
        Watch<T> watch = watchSlots.acquire(request);
        consensus.read(watch.asRead());
        return watch;
    }

    /** Like {@link #watch}, with a committed index as the read index. */
    <T> Watch<T> watchFrom(long index, Watch.Request<T> request) {
        Watch<T> watch = watchSlots.acquire(request);
        apply.reads().readAt(index, watch.asRead());
        return watch;
    }

    /**
     * Queues a local read at this index. The apply agent applies no later entry until the read has run. The query
     * receives the applied index, which is higher if the node had already passed the index.
     */
    <T> Optional<CompletableFuture<T>> readExactly(long index, LongFunction<T> query) {
        Optional<ReadSlots.Slot<T>> slot = readSlots.tryAcquire(Completion.ON_EXECUTOR);
        slot.ifPresent(future -> apply.reads()
                .readExactly(new PendingRead<>(
                        _ -> query.apply(apply.appliedIndex()), future, future::release, index, false)));
        return slot.map(future -> future);
    }
}
