package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.HttpProblem;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Collects a request's body within the server's memory budget, or discards it unless {@link #accept} is called. */
final class RequestBody {

    private static final byte[] EMPTY = {};
    private static final long MAX_DISCARD_BYTES = 64L << 20;
    static final long MAX_DISCARD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Capacity capacity;
    private final long startNanos = System.nanoTime();
    private byte[] bytes = EMPTY;
    private long received;
    private int reserved;

    RequestBody(Capacity capacity) {
        this.capacity = capacity;
    }

    /**
     * Returns whether a body that does not fit the budget should wait. If many bodies are in progress, memory will be
     * free soon. If a few bodies fill the budget, the new one is refused at once.
     */
    static boolean shouldWait(HttpRequest head, Capacity capacity) {
        return capacity.bodies.get() >= Capacity.WORKERS
                && head.decoderResult().isSuccess()
                && HttpUtil.getContentLength(head, 0L) > capacity.bodyBytes.availablePermits();
    }

    /** Reserves memory for the body, or throws an {@link HttpProblem} with status 413 or 503. */
    void accept(HttpRequest head, int maxBytes) {
        long length = head.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
                ? maxBytes
                : HttpUtil.getContentLength(head, 0L);
        if (length > maxBytes) {
            throw tooLarge(maxBytes);
        }
        if (!capacity.bodyBytes.tryAcquire((int) length)) {
            throw new HttpProblem(503, "too many request bytes are queued on this server");
        }
        reserved = (int) length;
        capacity.bodies.addAndGet(Integer.signum(reserved));
    }

    /** Throws an {@link HttpProblem} with status 413 if a chunked body outgrows its limit. */
    void append(ByteBuf chunk) {
        int count = chunk.readableBytes();
        received += count;
        if (reserved == 0 || count == 0) {
            return;
        }
        if (received > reserved) {
            throw tooLarge(reserved);
        }
        if (received > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(reserved, 2 * received));
        }
        chunk.readBytes(bytes, (int) received - count, count);
    }

    private static HttpProblem tooLarge(int maxBytes) {
        return new HttpProblem(413, "the body is longer than " + maxBytes + " bytes");
    }

    /**
     * Returns whether to stop reading an unwanted body. Such a body is read within limits of size and time, because a
     * client that is still sending may never see the response.
     */
    boolean hasDiscardedEnough() {
        return reserved == 0 && (received > MAX_DISCARD_BYTES || System.nanoTime() - startNanos > MAX_DISCARD_NANOS);
    }

    byte[] bytes() {
        if (bytes.length > received) {
            bytes = Arrays.copyOf(bytes, (int) received);
        }
        return bytes;
    }

    /** Frees the memory. The rest of the body is discarded. */
    void release() {
        capacity.bodyBytes.release(reserved);
        capacity.bodies.addAndGet(-Integer.signum(reserved));
        reserved = 0;
        bytes = EMPTY;
    }
}
