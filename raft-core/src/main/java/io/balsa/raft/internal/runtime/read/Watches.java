package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The apply agent's view of watches: reads that wait until the result of their query changes (ADR 109). Called on the apply thread,
 * between transactions, unless a method says otherwise.
 */
public interface Watches {

    /** Stands for the applied index while the state cannot be read. */
    long NO_STATE = -1;

    /** Creates the watches of one apply agent. */
    @FunctionalInterface
    interface Factory {

        /**
         * Called once, while the apply agent is built.
         *
         * @param readableIndex the applied index, or {@link #NO_STATE}
         * @param onProgress tells the watchdog that the thread is not stuck
         * @param awaitsRebuild takes a query's failure, and returns whether a rebuild of the database will remove its cause
         */
        Watches create(
                LongSupplier readableIndex,
                Completer completer,
                CallbackRequests callbacks,
                Runnable onProgress,
                Predicate<Throwable> awaitsRebuild);
    }

    /** Takes over a read whose read index is applied, if the read is a watch. Returns whether it is one. */
    boolean takeOver(PendingRead<?> read);

    /** Reports that the caller has cancelled a watch. Called by any thread. */
    void onCancelled(CompletableFuture<?> watch);

    /** Drops the cancelled watches. */
    void collect();

    /** Evaluates queries for a short slice of time, if a slice is due. Returns the number of slices. */
    int serve(Application application);

    /** Reports that no rebuild is pending, so that the queries which met a corrupt database can run again. */
    void resumeDeferred();

    boolean isEmpty();

    boolean isSliceDue();

    /** Whether a slice is due or a watch was cancelled. */
    boolean hasWork();

    /** The time until the next slice is due. */
    long nanosToDeadline();

    /** Serves no further watch. Called by any thread. */
    void stop();

    /** Fails every watch. Called by any thread. */
    void failAll(Supplier<RaftException> failure);

    /** Forgets the watches after {@link #failAll}, and returns their number. */
    int clear();
}
