package io.balsa.raft.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Describes the limits at which an endpoint has recently refused watches (ADR 167). Used by one thread at a time. */
final class WatchRefusals {

    /** Longer than a polling client waits before it offers its watch again, so that the report does not flap. */
    static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class Limit {

        private final LongSupplier refusals;
        private final String sentence;
        private long seen;
        private long refusedNanos;

        Limit(LongSupplier refusals, String sentence) {
            this.refusals = refusals;
            this.sentence = sentence;
        }

        boolean isReached(long nowNanos) {
            long count = refusals.getAsLong();
            if (count != seen) {
                seen = count;
                refusedNanos = nowNanos;
            }
            return seen > 0 && nowNanos - refusedNanos < REPORT_NANOS;
        }
    }

    private final List<Limit> limits;

    /**
     * @param requests counts the watch requests that the endpoint has refused
     * @param watches counts the watches that its nodes have refused
     */
    WatchRefusals(LongSupplier requests, LongSupplier watches) {
        String effect =
                ", so clients use other endpoints or poll, and may see changes seconds late; add endpoints, or raise ";
        limits = List.of(
                new Limit(
                        requests,
                        "watches exceed the endpoint's limits" + effect + "maxConcurrentRequests and maxBufferedBytes"),
                new Limit(watches, "watches exceed the node's limits" + effect + "maxPendingReads"));
    }

    List<String> sentences(long nowNanos) {
        List<String> sentences = new ArrayList<>();
        for (Limit limit : limits) {
            if (limit.isReached(nowNanos)) {
                sentences.add(limit.sentence);
            }
        }
        return sentences;
    }
}
