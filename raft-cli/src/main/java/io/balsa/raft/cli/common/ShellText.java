package io.balsa.raft.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** Prints text that others have stored, so that it cannot control the terminal or break a line. */
public final class ShellText {

    private ShellText() {}

    /** Replaces control characters with backslash escapes. */
    public static String escaped(String text) {
        return replaced(text, ShellText::isControl, ShellText::escape);
    }

    /** The text as one word of a POSIX shell. */
    static String quoted(String text) {
        return text.matches("[\\w,./:=@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Escapes the control characters and unpaired surrogates that JSON allows in a string. The line keeps its meaning. */
    public static String escapedJson(String line) {
        // The output would turn an unpaired surrogate into a question mark.
        return replaced(
                line,
                c -> isControl(c) || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE),
                c -> "\\u" + HexFormat.of().toHexDigits((char) c));
    }

    /** A regular expression would cost more than all the rest of printing a line. */
    private static String replaced(String text, IntPredicate isEscaped, IntFunction<String> escape) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) >= ' ' && text.charAt(at) <= '~') {
                continue;
            }
            int c = text.codePointAt(at);
            if (isEscaped.test(c)) {
                result.append(text, copied, at).append(escape.apply(c));
                copied = at + 1;
            }
            at += Character.charCount(c) - 1;
        }
        return copied == 0 ? text : result.append(text, copied, text.length()).toString();
    }

    /** The ranges hold the line and paragraph separators, and the bidirectional controls, which can reorder the rest of a line. */
    private static boolean isControl(int c) {
        return Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
    }

    private static String escape(int c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default ->
                HexFormat.of().withPrefix("\\x").formatHex(Character.toString(c).getBytes(UTF_8));
        };
    }
}
