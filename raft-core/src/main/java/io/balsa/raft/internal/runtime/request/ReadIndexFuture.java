package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * A read index, after which the application scans its own state on another thread. A rebuild takes that state back to a snapshot, so a scan
 * that it overlaps could miss acknowledged writes, and fails instead.
 */
public final class ReadIndexFuture extends OwnedFuture<Long> {

    private final LongSupplier discards;
    private volatile long discardsAtRead;

    /**
     * @param discards counts the states that the node has given up; it rises before a rebuild begins
     * @param read queues a linearizable read, whose query gets the read index
     */
    public ReadIndexFuture(LongSupplier discards, Function<LongFunction<Long>, CompletableFuture<Long>> read) {
        this.discards = discards;
        CompletableFuture<Long> source = read.apply(index -> {
            discardsAtRead = discards.getAsLong();
            return index;
        });
        dependOn(source);
        var _ = source.handle((index, failure) -> failure == null ? complete(index) : completeExceptionally(failure));
        var _ = handle((_, _) -> source.cancel(false)); // frees the slot of an abandoned read
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super Long, ? extends U> scan) {
        return thenApplyAsync(scan, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super Long, ? extends U> scan, Executor executor) {
        return super.thenApplyAsync(
                index -> {
                    U result = scan.apply(index);
                    if (discards.getAsLong() != discardsAtRead) {
                        throw new ProposalRefusedException(
                                ProposalRefusedException.Reason.TIMED_OUT,
                                "the state was rebuilt during the scan; repeat it");
                    }
                    return result;
                },
                executor);
    }
}
