package io.balsa.raft.transport.http.credential;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file of secrets, tokens, keys or certificates in the encodings that editors and shells produce. */
public final class CredentialFile {

    /** The mark that Windows editors put at the start of a file. */
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private CredentialFile() {}

    /** Reads the file. An exception's message includes the path. */
    public static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new IOException(
                    file + ": the file cannot be read (" + e.getClass().getSimpleName() + ")", e);
        }
    }

    /**
     * Decodes UTF-8, or UTF-16 as Windows PowerShell writes it. Byte order marks are removed everywhere, because
     * concatenated files have several. Malformed bytes become U+FFFD, so that comments may be in any encoding.
     */
    public static String text(byte[] bytes) {
        return new String(bytes, charsetOf(bytes)).replace(BYTE_ORDER_MARK, "");
    }

    /**
     * Whether decoded text shows that its file has another encoding, such as Latin-1, or UTF-16 without a byte order
     * mark.
     */
    public static boolean isMisdecoded(String text) {
        return text.chars().anyMatch(character -> character == 0xFFFD || character == 0);
    }

    private static Charset charsetOf(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
