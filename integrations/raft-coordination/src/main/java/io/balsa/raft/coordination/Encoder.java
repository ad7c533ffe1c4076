package io.balsa.raft.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Builds a command, query or answer from big-endian numbers and {@link Text}. */
final class Encoder {

    private ByteBuffer buffer = ByteBuffer.allocate(64);

    Encoder tag(int tag) {
        reserve(1).put((byte) tag);
        return this;
    }

    Encoder number(long number) {
        reserve(Long.BYTES).putLong(number);
        return this;
    }

    Encoder text(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        reserve(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
        return this;
    }

    int size() {
        return buffer.position();
    }

    byte[] bytes() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
        }
        return buffer;
    }
}
