package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Divergence;
import java.util.Optional;

/**
 * Records that this node's state machine has diverged. The state machine is then not updated, read or snapshotted until
 * its state is replaced. A leader's snapshot or a restart replaces the state, as does a rebuild of a durable state
 * machine. The node still votes and replicates. Thread-safe.
 */
public final class Quarantine {

    private record Standing(long incarnation, Optional<Divergence> divergence) {}

    private volatile Standing standing;

    public Quarantine(long firstLife) {
        standing = new Standing(firstLife, Optional.empty());
    }

    /** An id that changes whenever the state is replaced, so that findings about an earlier state can be ignored. */
    public long incarnation() {
        return standing.incarnation;
    }

    /** The divergence that caused the quarantine; empty if the state is not in quarantine. */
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

    /**
     * Quarantines this incarnation of the state. Returns false if the incarnation is outdated or already quarantined.
     */
    public synchronized boolean impose(long incarnation, Divergence divergence) {
        if (standing.incarnation != incarnation || isImposed()) {
            return false;
        }
        standing = new Standing(incarnation, Optional.of(divergence));
        return true;
    }

    /** Ends any quarantine and starts a new incarnation, because the state was replaced. Called by the apply agent. */
    public synchronized void lift() {
        standing = new Standing(standing.incarnation + 1, Optional.empty());
    }
}
