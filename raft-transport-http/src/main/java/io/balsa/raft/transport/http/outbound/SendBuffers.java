package io.balsa.raft.transport.http.outbound;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The buffers that one stream is sent from. For one thread at a time.
 *
 * <p>Without TLS there are two, used in turns, for a new one each time would cost as much as all else that is done for it. The
 * HTTP client asks for a buffer when it begins to write the one before, and begins that only when the one before that is
 * written: whoever is asked for the third knows that the first is free. They are direct, for the socket would first copy any
 * other into one that is.
 *
 * <p>With TLS the client asks for several at once, and looks at a buffer again after it has encrypted what was in it. So that
 * gets a new one each time.
 */
final class SendBuffers {

    /**
     * Larger ones are dear: the collector treats them as humongous, and the thread that writes them keeps a direct buffer of the
     * same size for ever.
     */
    static final int MAX_BYTES = 64 << 10;

    private final boolean encrypted;
    private final @Nullable ByteBuffer[] buffers = new ByteBuffer[2];
    private int turn;

    /** Allocates nothing before it is needed: some streams never send. */
    SendBuffers(boolean encrypted) {
        this.encrypted = encrypted;
    }

    /** An empty buffer with room for so many bytes, or as many as a buffer may have. */
    ByteBuffer next(long bytes) {
        return encrypted ? ByteBuffer.allocate((int) Math.min(bytes, MAX_BYTES)) : nextInTurn();
    }

    private ByteBuffer nextInTurn() {
        turn = 1 - turn;
        ByteBuffer buffer = buffers[turn];
        if (buffer == null || buffer.hasRemaining()) { // a client that works otherwise keeps what it has
            buffer = ByteBuffer.allocateDirect(MAX_BYTES);
            buffers[turn] = buffer;
        }
        return buffer.clear();
    }
}
