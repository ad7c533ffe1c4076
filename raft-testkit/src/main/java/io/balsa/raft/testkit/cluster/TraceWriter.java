package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotWork;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.world.World;

/** Describes the actions of nodes in the trace. Used only when a trace is recorded. */
final class TraceWriter {

    private final World world;
    private final long[] committed; // by server: the last commit index written to the trace

    TraceWriter(World world, int servers) {
        this.world = world;
        committed = new long[servers + 1];
    }

    void start(SimulatedServer server, StoredState stored) {
        committed[server.number()] = 0;
        HardState state = stored.hardState();
        world.log(
                server,
                () -> "starts in term " + state.currentTerm()
                        + state.votedFor().map(id -> ", having voted for " + id).orElse("")
                        + (stored.last().index() == 0
                                ? ", with an empty log"
                                : ", with a log after " + stored.base() + " up to " + stored.last())
                        + stored.snapshot()
                                .map(snapshot -> ", and a " + snapshot)
                                .orElse(""));
    }

    void ready(SimulatedServer server, Ready ready) {
        for (EntryRun run : ready.entries()) {
            world.log(server, () -> "appends " + run);
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            switch (coreEvent) {
                case CoreEvent.RoleChanged change -> world.log(server, () -> describe(change));
                case CoreEvent.ReadFailed failed -> world.log(server, () -> "cannot serve a read: " + failed.reason());
                case CoreEvent.MembershipChanged change ->
                    world.log(
                            server,
                            () -> "has the membership " + describe(change.membership()) + " from " + change.index()
                                    + " on");
                case CoreEvent.StoreLost lost ->
                    world.log(server, () -> "finds that " + lost.peer() + " has a new store id");
                default -> {}
            }
        }
        SnapshotWork work = ready.snapshots();
        work.install().ifPresent(snapshot -> world.log(server, () -> "installs a " + snapshot));
        if (work.compactTo() > 0) {
            world.log(server, () -> "drops entries up to " + work.compactTo());
        }
        if (ready.commitIndex() > committed[server.number()]) {
            committed[server.number()] = ready.commitIndex();
            world.log(server, () -> "knows that entries up to " + ready.commitIndex() + " are committed");
        }
    }

    /** Formats the parts of a membership that affect quorums. */
    static String describe(Membership membership) {
        return membership.voters()
                + (membership.isJoint() ? " instead of " + membership.outgoingVoters() : "")
                + (membership.learners().isEmpty() ? "" : ", learners " + membership.learners());
    }

    private static String describe(CoreEvent.RoleChanged change) {
        String inTerm = " in term " + change.term();
        return switch (change.role()) {
            case LEADER -> "LEADS" + inTerm;
            case CANDIDATE -> "requests votes" + inTerm;
            case PRE_CANDIDATE -> "requests pre-votes, still" + inTerm;
            case FOLLOWER, LEARNER ->
                change.leader().map(NodeId::toString).map(id -> "follows " + id).orElse("knows no leader yet") + inTerm;
        };
    }
}
