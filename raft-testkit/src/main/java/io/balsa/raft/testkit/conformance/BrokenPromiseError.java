package io.balsa.raft.testkit.conformance;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a storage violates a {@link StoragePromise}. The message begins with the promise's name and description.
 */
public final class BrokenPromiseError extends AssertionError {

    private static final long serialVersionUID = 1L;

    private final String promise;

    BrokenPromiseError(StoragePromise promise, Throwable evidence) {
        super(promise.name() + " is broken: " + promise.sentence() + "\n  " + describe(evidence), evidence);
        this.promise = promise.name();
    }

    private static String describe(Throwable evidence) {
        @Nullable String message = evidence.getMessage();
        return evidence instanceof CheckFailure ? String.valueOf(message) : "It threw " + evidence;
    }

    /** The {@linkplain StoragePromise#name name} of the broken promise. */
    public String promise() {
        return promise;
    }

    /** Describes the observed behaviour that breaks the contract. */
    static final class CheckFailure extends RuntimeException {

        private static final long serialVersionUID = 1L;

        CheckFailure(String seen) {
            super(seen);
        }
    }
}
