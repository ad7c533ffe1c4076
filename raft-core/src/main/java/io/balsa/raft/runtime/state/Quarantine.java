package io.balsa.raft.runtime.state;

import io.balsa.raft.Divergence;
import java.util.Optional;

/**
 * Records that this node's state machine has diverged. It is then not updated, read or snapshotted until a leader's
 * snapshot, a restart or, if it is durable, a rebuild replaces it. The node still votes and replicates. Thread-safe.
 */
public final class Quarantine {

    private record Standing(long incarnation, Optional<Divergence> divergence) {}

    private volatile Standing standing;

    public Quarantine(long firstLife) {
        standing = new Standing(firstLife, Optional.empty());
    }

    /** The state's incarnation, so that findings about a replaced state are ignored. */
    public long incarnation() {
        return standing.incarnation;
    }

    /** Why it is in quarantine; empty if it is not. */
    public Optional<Divergence> divergence() {
        return standing.divergence;
    }

    public boolean isImposed() {
        return standing.divergence.isPresent();
    }

    /** Whether a snapshot up to this index precedes any known divergence. */
    public boolean allowsSnapshot(long index) {
        Optional<Divergence> divergence = divergence();
        return divergence.isEmpty() || index < divergence.get().firstIndex();
    }

    /** Quarantines this incarnation. Returns false if it is outdated or already quarantined. */
    public synchronized boolean impose(long incarnation, Divergence divergence) {
        if (standing.incarnation != incarnation || isImposed()) {
            return false;
        }
        standing = new Standing(incarnation, Optional.of(divergence));
        return true;
    }

    /** The state was replaced. Called by the apply agent. */
    public synchronized void lift() {
        standing = new Standing(standing.incarnation + 1, Optional.empty());
    }
}
