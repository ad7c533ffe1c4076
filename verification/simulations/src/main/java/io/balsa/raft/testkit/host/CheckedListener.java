package io.balsa.raft.testkit.host;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.oracle.Violation;

/** A replica's leadership listener, which checks the contract of {@link LeadershipListener} (E1). */
final class CheckedListener implements LeadershipListener {

    private static final long NONE = 0;

    private final SimulatedReplica replica;
    private final HostCluster cluster;
    private final int crashesAtStart;
    private long heldTerm = NONE;
    private long lastGainedTerm = NONE;
    private boolean removed;

    CheckedListener(SimulatedReplica replica) {
        this.replica = replica;
        cluster = replica.host.cluster;
        crashesAtStart = replica.host.crashes();
    }

    @Override
    public void leadershipGained(long term) {
        cluster.world.log(replica, () -> "reports that it gained term " + term);
        cluster.coverage.count(HostCounter.LEADERSHIPS_GAINED);
        require(!removed, "gains term " + term + " after its removal");
        require(heldTerm == NONE, "gains term " + term + " before it has lost term " + heldTerm);
        require(term > lastGainedTerm, "gains term " + term + " after term " + lastGainedTerm);
        require(term == leadingTerm(), "gains term " + term + ", in which its replica is not the leader");
        heldTerm = term;
        lastGainedTerm = term;
    }

    @Override
    public void leadershipLost(long term) {
        cluster.world.log(replica, () -> "reports that it lost term " + term);
        cluster.coverage.count(replica.isRunning() ? HostCounter.LEADERSHIPS_LOST : HostCounter.LOSSES_AFTER_STOP);
        require(term == heldTerm && term != NONE, "loses term " + term + ", but had gained term " + heldTerm);
        heldTerm = NONE;
    }

    /**
     * The replica has applied a command of this term. After a listener gains a term, no command of an earlier term may
     * be applied.
     */
    void onApplied(long term) {
        require(
                term >= lastGainedTerm,
                "gained term " + lastGainedTerm + " before its replica had applied a command of term " + term);
    }

    void onRemoved() {
        removed = true;
    }

    /**
     * Whether the last callback matches the replica's role. Always true after a crash, because no callback can follow.
     */
    boolean matchesRole() {
        return hasCrashed() || heldTerm == (removed || !replica.isRunning() ? NONE : leadingTerm());
    }

    /** Whether no further callback can arrive. */
    boolean isFinished() {
        return hasCrashed() || (heldTerm == NONE && (removed || !replica.isRunning()));
    }

    private boolean hasCrashed() {
        return replica.host.crashes() != crashesAtStart;
    }

    private long leadingTerm() {
        RaftStatus status = replica.node.status();
        return status.isLeader() ? status.term() : NONE;
    }

    /** Fails the run directly, because the node ignores exceptions from a listener. */
    private void require(boolean holds, String violation) {
        if (!holds) {
            cluster.fail(replica, new Violation("E1", "a leadership listener " + violation));
        }
    }
}
