package io.balsa.raft.benchmarks.load;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The failed requests of a load: their count, and the first few distinct exceptions. Thread-safe. */
final class Failures {

    private static final int MAX_DISTINCT = 5;

    private final Set<String> distinct = new LinkedHashSet<>();
    private @Nullable Throwable first;
    private long count;

    synchronized void add(Throwable problem) {
        Throwable cause = problem.getCause();
        Throwable reason = problem instanceof CompletionException && cause != null ? cause : problem;
        if (count++ == 0) {
            first = reason;
        }
        if (distinct.size() < MAX_DISTINCT) {
            distinct.add(reason.toString().replace('\n', ' ')); // the control protocol has one line per reply
        }
    }

    synchronized boolean isEmpty() {
        return count == 0;
    }

    /** Throws {@link IllegalStateException}, with a message that begins with the summary, if a request has failed. */
    synchronized void check(String summary) {
        if (count > 0) {
            throw new IllegalStateException(
                    summary + ": " + String.join(" | ", distinct) + " (" + count + " in all)", first);
        }
    }
}
