package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.internal.shared.adapter.RunningStates;
import io.balsa.raft.internal.shared.adapter.ValueLoss;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;

/** The codecs of strings. */
final class Utf8Codecs {

    /** UTF-8. What becomes of an unpaired surrogate depends on who encodes it (ADR 234). */
    static final Codec<String> STANDARD =
            new FunctionCodec<>(Utf8Codecs::encode, Utf8Codecs::decode, /* isCanonical= */ true);

    /** WTF-8, which gives an unpaired surrogate the three bytes of its code point. Any other text has its bytes of UTF-8. */
    static final Codec<String> LOSSLESS =
            new FunctionCodec<>(Utf8Codecs::encodeLosslessly, Utf8Codecs::decodeLosslessly, /* isCanonical= */ true);

    private static final byte SURROGATE_LEAD = (byte) 0xED;

    private static final String LOSS = "a string of Codec.utf8 holds half a surrogate pair, which UTF-8 cannot express";

    private Utf8Codecs() {}

    private static byte[] encode(String text) {
        if (nextUnpaired(text, 0) == text.length()) {
            return text.getBytes(UTF_8);
        }
        if (!ValueLoss.isExact()) {
            Call.current().onLoss(LOSS);
            return text.getBytes(UTF_8); // with a question mark, as in earlier releases
        }
        if (ValueLoss.isForCaller()) {
            ValueLoss.report(LOSS);
        }
        return encodeLosslessly(text);
    }

    private static String decode(byte[] bytes) {
        try {
            return decode(bytes, 0, bytes.length);
        } catch (IllegalArgumentException malformed) {
            if (!ValueLoss.isExact()) {
                throw malformed;
            }
            String text = decodeLosslessly(bytes);
            if (!Arrays.equals(encodeLosslessly(text), bytes)) { // a whole pair as two halves
                throw malformed;
            }
            if (ValueLoss.isForCaller()) {
                RunningStates.awaitChanges(
                        level -> !LibraryFeature.EXACT_VALUES.isActiveAt(level),
                        "below library level 7, half a surrogate pair is decoded");
            }
            return text;
        }
    }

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
        for (int at = from; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at))) {
                if (Character.isBmpCodePoint(text.codePointAt(at))) {
                    return at;
                }
                at++;
            }
        }
        return text.length();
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
