package io.balsa.raft.internal.shared.session;

/** Why a session request was refused. The codes are part of the encoded reply and never change. */
public enum SessionRefusal {
    /** The session has expired, was evicted or closed, or never existed. */
    SESSION_EXPIRED(1),
    /**
     * The client has acknowledged this number, or the table has reclaimed the session's results up to it. Its outcome is
     * forgotten, and no command runs under it any more.
     */
    ALREADY_ACKNOWLEDGED(2),
    /** Another command was applied with this sequence number: two clients share a session, or one lost its counter. */
    SEQUENCE_REUSED(3),
    /** Too many results are unacknowledged. The command may be retried later with the same sequence number. */
    TOO_MANY_UNACKNOWLEDGED(4),
    /** The payload is not a valid request. */
    MALFORMED(5);

    private final int code;

    SessionRefusal(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    /**
     * The reason with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    static SessionRefusal ofCode(int code) {
        return switch (code) {
            case 1 -> SESSION_EXPIRED;
            case 2 -> ALREADY_ACKNOWLEDGED;
            case 3 -> SEQUENCE_REUSED;
            case 4 -> TOO_MANY_UNACKNOWLEDGED;
            case 5 -> MALFORMED;
            default -> throw new IllegalArgumentException("unknown refusal code " + code);
        };
    }
}
