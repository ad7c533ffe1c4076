package io.balsa.raft.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Objects;

/** The kinds of string in the format. Each is stored as a four-byte length and well-formed UTF-8. */
enum Text {
    KEY("a key", 1, Limits.MAX_NAME_BYTES),
    PREFIX("a prefix", 0, Limits.MAX_NAME_BYTES),
    LOCK_NAME("a lock name", 1, Limits.MAX_NAME_BYTES),
    VALUE("a value", 0, Limits.MAX_VALUE_BYTES);

    private final String description;
    private final int minBytes;
    private final int maxBytes;

    Text(String description, int minBytes, int maxBytes) {
        this.description = description;
        this.minBytes = minBytes;
        this.maxBytes = maxBytes;
    }

    /** Throws {@link IllegalArgumentException} if the text has the wrong size or would not survive encoding. */
    void check(String text) {
        checkSize(sizeOf(Objects.requireNonNull(text, description)));
    }

    void checkSize(int bytes) {
        if (bytes < minBytes || bytes > maxBytes) {
            throw new IllegalArgumentException(
                    description + " must have " + minBytes + " to " + maxBytes + " bytes of UTF-8, but has " + bytes);
        }
    }

    /** The encoded size, without the length. */
    int sizeOf(String text) {
        long bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
                if (Character.isSurrogate(c) && !isPaired(text, i)) {
                    throw new IllegalArgumentException(description + " has an unpaired surrogate at position " + i);
                }
            }
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    private static boolean isPaired(String text, int at) {
        int first = Character.isHighSurrogate(text.charAt(at)) ? at : at - 1;
        return first >= 0
                && first + 1 < text.length()
                && Character.isSurrogatePair(text.charAt(first), text.charAt(first + 1));
    }

    String read(ByteBuffer in) {
        int size = in.getInt();
        checkSize(size);
        byte[] bytes = new byte[size];
        in.get(bytes);
        return decode(bytes);
    }

    String decode(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(description + " is not well-formed UTF-8", e);
        }
    }
}
