package io.balsa.raft.transport.http.outbound;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Provides the buffers from which one stream is sent. Not thread-safe.
 *
 * <p>Without TLS, two buffers alternate, because allocating one for each write would double the cost of sending. That
 * is safe: the HTTP client requests a buffer when it starts writing the previous one, so it has finished with the
 * buffer before the previous one. The buffers are direct, which saves the socket a copy.
 *
 * <p>With TLS, each buffer is new: the client requests several at once, and accesses a buffer again after encrypting
 * it.
 */
final class SendBuffers {

    /**
     * Larger buffers would be allocated as G1 humongous objects, and would make the writing thread cache a direct
     * buffer of the same size indefinitely.
     */
    static final int MAX_BYTES = 64 << 10;

    /**
     * One system call writes four TLS records of about 16 KiB. This size leaves space for the framing of HTTP and TLS, which would
     * otherwise spill into a fifth record.
     */
    static final int MAX_ENCRYPTED_BYTES = MAX_BYTES - 256;

    /** Enough for a stream that carries only heartbeats and acknowledgements, as most do. */
    private static final int SMALL_BYTES = 4 << 10;

    private final boolean encrypted;
    private final @Nullable ByteBuffer[] buffers = new ByteBuffer[2];
    private int current;

    /** Allocates lazily, because some streams never send. */
    SendBuffers(boolean encrypted) {
        this.encrypted = encrypted;
    }

    /** Whether a view of a frame's own bytes is cheaper to send than a copy. Encryption copies them anyway. */
    boolean prefersViews() {
        return encrypted;
    }

    /** Returns an empty buffer of at least this size, capped at about {@link #MAX_BYTES}. */
    ByteBuffer next(long bytes) {
        return encrypted ? ByteBuffer.allocate((int) Math.min(bytes, MAX_ENCRYPTED_BYTES)) : nextReusedBuffer(bytes);
    }

    private ByteBuffer nextReusedBuffer(long bytes) {
        int capacity = bytes <= SMALL_BYTES ? SMALL_BYTES : MAX_BYTES;
        current = 1 - current;
        ByteBuffer buffer = buffers[current];
        // Never reuse a buffer that the client has not consumed.
        if (buffer == null || buffer.hasRemaining() || buffer.capacity() < capacity) {
            buffer = ByteBuffer.allocateDirect(capacity);
            buffers[current] = buffer;
        }
        return buffer.clear();
    }
}
