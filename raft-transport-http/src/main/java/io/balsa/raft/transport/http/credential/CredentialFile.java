package io.balsa.raft.transport.http.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads a file of secrets, tokens, keys or certificates (ADR 214). */
public final class CredentialFile {

    /** The mark that Windows editors put at the start of a file. */
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final int MAX_MEBIBYTES = 16;

    /** UTF-16 and UTF-32 without a byte order mark, which are valid UTF-8. A zero byte alone may be part of a secret. */
    private static final Pattern WIDE_TEXT = Pattern.compile("(?:[^\\x00]\\x00{1,3}){4}");

    private static final class TooLarge extends IOException {
        private static final long serialVersionUID = 1;

        TooLarge(Path file) {
            super(file + ": a file of credentials cannot be larger than " + MAX_MEBIBYTES + " MiB; check the path");
        }
    }

    private CredentialFile() {}

    /** Like {@link Files#readAllBytes}, but refuses a huge file, which was probably named by mistake. */
    public static byte[] readAllBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_MEBIBYTES << 20);
            if (bytes.length == MAX_MEBIBYTES << 20 && in.read() >= 0) {
                throw new TooLarge(file);
            }
            return bytes;
        }
    }

    /** Reads the file. An exception's message includes the path. */
    public static byte[] read(Path file) throws IOException {
        try {
            return readAllBytes(file);
        } catch (TooLarge e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    file + ": the file cannot be read (" + e.getClass().getSimpleName() + ")", e);
        }
    }

    /**
     * Decodes a file's bytes as UTF-8. Byte order marks are removed everywhere, because concatenated files have several.
     *
     * @throws IllegalArgumentException if the file has another encoding
     */
    public static String text(Path file, byte[] bytes) {
        String text;
        try {
            text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(notUtf8(file), e);
        }
        if (WIDE_TEXT.matcher(text).find()) {
            throw new IllegalArgumentException(notUtf8(file));
        }
        return text.replace(BYTE_ORDER_MARK, "");
    }

    static String notUtf8(Path file) {
        return file + ": the file is not UTF-8 text; save it as UTF-8";
    }
}
