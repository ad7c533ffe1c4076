package io.balsa.raft.testkit.conformance;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a storage violates a {@link StoragePromise}. The message begins with the promise's name and description.
 */
public final class BrokenPromiseError extends AssertionError {

    private static final long serialVersionUID = 1L;

    private final String promise;

    BrokenPromiseError(StoragePromise promise, Throwable cause) {
        super(promise.name() + " is broken: " + promise.sentence() + "\n  " + describe(cause), cause);
        this.promise = promise.name();
    }

    private static String describe(Throwable cause) {
        @Nullable String message = cause.getMessage();
        return cause instanceof CheckFailure ? String.valueOf(message) : "It threw " + cause;
    }

    /** The {@linkplain StoragePromise#name name} of the broken promise. */
    public String promise() {
        return promise;
    }

    /** Describes the observed behaviour that breaks the contract. */
    static final class CheckFailure extends RuntimeException {

        private static final long serialVersionUID = 1L;

        CheckFailure(String observed) {
            super(observed);
        }
    }
}
