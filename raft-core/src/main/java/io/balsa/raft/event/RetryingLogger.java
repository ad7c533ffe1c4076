package io.balsa.raft.event;

import java.util.List;

/** A logger that goes on after failures which its caller does not see. */
interface RetryingLogger {

    /** One sentence for each failure that has repeated and still lasts. Called by any thread. */
    List<String> failures();

    static List<String> failuresOf(EventLogger logger) {
        return logger instanceof RetryingLogger retrying ? retrying.failures() : List.of();
    }
}
