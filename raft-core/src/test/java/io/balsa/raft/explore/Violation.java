package io.balsa.raft.explore;

import org.jspecify.annotations.Nullable;

/** A violated invariant. The message begins with its code, such as S1, from {@code docs/internals/invariants.md}. */
final class Violation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Violation(String message) {
        this(message, null);
    }

    Violation(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
