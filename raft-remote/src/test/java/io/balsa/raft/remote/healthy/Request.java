package io.balsa.raft.remote.healthy;

/** One call, with what it costs the leader and what became of it. */
final class Request {

    enum Kind {
        COMMAND,
        QUERY,
        ADMINISTRATION
    }

    final int id;
    final Kind kind;
    final int group;
    final long sentNanos;
    final long costNanos;
    /** The last term whose leader all voters knew at the call. */
    long firstTerm;

    /** The cost of the commands that other waiting callers had outstanding at the call. */
    long aheadNanos;

    long endedNanos = -1;
    Throwable failure;
    /** The application level at which the command first ran; 0 if it did not run. */
    int level;

    Request(int id, Kind kind, int group, long sentNanos, long costNanos) {
        this.id = id;
        this.kind = kind;
        this.group = group;
        this.sentNanos = sentNanos;
        this.costNanos = costNanos;
    }

    boolean hasEnded() {
        return endedNanos >= 0;
    }

    @Override
    public String toString() {
        return kind + " " + id + " of group " + group + ", sent at " + sentNanos / Workload.MILLI + " ms,";
    }
}
