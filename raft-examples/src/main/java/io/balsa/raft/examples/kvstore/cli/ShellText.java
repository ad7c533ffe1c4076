package io.balsa.raft.examples.kvstore.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotes stored keys and values for output, so that they cannot control the terminal or break a line. */
final class ShellText {

    /** The two ranges are the bidirectional embeddings, overrides and isolates, which can reorder the rest of a line. */
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    private ShellText() {}

    /** The text itself, or {@link #quoted} if it has control characters. */
    static String safe(String text) {
        return CONTROL.matcher(text).find() ? quoted(text) : text;
    }

    /** One word for bash: {@code 'text'}, or {@code $'text'} with escapes if it has control characters. */
    static String quoted(String text) {
        return CONTROL.matcher(text).find()
                ? "$'" + escaped(text.replace("\\", "\\\\").replace("'", "\\'")) + "'"
                : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Escapes the control characters that JSON allows in a string. The line keeps its meaning. */
    static String safeJson(String line) {
        return CONTROL.matcher(line)
                .replaceAll(match -> Matcher.quoteReplacement(
                        "\\u" + HexFormat.of().toHexDigits(match.group().charAt(0))));
    }

    /** Replaces control characters with backslash escapes. */
    private static String escaped(String text) {
        return CONTROL.matcher(text).replaceAll(match -> Matcher.quoteReplacement(escape(match.group())));
    }

    private static String escape(String character) {
        return switch (character) {
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            default -> HexFormat.of().withPrefix("\\x").formatHex(character.getBytes(UTF_8));
        };
    }
}
