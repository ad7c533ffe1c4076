package io.balsa.raft.coordination;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** The first two bytes of every command and query: the format's version and the type. */
final class Envelope {

    private static final int VERSION = 1;

    private Envelope() {}

    static Encoder of(int type) {
        return new Encoder().tag(VERSION).tag(type);
    }

    /** Whether the bytes have this type and a body of this size. Leaves the buffer's position alone. */
    static boolean matches(ByteBuffer in, int type, int bodyBytes) {
        return in.remaining() == 2 + bodyBytes && in.get(in.position()) == VERSION && in.get(in.position() + 1) == type;
    }

    /**
     * Decodes all of {@code in}, or throws {@link IllegalArgumentException}.
     *
     * @param body reads the fields of the given type from {@code in}
     */
    static <T> T open(ByteBuffer in, String what, IntFunction<T> body) {
        try {
            int version = in.get() & 0xff;
            if (version != VERSION) {
                throw new IllegalArgumentException("not a coordination " + what + " of version " + VERSION
                        + ": it starts with the byte " + version);
            }
            T decoded = body.apply(in.get() & 0xff);
            if (in.hasRemaining()) {
                throw new IllegalArgumentException(in.remaining() + " bytes follow the coordination " + what);
            }
            return decoded;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the coordination " + what + " is truncated", e);
        }
    }
}
