package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.support.LargeCommandLimiter;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The rule for commands that are too large for the queues that other commands share (ADR 171). Each queue counts such an
 * <em>oversized</em> item apart, so that it neither waits for an empty queue nor crowds out the others.
 */
public final class Oversize {

    /** The largest command for which the memory budget sizes the queues. */
    public static final int ORDINARY_BYTES = LargeCommandLimiter.ORDINARY_BYTES;

    /** The threshold of a node whose commands are all ordinary. */
    public static final int NEVER = Integer.MAX_VALUE;

    /** Covers the headers of a session, a run and a message. */
    private static final int HEADER_BYTES = 256;

    /** The caller's array, the node's copy, the entry, the state machine's copy, and those for lagging followers. */
    private static final int COPIES = 8;

    private static final long OTHER_HEAP_BYTES = 32 << 20;

    private Oversize() {}

    /** The largest command that is not oversized. */
    public static int ordinaryBytes(int maxCommandBytes, long maxPendingBytes) {
        return (int) Math.min(Math.min(maxCommandBytes, ORDINARY_BYTES), maxPendingBytes);
    }

    /** The size above which a proposal, a run or a message is oversized; {@link #NEVER} if these settings allow none. */
    public static int threshold(RaftConfig config) {
        int ordinary = ordinaryBytes(config.maxCommandBytes(), config.maxPendingBytes());
        return ordinary == config.maxCommandBytes() ? NEVER : Math.max(ordinary, config.maxBatchBytes()) + HEADER_BYTES;
    }

    /** Why an entry of this size cannot reach this peer; empty if nothing is known to prevent that. */
    public static Optional<String> whyTooLargeFor(Transport transport, NodeId peer, int entryBytes) {
        int ownLimit = transport.maxFrameBytes(Lane.ENTRIES);
        if (entryBytes > ownLimit - HEADER_BYTES) {
            return Optional.of("node " + peer.value() + " needs an entry of " + entryBytes
                    + " bytes, but this node sends frames of at most " + ownLimit + "; raise maxCommandBytes again");
        }
        OptionalInt limit = transport.peerFrameBytes(peer);
        return limit.isPresent() && entryBytes > limit.getAsInt() - HEADER_BYTES
                ? Optional.of("node " + peer.value() + " cannot receive an entry of " + entryBytes
                        + " bytes, because it accepts frames of at most " + limit.getAsInt()
                        + "; give it this release and the same maxCommandBytes")
                : Optional.empty();
    }

    /** The least heap for commands of this size; 0 if they are ordinary. */
    public static long neededHeapBytes(int maxCommandBytes) {
        return maxCommandBytes <= ORDINARY_BYTES ? 0 : (long) COPIES * maxCommandBytes + OTHER_HEAP_BYTES;
    }
}
