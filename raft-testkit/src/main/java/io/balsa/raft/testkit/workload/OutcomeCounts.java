package io.balsa.raft.testkit.workload;

/** Counts the outcomes of client operations by kind. */
@SuppressWarnings("EnumOrdinal") // indexes an array that is never stored
public final class OutcomeCounts {

    /** The kinds of outcomes. */
    public enum Kind {
        /** A command was acknowledged. */
        ACKNOWLEDGED,
        /** A linearizable read was served by any server. */
        READ,
        /** A linearizable read was served by a server that did not lead. */
        READ_BY_FOLLOWER,
        /** A linearizable read succeeded after the client's previous attempt had failed in an earlier term. */
        READ_RETRIED,
        /** A local read was served. */
        READ_LOCALLY,
        /** A read was served, and its query threw an exception. */
        QUERY_THREW,
        /** A compare-and-set found what it expected. */
        SWAPPED,
        /** A compare-and-set found something else. */
        NOT_SWAPPED,
        /** A command's outcome is unknown. */
        UNKNOWN,
        /** A command was certainly not applied. */
        REFUSED,
        /** The user's state machine failed a command. It also counts as {@link #REFUSED}. */
        FAILED,
        /** A read was not served. */
        READ_REFUSED
    }

    private final long[] counts = new long[Kind.values().length];

    public OutcomeCounts() {}

    /** Counts one outcome. */
    public void count(Kind kind) {
        counts[kind.ordinal()]++;
    }

    /** The count for this kind. */
    public long of(Kind kind) {
        return counts[kind.ordinal()];
    }

    /** The number of commands whose caller has learned what the state machine made of them. */
    public long servedCommands() {
        return of(Kind.ACKNOWLEDGED) + of(Kind.FAILED);
    }

    /** The number of operations that were executed. */
    public long served() {
        return of(Kind.ACKNOWLEDGED) + of(Kind.READ) + of(Kind.READ_LOCALLY);
    }

    /** The number of completed operations, with any outcome. */
    public long all() {
        return served() + of(Kind.UNKNOWN) + of(Kind.REFUSED) + of(Kind.READ_REFUSED);
    }
}
