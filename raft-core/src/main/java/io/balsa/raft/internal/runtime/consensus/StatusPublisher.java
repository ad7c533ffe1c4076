package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.RaftCore;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Publishes the node's status. The consensus agent writes; any thread reads. */
public final class StatusPublisher {

    /**
     * A status without the applied index. The commit index and the last index advance in place, so that most Readies
     * need no new status object.
     */
    private static final class Published {
        private final RaftStatus status;
        private volatile long commitIndex;
        private volatile long lastIndex;

        Published(RaftStatus status) {
            this.status = status;
            commitIndex = status.commitIndex();
            lastIndex = status.lastIndex();
        }
    }

    private final NodeIdentity identity;
    private final Peers peers;
    private final LongSupplier appliedIndex;
    private boolean diskFull; // used by the consensus agent only
    private volatile Published published;
    private volatile boolean underRepair;

    public StatusPublisher(NodeIdentity identity, RaftCore core, Peers peers, LongSupplier appliedIndex) {
        this.identity = identity;
        this.peers = peers;
        this.appliedIndex = appliedIndex;
        this.published = new Published(capture(core));
        this.underRepair = core.isUnderRepair();
    }

    void publish(RaftCore core) {
        published = new Published(capture(core));
        underRepair = core.isUnderRepair();
    }

    /** Publishes the two indexes, when nothing else in the status has changed. */
    void publishIndexes(long commitIndex, long lastIndex) {
        Published current = published;
        current.lastIndex = lastIndex; // first, so that no reader sees a commit index beyond the last index
        current.commitIndex = commitIndex;
    }

    public boolean isUnderRepair() {
        return underRepair;
    }

    void onDiskSpace(RaftCore core, boolean available) {
        diskFull = !available;
        publish(core);
    }

    private RaftStatus capture(RaftCore core) {
        Optional<Member> leader = core.leader().flatMap(peers::member);
        return new RaftStatus(
                identity,
                core.role(),
                core.currentTerm(),
                leader,
                core.commitIndex(),
                0,
                core.lastIndex(),
                core.membership(),
                core.membershipIndex(),
                diskFull);
    }

    /** The status with the current role, term, leader and membership. Its commit, applied and last indexes may be old. */
    public RaftStatus latest() {
        return published.status;
    }

    /**
     * Reads a consistent status. The indexes are read from the lowest to the highest, and again if a new status was
     * published meanwhile.
     */
    public RaftStatus read() {
        while (true) {
            Published current = published;
            long applied = appliedIndex.getAsLong();
            long commitIndex = current.commitIndex;
            long lastIndex = current.lastIndex;
            if (current.equals(published)) {
                RaftStatus status = current.status;
                return new RaftStatus(
                        status.identity(),
                        status.role(),
                        status.term(),
                        status.leader(),
                        commitIndex,
                        applied,
                        lastIndex,
                        status.membership(),
                        status.membershipIndex(),
                        status.diskFull());
            }
        }
    }
}
