package io.balsa.raft.jackson;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.HexFormat;

/**
 * Finds the length and hash of the strings in a JSON text, without holding them. It reads the same characters as a parser, which says where
 * each string starts and then skips that string. Jackson 3.0 cannot give out a string without first buffering it at two bytes per character.
 */
final class TextScanner {

    /** The {@link String#length} and {@link String#hashCode} of a decoded string. */
    record Text(long length, int hash) {}

    private static final int BUFFER_CHARS = 4096;
    private static final int ESCAPE_DIGITS = 4;

    private final Reader json;
    private final char[] buffer = new char[BUFFER_CHARS];
    private long bufferOffset; // of the buffer's first character in the text
    private int position;
    private int limit;

    TextScanner(Reader json) {
        this.json = json;
    }

    /**
     * @param offset the characters before the opening quote, which must lie behind the previous string
     * @throws IllegalArgumentException if the string does not end, or has a malformed Unicode escape
     */
    Text stringAt(long offset) {
        while (offset >= bufferOffset + limit) {
            fill();
        }
        position = (int) (offset - bufferOffset);
        char quote = next();
        long length = 0;
        int hash = 0;
        for (char c = next(); c != quote; c = next()) {
            hash = 31 * hash + (c == '\\' ? escaped() : c);
            length++;
        }
        return new Text(length, hash);
    }

    private char escaped() {
        char c = next();
        return switch (c) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> codeUnit();
            default -> c;
        };
    }

    private char codeUnit() {
        int unit = 0;
        for (int i = 0; i < ESCAPE_DIGITS; i++) {
            unit = (unit << 4) | HexFormat.fromHexDigit(next());
        }
        return (char) unit;
    }

    private char next() {
        if (position == limit) {
            fill();
        }
        return buffer[position++];
    }

    private void fill() {
        bufferOffset += limit;
        position = 0;
        try {
            limit = json.read(buffer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (limit < 0) {
            throw new IllegalArgumentException("the JSON text ends inside a string");
        }
    }
}
