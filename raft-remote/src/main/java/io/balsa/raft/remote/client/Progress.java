package io.balsa.raft.remote.client;

import java.net.URI;
import java.util.concurrent.TimeUnit;

/**
 * What a batch's response has shown about its unanswered reads, which explains their timeouts (ADR 250). An endpoint sends keep-alives
 * while reads are pending, and refuses those that have not started when the batch's wait ends. So a read that outlasts the wait is
 * running. Confined to the client's thread.
 */
final class Progress {

    /** Four of an endpoint's keep-alives. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final URI endpoint;
    private boolean hasReplied;
    private long firstReplyNanos; // the endpoint's wait began before this
    private long lastReplyNanos;
    private boolean hasOutlastedWait;

    Progress(URI endpoint) {
        this.endpoint = endpoint;
    }

    /** A part of the response has arrived, which may be a mere keep-alive. */
    void onReply(long nowNanos, long waitNanos) {
        if (!hasReplied) {
            hasReplied = true;
            firstReplyNanos = nowNanos;
        }
        lastReplyNanos = nowNanos;
        hasOutlastedWait = nowNanos - firstReplyNanos >= waitNanos;
    }

    /** Whether the response has begun. The endpoint has then accepted the reads that it has not answered. */
    boolean hasReplied() {
        return hasReplied;
    }

    /** Why a read has no answer yet, although the response has begun. */
    String describeRead(long nowNanos) {
        if (nowNanos - lastReplyNanos >= SILENCE_NANOS) {
            return endpoint + " accepted the query, and then fell silent";
        }
        return endpoint + " was still running the query" + (hasOutlastedWait ? "" : ", or waiting to start it");
    }
}
