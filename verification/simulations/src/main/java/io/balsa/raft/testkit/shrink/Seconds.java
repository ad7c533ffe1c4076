package io.balsa.raft.testkit.shrink;

import java.math.BigDecimal;

/** Formats and parses times as decimal seconds, with nanosecond precision. */
final class Seconds {

    private static final int DIGITS = 9;

    private Seconds() {}

    static String text(long nanos) {
        BigDecimal seconds = BigDecimal.valueOf(nanos, DIGITS);
        return nanos == 0 ? "0" : seconds.stripTrailingZeros().toPlainString();
    }

    /**
     * Parses a time.
     *
     * @throws IllegalArgumentException if the text is not a time
     */
    static long nanos(String seconds) {
        try {
            // Unlike movePointRight(), this does not multiply out a huge exponent.
            return new BigDecimal(seconds).scaleByPowerOfTen(DIGITS).longValueExact();
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException("'" + seconds + "' is not a number of seconds", e);
        }
    }

    /** Rejects text that is not a number. */
    static void requireNumber(String value) {
        try {
            var _ = new BigDecimal(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + value + "' is not a number", e);
        }
    }
}
