package io.balsa.raft.storage;

import io.balsa.raft.cluster.NodeId;
import java.util.Optional;

/**
 * A server's persistent term and vote (figure 3.1). They become durable atomically.
 *
 * @param currentTerm 0 before the first term
 * @param votedFor the candidate that received this server's vote in {@code currentTerm}, if any
 */
public record HardState(long currentTerm, Optional<NodeId> votedFor) {

    /** The state of a new server. */
    public static final HardState INITIAL = new HardState(0, Optional.empty());

    public HardState {
        if (currentTerm < 0) {
            throw new IllegalArgumentException("a term must not be negative: " + currentTerm);
        }
    }

    @Override
    public boolean equals(Object other) { // the generated method is slow to link, which delays startup
        return other instanceof HardState that && currentTerm == that.currentTerm && votedFor.equals(that.votedFor);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(currentTerm);
    }
}
