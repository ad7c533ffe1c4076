package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.read.Watches;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates {@link ParkedReads} on first use, because most of a host's replicas never have a watch. */
final class LazyWatches implements Watches {

    private final Supplier<ParkedReads> factory;
    private volatile @Nullable ParkedReads parked; // set once

    LazyWatches(Supplier<ParkedReads> factory) {
        this.factory = factory;
    }

    private synchronized ParkedReads created() {
        if (parked == null) {
            parked = factory.get();
        }
        return parked;
    }

    @Override
    public boolean takeOver(PendingRead<?> read) {
        return read.future() instanceof Watch<?> && created().takeOver(read);
    }

    @Override
    public void onCancelled(CompletableFuture<?> watch) {
        created().onCancelled(watch);
    }

    @Override
    public void collect() {
        if (parked != null) {
            parked.collect();
        }
    }

    @Override
    public int serve(Application application) {
        return parked == null ? 0 : parked.serve(application);
    }

    @Override
    public void resumeDeferred() {
        if (parked != null) {
            parked.resumeDeferred();
        }
    }

    @Override
    public boolean isEmpty() {
        return parked == null || parked.isEmpty();
    }

    @Override
    public boolean isSliceDue() {
        return parked != null && parked.isSliceDue();
    }

    @Override
    public boolean hasWork() {
        return parked != null && parked.hasWork();
    }

    @Override
    public long nanosToDeadline() {
        return parked == null ? Long.MAX_VALUE : parked.nanosToDeadline();
    }

    @Override
    public void stop() {
        created().stop();
    }

    @Override
    public void failAll(Supplier<RaftException> failure) {
        created().failAll(failure);
    }

    @Override
    public int clear() {
        return created().clear();
    }
}
