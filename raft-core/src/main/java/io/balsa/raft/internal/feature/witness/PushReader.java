package io.balsa.raft.internal.feature.witness;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream that arrives in chunks, without a thread that could wait for them. Each step asks for the next bytes, and
 * names the step that follows. Not thread-safe.
 */
final class PushReader {

    /** Takes the bytes that were asked for, or none after a skip. A step that asks for no more ends the reading. */
    @FunctionalInterface
    interface Step {
        void accept(ByteBuffer bytes) throws IOException;
    }

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private @Nullable Step next;
    private int missingBytes;
    private boolean keeps;
    private long position;

    void read(int bytes, Step then) {
        skip(bytes, then);
        keeps = true;
    }

    void skip(int bytes, Step then) {
        missingBytes = bytes;
        next = then;
        keeps = false;
    }

    /** The number of bytes consumed. */
    long position() {
        return position;
    }

    boolean isFinished() {
        return next == null;
    }

    /** Consumes the chunk, up to the end of the last step. */
    void push(ByteBuffer chunk) throws IOException {
        for (Step step = next; step != null; step = next) {
            consume(chunk, Math.min(missingBytes, chunk.remaining()));
            if (missingBytes > 0) {
                return;
            }
            ByteBuffer bytes = ByteBuffer.wrap(kept.toByteArray());
            kept.reset();
            next = null;
            step.accept(bytes);
        }
    }

    private void consume(ByteBuffer chunk, int count) {
        if (keeps) {
            byte[] part = new byte[count];
            chunk.get(part);
            kept.writeBytes(part);
        } else {
            chunk.position(chunk.position() + count);
        }
        missingBytes -= count;
        position += count;
    }
}
