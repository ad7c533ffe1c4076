package io.balsa.raft.typed;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts values to bytes and back. The {@code raft-jackson} module has one for records and sealed types.
 *
 * <p>A codec must be thread-safe. Commands and snapshots outlive releases, so it must keep decoding what it once wrote.
 * Nodes compare their encoded results to detect divergence, so equal results must give equal bytes on every node.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {

    /** Encodes a value into a new array. */
    byte[] encode(T value);

    /** Decodes a value, or throws an unchecked exception if the bytes are invalid. Must not modify the array. */
    T decode(byte[] bytes);

    /**
     * Decodes a proposed command, before it is appended. It may refuse more than {@link #decode}, which must keep accepting
     * whatever is already in a log. The default is {@code decode}.
     */
    default T validate(byte[] bytes) {
        return decode(bytes);
    }

    /**
     * The bytes by which {@code balsa verify} compares a {@link TypedStateMachine}'s state. Equal values must give equal bytes on every
     * node, however their sets and maps were filled. They are never decoded.
     *
     * @return empty, the default, if this codec has no such form for the value
     */
    default Optional<byte[]> canonicalForm(T value) {
        return Optional.empty();
    }

    /** A codec made of two functions. */
    static <T> Codec<T> of(Function<? super T, byte[]> encoder, Function<byte[], ? extends T> decoder) {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new FunctionCodec<>(encoder, decoder, /* isCanonical= */ false);
    }

    /**
     * Strings as UTF-8. Decoding rejects malformed input.
     *
     * <p>UTF-8 cannot express half a surrogate pair, so a caller who encodes one gets an {@link IllegalArgumentException}. A state machine
     * must not fail at a client's text. From library level 7 it writes such a string in WTF-8, which this codec reads back, and below that
     * level with a question mark. A table's keys are in WTF-8 from level 6.
     */
    static Codec<String> utf8() {
        return Utf8Codecs.STANDARD;
    }

    /** Numbers as eight big-endian bytes. */
    static Codec<Long> int64() {
        return canonical(
                number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(), bytes -> {
                    if (bytes.length != Long.BYTES) {
                        throw new IllegalArgumentException("expected 8 bytes, not " + bytes.length);
                    }
                    return ByteBuffer.wrap(bytes).getLong();
                });
    }

    /** A codec whose only encoding of a value is also its canonical form. */
    private static <T> Codec<T> canonical(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
        return new FunctionCodec<>(encoder, decoder, /* isCanonical= */ true);
    }
}
