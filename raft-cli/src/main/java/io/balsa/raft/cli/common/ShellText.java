package io.balsa.raft.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints text that others have stored, so that it cannot control the terminal or break a line. */
public final class ShellText {

    /** The two ranges are the bidirectional embeddings, overrides and isolates, which can reorder the rest of a line. */
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    /** The output would turn an unpaired surrogate into a question mark. */
    private static final Pattern ESCAPED_IN_JSON = Pattern.compile(CONTROL.pattern() + "|\\p{Cs}");

    private ShellText() {}

    /** Replaces control characters with backslash escapes. */
    public static String escaped(String text) {
        return CONTROL.matcher(text).replaceAll(match -> Matcher.quoteReplacement(escape(match.group())));
    }

    /** Escapes the control characters and unpaired surrogates that JSON allows in a string. The line keeps its meaning. */
    public static String escapedJson(String line) {
        return ESCAPED_IN_JSON
                .matcher(line)
                .replaceAll(match -> Matcher.quoteReplacement(
                        "\\u" + HexFormat.of().toHexDigits(match.group().charAt(0))));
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
