package io.balsa.raft.event;

import java.util.List;

/** A logger that continues after a failure, without throwing to its caller. */
interface RetryingLogger {

    /** One sentence for each failure that has repeated and still lasts. Called by any thread. */
    List<String> failures();

    static List<String> failuresOf(EventLogger logger) {
        return logger instanceof RetryingLogger retrying ? retrying.failures() : List.of();
    }
}
