package io.balsa.raft.remote.client;

/**
 * The extra state of a read that is a watch: the result that the client already knows, and how long a node may hold the read. Confined to
 * the client's thread.
 */
final class Parking {

    final byte[] known;
    final byte[] digest;
    final long untilNanos;

    /** Whether an endpoint has refused to hold the read, which is then sent as an ordinary one. */
    boolean isRefused;

    /** Whether the reason for that refusal was a limit, so that frequent polls would add to an overload. */
    boolean isBeyondLimit;

    Parking(byte[] known, byte[] digest, long untilNanos) {
        this.known = known;
        this.digest = digest;
        this.untilNanos = untilNanos;
    }
}
