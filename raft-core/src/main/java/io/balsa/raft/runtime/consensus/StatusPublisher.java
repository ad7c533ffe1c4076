package io.balsa.raft.runtime.consensus;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.core.RaftCore;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Publishes the node's status. The consensus agent writes; any thread reads. */
public final class StatusPublisher {

    private final NodeIdentity identity;
    private final Peers peers;
    private final LongSupplier appliedIndex;
    private boolean diskFull; // the consensus agent's
    private volatile RaftStatus published; // but for the applied index
    private volatile boolean underRepair;

    public StatusPublisher(NodeIdentity identity, RaftCore core, Peers peers, LongSupplier appliedIndex) {
        this.identity = identity;
        this.peers = peers;
        this.appliedIndex = appliedIndex;
        this.published = capture(core);
        this.underRepair = core.isUnderRepair();
    }

    void publish(RaftCore core) {
        published = capture(core);
        if (underRepair) { // a repair begins only at startup
            underRepair = core.isUnderRepair();
        }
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

    /** Reads a consistent status: retries if a new one is published while the applied index is read. */
    public RaftStatus read() {
        RaftStatus before = published;
        while (true) {
            long applied = appliedIndex.getAsLong();
            RaftStatus after = published;
            if (isSame(before, after)) {
                return new RaftStatus(
                        after.identity(),
                        after.role(),
                        after.term(),
                        after.leader(),
                        after.commitIndex(),
                        applied,
                        after.lastIndex(),
                        after.membership(),
                        after.membershipIndex(),
                        after.diskFull());
            }
            before = after;
        }
    }

    @SuppressWarnings("ReferenceEquality") // whether it is the very same publication
    private static boolean isSame(RaftStatus before, RaftStatus after) {
        return before == after;
    }
}
