package io.balsa.raft.storage;

/** The type of a log entry. Codes are part of the storage and wire formats and never change. */
public enum EntryKind {
    /** A command for the state machine. */
    COMMAND(0),
    /** The empty entry with which a leader begins its term (dissertation section 6.4). */
    NO_OP(1),
    /** A new membership (dissertation chapter 4). */
    MEMBERSHIP(2),
    /** A client session's command or control request (section 6.3). */
    SESSION(3);

    private final int code;

    EntryKind(int code) {
        this.code = code;
    }

    /** The code on disk and on the wire. */
    public int code() {
        return code;
    }

    /**
     * The kind with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static EntryKind ofCode(int code) {
        return switch (code) {
            case 0 -> COMMAND;
            case 1 -> NO_OP;
            case 2 -> MEMBERSHIP;
            case 3 -> SESSION;
            default -> throw new IllegalArgumentException("unknown entry kind " + code);
        };
    }
}
