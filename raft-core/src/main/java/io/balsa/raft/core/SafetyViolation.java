package io.balsa.raft.core;

/** Thrown when a safety property of Raft (figure 3.2) is violated. The server must stop. */
public final class SafetyViolation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    SafetyViolation(String message) {
        super(message);
    }
}
