package io.balsa.raft.coordination;

import io.balsa.raft.coordination.Tables.RequestRow;
import io.balsa.raft.internal.shared.adapter.KeyRange;
import io.balsa.raft.internal.shared.adapter.ReadSet;
import io.balsa.raft.internal.shared.adapter.WatchedRanges;

/** What watched queries have read of the {@link Tables} (ADR 283). It is no part of the replicated state. Only the apply thread uses it. */
final class WatchedRows {

    private record RequestId(long lease, long number) implements Comparable<RequestId> {
        @Override
        public int compareTo(RequestId other) {
            return lease == other.lease ? Long.compare(number, other.number) : Long.compare(lease, other.lease);
        }
    }

    private final WatchedRanges<String> keys = new WatchedRanges<>();
    private final WatchedRanges<String> holders = new WatchedRanges<>();
    private final WatchedRanges<Long> leases = new WatchedRanges<>();
    private final WatchedRanges<RequestId> requests = new WatchedRanges<>();

    /** Notes what the query reads, if it is watched. No client watches an inspection. */
    void onRead(Query query) {
        ReadSet reads = ReadSet.current();
        if (reads == null) {
            return;
        }
        switch (query) {
            case Query.Get get -> reads.add(keys, KeyRange.only(get.key()));
            case Query.Scan scan -> reads.add(keys, KeyRange.startingWith(scan.prefix()));
            case Query.HolderOf lock -> reads.add(holders, KeyRange.only(lock.name()));
            case Query.RequestStatus status -> {
                reads.add(leases, KeyRange.only(status.lease()));
                reads.add(requests, KeyRange.only(new RequestId(status.lease(), status.number())));
            }
            default -> {}
        }
    }

    void onKeyChanged(String key) {
        keys.onWritten(key);
    }

    /** The lease has begun, was revoked or has ended. No answer shows a renewal. */
    void onLeaseChanged(long lease) {
        leases.onWritten(lease);
    }

    /** The request has entered or left its queue, or has got the lock. The other requests in the queue are not woken. */
    void onRequestChanged(RequestRow request, boolean isHolder) {
        if (!requests.isEmpty()) {
            requests.onWritten(new RequestId(request.lease(), request.number()));
        }
        if (isHolder) {
            holders.onWritten(request.name());
        }
    }

    void onAllChanged() {
        keys.onAllWritten();
        holders.onAllWritten();
        leases.onAllWritten();
        requests.onAllWritten();
    }
}
