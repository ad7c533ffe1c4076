package io.balsa.raft.jackson;

import io.balsa.raft.typed.Codec;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/** Turns encoded bytes into the text that Jackson parses. */
final class JsonText {

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private static final Pattern ESCAPED_BACKSLASH_OR_SURROGATE =
            Pattern.compile("\\\\(?:\\\\|u(D[89A-F][0-9A-F]{2}))");

    private JsonText() {}

    /** Throws {@link IllegalArgumentException} if the bytes are not UTF-8. */
    static String of(byte[] bytes) {
        return unescapeSurrogates(
                withoutReplacements(bytes).orElseGet(() -> Codec.utf8().decode(bytes)));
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
