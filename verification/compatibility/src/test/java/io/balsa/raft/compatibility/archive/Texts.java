package io.balsa.raft.compatibility.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Converts between bytes and the text of commands and answers. */
final class Texts {

    private static final int MAX_SHOWN_BYTES = 400;

    private Texts() {}

    static byte[] bytes(Object value) {
        return value.toString().getBytes(UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    static List<byte[]> commands(String... texts) {
        return Stream.of(texts).map(Texts::bytes).toList();
    }

    /** One line of ASCII. A large array is shown by its size and checksum. */
    static String shown(byte[] bytes) {
        if (bytes.length > MAX_SHOWN_BYTES) {
            CRC32 checksum = new CRC32();
            checksum.update(bytes);
            return bytes.length + " bytes, CRC " + checksum.getValue();
        }
        StringBuilder line = new StringBuilder();
        for (byte next : bytes) {
            if (next >= ' ' && next <= '~' && next != '%') {
                line.append((char) next);
            } else {
                line.append('%').append(HexFormat.of().toHexDigits(next));
            }
        }
        return line.toString();
    }
}
