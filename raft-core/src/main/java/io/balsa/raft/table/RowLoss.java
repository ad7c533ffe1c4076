package io.balsa.raft.table;

import org.jspecify.annotations.Nullable;

/**
 * Lets a table ask the library's codecs what they lose of a value. The question belongs to the thread, so it also reaches a codec that the
 * application has wrapped.
 */
public final class RowLoss {

    private static final String NOTHING = "";

    // Null while no table asks. The value is a string, so that a pooled thread keeps no class of this library loaded.
    private static final ThreadLocal<@Nullable String> ANSWER = new ThreadLocal<>();

    private RowLoss() {}

    /** This thread is about to encode a row. {@link #answer} must follow. */
    public static void ask() {
        ANSWER.set(NOTHING);
    }

    /** Whether a codec should compare the value that it encodes with a decoded copy. */
    public static boolean isAsked() {
        return NOTHING.equals(ANSWER.get());
    }

    public static void report(String loss) {
        ANSWER.set(loss);
    }

    /** Ends the question, and returns the reported loss; null if there is none. */
    public static @Nullable String answer() {
        String loss = ANSWER.get();
        ANSWER.set(null);
        return NOTHING.equals(loss) ? null : loss;
    }
}
