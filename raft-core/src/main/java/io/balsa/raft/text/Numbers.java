package io.balsa.raft.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;

/**
 * Parses decimal whole numbers: {@code 42}, {@code -1}, {@code 10_000}, and {@code 100.0} or {@code 1e+06} as YAML and
 * JSON tools print them. Leading zeros do not mean octal. {@code 1,000} and {@code 1.000} are rejected, because their
 * value depends on the writer's locale.
 */
public final class Numbers {

    /** An unsigned decimal number, without capturing groups. The short exponent bounds the cost of arithmetic. */
    static final String DECIMAL = "(?:\\p{Nd}[\\p{Nd}_]*+(?<!_)(?:\\.\\d++)?|\\.\\d++)(?:[eE][+-]?\\d{1,2}+(?!\\d))?";

    private static final Pattern SIGNED = Pattern.compile("[+-]?" + DECIMAL);
    private static final Pattern GROUPED_BY_DOT = Pattern.compile("[+-]?\\d{1,3}\\.\\d{3}");

    private Numbers() {}

    /**
     * Parses a {@code long}.
     *
     * @throws IllegalArgumentException if the text is not a whole number or is out of range
     */
    public static long parseLong(String text) {
        return parse(text, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /**
     * Parses an {@code int}.
     *
     * @throws IllegalArgumentException if the text is not a whole number or is out of range
     */
    public static int parseInt(String text) {
        return (int) parse(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private static long parse(String text, long min, long max) {
        String number = text.strip();
        if (!SIGNED.matcher(number).matches() || !isWhole(number)) {
            throw new IllegalArgumentException("'" + text + "' is not a whole number such as 42 or 10_000");
        }
        BigDecimal value = decimal(number);
        if (value.compareTo(BigDecimal.valueOf(min)) < 0 || value.compareTo(BigDecimal.valueOf(max)) > 0) {
            throw new IllegalArgumentException("'" + text + "' is not a whole number from " + min + " to " + max);
        }
        return value.longValueExact();
    }

    /** Whether a match of {@link #DECIMAL} is unambiguously a whole number. */
    static boolean isWhole(String number) {
        BigDecimal value = decimal(number);
        // Not remainder(), which divides once for each trailing zero.
        return !GROUPED_BY_DOT.matcher(number).matches()
                && value.setScale(0, RoundingMode.DOWN).compareTo(value) == 0;
    }

    /** The value of a match of {@link #DECIMAL}. */
    static BigDecimal decimal(String number) {
        return new BigDecimal(number.replace("_", ""));
    }
}
