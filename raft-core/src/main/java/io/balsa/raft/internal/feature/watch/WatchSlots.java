package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.shared.access.WatchDigest;
import java.util.function.Consumer;

/** Admission control for watches. They take at most half of the read slots, so that ordinary reads are still served. Thread-safe. */
public final class WatchSlots {

    private static final int MAX_TOTAL_QUERY_BYTES = 16 << 20;

    private final ReadSlots readSlots;
    private final Consumer<Watch<?>> notifyApply;
    private volatile int count;
    private int queryBytes;

    /** @param notifyApply is called when a caller cancels a watch that the apply agent has taken over */
    public WatchSlots(ReadSlots readSlots, Consumer<Watch<?>> notifyApply) {
        this.readSlots = readSlots;
        this.notifyApply = notifyApply;
    }

    /**
     * The future of a new watch.
     *
     * @throws ProposalRefusedException if it would exceed a limit
     */
    public synchronized <T> Watch<T> acquire(Watch.Request<T> request) {
        int sizeBytes = request.query().sizeBytes();
        if (sizeBytes > WatchDigest.MAX_QUERY_BYTES) {
            throw new ProposalRefusedException(
                    Reason.TOO_LARGE,
                    "the watched query of " + sizeBytes + " bytes exceeds the limit of " + WatchDigest.MAX_QUERY_BYTES);
        }
        if (count >= readSlots.limit() / 2) {
            throw overloaded("too many watches: the limit is " + readSlots.limit() / 2 + ", half of maxPendingReads");
        }
        if (queryBytes + sizeBytes > MAX_TOTAL_QUERY_BYTES) {
            throw overloaded("the watched queries exceed " + MAX_TOTAL_QUERY_BYTES + " bytes in total");
        }
        Watch<T> watch = new Watch<>(readSlots, this, request);
        if (!readSlots.tryReserve()) {
            throw overloaded("too many pending reads");
        }
        count++;
        queryBytes += sizeBytes;
        return watch;
    }

    public boolean isInUse() {
        return count > 0;
    }

    private static ProposalRefusedException overloaded(String message) {
        return new ProposalRefusedException(Reason.OVERLOADED, message);
    }

    synchronized void onFreed(WatchedQuery query) {
        count--;
        queryBytes -= query.sizeBytes();
    }

    void notifyApply(Watch<?> watch) {
        notifyApply.accept(watch);
    }
}
