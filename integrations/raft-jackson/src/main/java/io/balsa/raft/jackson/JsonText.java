package io.balsa.raft.jackson;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/** Turns encoded bytes into the text that Jackson parses, and what Jackson quotes of them into text for messages. */
final class JsonText {

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private static final Pattern ESCAPED_BACKSLASH_OR_SURROGATE =
            Pattern.compile("\\\\(?:\\\\|u(D[89A-F][0-9A-F]{2}))");

    /** Control characters, line breaks, unpaired surrogates, and the bidirectional marks that reorder a line. */
    private static final Pattern UNPRINTABLE =
            Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    private JsonText() {}

    /** Escapes what could forge a log line. A second call changes nothing. */
    static String printable(String message) {
        return UNPRINTABLE
                .matcher(message)
                .replaceAll(match ->
                        "\\\\u" + HexFormat.of().toHexDigits(match.group().charAt(0)));
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not UTF-8. */
    static String of(byte[] bytes) {
        return unescapeSurrogates(withoutReplacements(bytes).orElseGet(() -> strictly(bytes)));
    }

    private static String strictly(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("not UTF-8 text", e);
        }
    }

    /** The strict decoder takes three times the memory, and is needed only where this one may have replaced something. */
    private static Optional<String> withoutReplacements(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf(REPLACEMENT_CHARACTER) < 0 ? Optional.of(text) : Optional.empty();
    }

    /** Jackson writes an unpaired surrogate in a map key as an escape, but reads it only unescaped. */
    static String unescapeSurrogates(String json) {
        if (json.indexOf('\\') < 0 || !json.contains("\\uD")) {
            return json;
        }
        return ESCAPED_BACKSLASH_OR_SURROGATE
                .matcher(json)
                .replaceAll(match ->
                        match.group(1) == null ? "$0" : Character.toString(Integer.parseInt(match.group(1), 16)));
    }
}
