package io.balsa.raft.internal.core;

/** Thrown when a safety property of Raft (figure 3.2) is violated. The server must stop. */
public final class SafetyViolation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean contradiction;

    SafetyViolation(String message) {
        this(message, false);
    }

    private SafetyViolation(String message, boolean contradiction) {
        super(message);
        this.contradiction = contradiction;
    }

    static SafetyViolation contradiction(String message) {
        return new SafetyViolation(message, true);
    }

    /** Whether a leader's message has shown that there are two histories, so that this server may hold the last copy of one. */
    public boolean isContradiction() {
        return contradiction;
    }
}
