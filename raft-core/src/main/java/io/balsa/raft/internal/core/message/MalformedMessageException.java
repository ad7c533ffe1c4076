package io.balsa.raft.internal.core.message;

/** Thrown for bytes that are not a valid message: they are corrupt, foreign, or from a later format version. */
public final class MalformedMessageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    MalformedMessageException(String message) {
        super(message);
    }

    public MalformedMessageException(String message, Throwable cause) {
        super(message, cause);
    }
}
