package io.balsa.raft.testkit.world;

import io.balsa.raft.storage.StorageException;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.Optional;

/** Classifies the failure that stopped a node. */
public final class FailureCauses {

    private FailureCauses() {}

    /** Finds an invariant violation in this failure's chain of causes. */
    public static Optional<Violation> violationIn(Throwable cause) {
        for (Throwable reason = cause; reason != null; reason = reason.getCause()) {
            if (reason instanceof Violation found) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the violation that caused a failure, or else reports the failure as an internal error (A1). In both cases
     * the message starts with {@code where}.
     */
    public static Violation asViolation(Object where, Throwable cause) {
        return violationIn(cause)
                .map(found -> new Violation(found.invariant(), where + ": " + found.detail(), cause))
                .orElseGet(() -> new Violation("A1", where + ": " + cause, cause));
    }

    /** Whether the storage caused this failure. */
    public static boolean isStorageFailure(Throwable cause) {
        for (Throwable reason = cause; reason != null; reason = reason.getCause()) {
            if (reason instanceof StorageException) {
                return true;
            }
        }
        return false;
    }
}
