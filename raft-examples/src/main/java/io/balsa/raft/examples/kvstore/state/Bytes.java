package io.balsa.raft.examples.kvstore.state;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** An immutable byte string with value equality. */
public final class Bytes {

    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /** Copies the array. */
    public static Bytes copyOf(byte[] content) {
        return new Bytes(content.clone());
    }

    /** Takes ownership of the array without copying it. The caller must not change the array afterwards. */
    public static Bytes owned(byte[] content) {
        return new Bytes(content);
    }

    /** Reads {@code length} bytes from the buffer, advancing its position. */
    static Bytes take(ByteBuffer in, int length) {
        byte[] content = new byte[length];
        in.get(content);
        return new Bytes(content);
    }

    /**
     * Encodes text as UTF-8.
     *
     * @throws IllegalArgumentException if the text contains an unpaired surrogate
     */
    public static Bytes utf8(String text) {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            return take(encoded, encoded.remaining());
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the text contains an unpaired surrogate", e);
        }
    }

    /** Decodes the bytes as UTF-8. Returns empty if they are not valid UTF-8. */
    public Optional<String> asText() {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    public int length() {
        return content.length;
    }

    public byte[] toArray() {
        return content.clone();
    }

    public void writeTo(ByteBuffer out) {
        out.put(content);
    }

    public void writeTo(OutputStream out) throws IOException {
        out.write(content);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(content, that.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    @Override
    public String toString() {
        return asText().filter(text -> text.length() <= 100).orElse(content.length + " bytes");
    }
}
