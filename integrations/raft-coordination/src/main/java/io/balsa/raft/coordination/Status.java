package io.balsa.raft.coordination;

import io.balsa.raft.coordination.CoordinationException.Reason;

/** The first byte of every result and answer. Sessions store results, so the codes are part of the stored format. */
enum Status {
    OK(0),
    /** The key is absent or has another revision. */
    MISMATCH(1),
    HELD(2),
    QUEUED(3),
    /** The lock request is in no queue, and its number can no longer enter one. */
    NOT_QUEUED(4),
    LEASE_ID_TAKEN(5),
    LEASE_ENDED(6),
    TIME_INACTIVE(7),
    MALFORMED(8),
    TOO_MANY_BYTES(9),
    TOO_MANY_KEYS(10),
    TOO_MANY_KEYS_OF_LEASE(11),
    TOO_MANY_LEASES(12),
    TOO_MANY_REQUESTS(13),
    TOO_MANY_REQUESTS_OF_LEASE(14),
    TOO_MANY_REQUESTS_OF_LOCK(15),
    ANSWER_TOO_LARGE(16);

    private static final Status[] ALL = values();

    private final int code;

    Status(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static Status of(int code) {
        for (Status status : ALL) {
            if (status.code == code) {
                return status;
            }
        }
        throw new IllegalArgumentException("unknown status " + code);
    }

    /** The failure of a request that cannot go on after this status. */
    RuntimeException failure() {
        return switch (this) {
            case LEASE_ENDED -> new CoordinationException(Reason.LEASE_ENDED, "the lease has ended; take a new one");
            case TIME_INACTIVE ->
                new CoordinationException(
                        Reason.TIME_INACTIVE,
                        "the cluster has no log time, so a lease could not expire; activate library level 3");
            case TOO_MANY_BYTES ->
                limit("the group stores at most " + Limits.MAX_STORED_BYTES + " bytes of keys, lock names and values");
            case TOO_MANY_KEYS -> limit("the group stores at most " + Limits.MAX_KEYS + " keys");
            case TOO_MANY_KEYS_OF_LEASE -> limit("a lease has at most " + Limits.MAX_KEYS_PER_LEASE + " keys");
            case TOO_MANY_LEASES -> limit("the group has at most " + Limits.MAX_LEASES + " leases");
            case TOO_MANY_REQUESTS -> limit("the group has at most " + Limits.MAX_REQUESTS + " lock requests");
            case TOO_MANY_REQUESTS_OF_LEASE ->
                limit("a lease has at most " + Limits.MAX_REQUESTS_PER_LEASE + " lock requests");
            case TOO_MANY_REQUESTS_OF_LOCK -> limit("a lock has at most " + Limits.MAX_REQUESTS_PER_LOCK + " requests");
            case ANSWER_TOO_LARGE ->
                limit("a list has at most " + Limits.MAX_ANSWER_KEYS + " keys and " + Limits.MAX_ANSWER_BYTES
                        + " bytes; use a longer prefix");
            case OK, MISMATCH, HELD, QUEUED, NOT_QUEUED, LEASE_ID_TAKEN, MALFORMED ->
                new IllegalStateException("unexpected reply from the coordination state machine: " + this);
        };
    }

    private static CoordinationException limit(String message) {
        return new CoordinationException(Reason.LIMIT_EXCEEDED, message);
    }
}
