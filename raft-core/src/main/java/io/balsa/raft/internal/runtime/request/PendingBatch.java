package io.balsa.raft.internal.runtime.request;

import java.util.List;

/** Proposals at consecutive indexes of one term. */
public record PendingBatch(long firstIndex, long term, List<Proposal> proposals) {

    public long lastIndex() {
        return firstIndex + proposals.size() - 1;
    }

    /** The budget that the proposals at these indexes hold. */
    public long sizeBytes(long from, long to) {
        long bytes = 0;
        for (long index = from; index <= to; index++) {
            bytes += proposals.get((int) (index - firstIndex)).sizeBytes();
        }
        return bytes;
    }

    public PendingBatch upTo(long index) {
        return index == lastIndex()
                ? this
                : new PendingBatch(firstIndex, term, proposals.subList(0, (int) (index - firstIndex + 1)));
    }

    public PendingBatch after(long index) {
        return new PendingBatch(index + 1, term, proposals.subList((int) (index - firstIndex + 1), proposals.size()));
    }
}
