package io.balsa.raft.internal.runtime.machine;

import io.balsa.raft.CorruptStateException;
import java.util.Optional;

/** Finds a state machine's report of corruption in what it has thrown. */
public final class Corruption {

    private static final int MAX_CAUSES = 64; // causes can form a cycle

    private Corruption() {}

    public static Optional<CorruptStateException> in(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
            if (cause instanceof CorruptStateException corrupt) {
                return Optional.of(corrupt);
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }
}
