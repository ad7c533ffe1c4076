package io.balsa.raft.explore;

import org.jspecify.annotations.Nullable;

/** A violated invariant. */
final class Violation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Violation(String message) {
        this(message, null);
    }

    Violation(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
