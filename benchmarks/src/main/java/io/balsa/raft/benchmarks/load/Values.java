package io.balsa.raft.benchmarks.load;

/** The values that the coordination loads write. */
public final class Values {

    private static final String PADDING = "x".repeat(256);

    private Values() {}

    /** A value of 256 bytes that differs for each number. */
    public static String numbered(long number) {
        String digits = Long.toString(number);
        return digits + PADDING.substring(digits.length());
    }
}
