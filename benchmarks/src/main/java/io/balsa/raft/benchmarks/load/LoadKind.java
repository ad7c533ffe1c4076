package io.balsa.raft.benchmarks.load;

import io.balsa.raft.benchmarks.support.Labels;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The ways in which an application issues requests. */
public enum LoadKind {
    /** One application thread keeps a number of requests outstanding. */
    ASYNC,
    /** Each of a number of platform threads waits for its request. */
    BLOCKING,
    /** Each of a number of virtual threads waits for its request. */
    VIRTUAL,
    /** Each completion callback issues the next request. */
    CALLBACKS,
    /** One application thread issues requests at a fixed rate. */
    OPEN,
    /** One application thread issues requests that arrive independently of each other. */
    POISSON,
    /** Like {@link #POISSON}, with linearizable reads at the leader. */
    LEADER_READS,
    /** Like {@link #POISSON}, with linearizable reads at a follower. */
    FOLLOWER_READS;

    /** Whether requests arrive at a rate, without waiting for earlier ones. */
    public boolean isOpenLoop() {
        return this == OPEN || this == POISSON || isRead();
    }

    public boolean isRead() {
        return this == LEADER_READS || this == FOLLOWER_READS;
    }

    /**
     * A load that does not run yet.
     *
     * @param size requests outstanding, or per second in an open loop
     */
    public Load create(int size, Supplier<CompletableFuture<?>> operation) {
        if (!isOpenLoop()) {
            return create(Collections.nCopies(size, operation));
        }
        return this == OPEN ? new OpenLoop(size, operation) : OpenLoop.poisson(size, operation);
    }

    /** A closed-loop load that does not run yet, with a request outstanding for each operation. */
    public Load create(List<Supplier<CompletableFuture<?>>> operations) {
        return switch (this) {
            case ASYNC -> ThreadLoop.async(operations);
            case BLOCKING -> ThreadLoop.blocking(operations, Thread::new);
            case VIRTUAL -> ThreadLoop.blocking(operations, Thread.ofVirtual().factory());
            case CALLBACKS -> new ClosedLoop(operations);
            case OPEN, POISSON, LEADER_READS, FOLLOWER_READS ->
                throw new IllegalArgumentException("an open loop needs a rate");
        };
    }

    @Override
    public String toString() {
        return Labels.of(this);
    }
}
