package io.balsa.raft.coordination;

/**
 * The limits of format 1. They decide the results of commands, so they are constants: replicas with different limits would
 * diverge. Changing one is a change of the format.
 */
final class Limits {

    static final int MAX_NAME_BYTES = 512;
    static final int MAX_VALUE_BYTES = 64 << 10;
    static final long MAX_STORED_BYTES = 128 << 20;
    static final int MAX_KEYS = 1_000_000;
    static final int MAX_KEYS_PER_LEASE = 1_000;
    static final int MAX_LEASES = 250_000;
    static final int MAX_REQUESTS = 250_000;
    static final int MAX_REQUESTS_PER_LEASE = 1_000;
    static final int MAX_REQUESTS_PER_LOCK = 1_000;
    static final int MAX_ANSWER_KEYS = 10_000;
    static final int MAX_ANSWER_BYTES = 4 << 20;
    static final long MIN_TIME_TO_LIVE_MILLIS = 500;
    static final long MAX_TIME_TO_LIVE_MILLIS = 24 * 60 * 60 * 1000L;

    /** One advance stops at the first lease boundary after removing this many leases, keys and lock requests. */
    static final int REMOVALS_PER_ADVANCE = 1_000;

    private Limits() {}
}
