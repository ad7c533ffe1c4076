package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/** The codecs of strings. */
final class Utf8Codecs {

    /** It writes an unpaired surrogate as a question mark. */
    static final Codec<String> STANDARD = new FunctionCodec<>(
            text -> text.getBytes(UTF_8), bytes -> decode(bytes, 0, bytes.length), /* isCanonical= */ true);

    /** WTF-8, which gives an unpaired surrogate the three bytes of its code point. Any other text has its bytes of UTF-8. */
    static final Codec<String> LOSSLESS =
            new FunctionCodec<>(Utf8Codecs::encodeLosslessly, Utf8Codecs::decodeLosslessly, /* isCanonical= */ true);

    private static final byte SURROGATE_LEAD = (byte) 0xED;

    private Utf8Codecs() {}

    private static String decode(byte[] bytes, int from, int to) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, to - from))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("not UTF-8 text", e);
        }
    }

    private static byte[] encodeLosslessly(String text) {
        int surrogate = nextUnpaired(text, 0);
        if (surrogate == text.length()) {
            return text.getBytes(UTF_8);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int from = 0;
        for (; surrogate < text.length(); surrogate = nextUnpaired(text, from)) {
            char unit = text.charAt(surrogate);
            out.writeBytes(text.substring(from, surrogate).getBytes(UTF_8));
            out.write(SURROGATE_LEAD);
            out.write(0x80 | ((unit >> 6) & 0x3F));
            out.write(0x80 | (unit & 0x3F));
            from = surrogate + 1;
        }
        out.writeBytes(text.substring(from).getBytes(UTF_8));
        return out.toByteArray();
    }

    /** The position of the next unpaired surrogate, or the length of the text. */
    private static int nextUnpaired(String text, int from) {
        int at = from;
        while (at < text.length()) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                break;
            }
            at += Character.charCount(point);
        }
        return at;
    }

    private static String decodeLosslessly(byte[] bytes) {
        StringBuilder text = null;
        int from = 0;
        for (int at = 0; at + 2 < bytes.length; at++) {
            if (bytes[at] == SURROGATE_LEAD && (bytes[at + 1] & 0xE0) == 0xA0 && (bytes[at + 2] & 0xC0) == 0x80) {
                text = text == null ? new StringBuilder() : text;
                text.append(decode(bytes, from, at))
                        .append((char) (0xD000 | ((bytes[at + 1] & 0x3F) << 6) | (bytes[at + 2] & 0x3F)));
                from = at + 3;
            }
        }
        String rest = decode(bytes, from, bytes.length);
        return text == null ? rest : text.append(rest).toString();
    }
}
