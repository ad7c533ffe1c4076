package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** Emits Flight Recorder events for elections, terms, membership, snapshots and slow writes and commits. */
public final class FlightRecorderProbe implements Probe {

    private record Write(long number, Recordings.LogWrite event) {}

    private final long node;
    private final Queue<Write> writes =
            new ConcurrentLinkedQueue<>(); // no more than there are Readies on their way to the disk
    private long term; // this field and the next two: consensus agent only
    private Recordings.@Nullable Election election;
    private Recordings.@Nullable Commit commit;
    private Recordings.@Nullable Snapshot taking; // snapshot agent only
    private Recordings.@Nullable Snapshot restoring; // apply agent only
    private boolean open; // guarded by the node's lifecycle lock

    public FlightRecorderProbe(NodeId node) {
        this.node = node.value();
    }

    /** Starts to watch for a recording. {@link #close} must follow. */
    public void open() {
        open = true;
        Recordings.Use.onNodeStarted();
    }

    /** Does nothing unless the probe is open. */
    public void close() {
        if (open) {
            open = false;
            Recordings.Use.onNodeStopped();
        }
    }

    private <E extends Recordings.OfNode> E begun(E event) {
        event.node = node;
        event.term = term;
        event.begin();
        return event;
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        if (!Recordings.Use.hasBegun()) {
            term = ready.term();
            return;
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.RoleChanged changed) {
                onRoleChanged(changed);
            } else if (coreEvent instanceof CoreEvent.MembershipChanged changed) {
                onMembershipChanged(changed);
            }
        }
        if (!ready.entries().isEmpty() && Recordings.LOG_WRITE.isEnabled()) {
            Recordings.LogWrite write = begun(new Recordings.LogWrite());
            write.lastIndex = ready.lastIndex();
            writes.add(new Write(ready.number(), write));
        }
        if (commit != null && ready.commitIndex() >= commit.lastIndex) {
            commit.commit();
            commit = null;
        }
        if (commit == null && !ready.entries().isEmpty() && Recordings.COMMIT.isEnabled()) {
            commit = begun(new Recordings.Commit());
            commit.lastIndex = ready.lastIndex();
        }
    }

    private void onRoleChanged(CoreEvent.RoleChanged now) {
        boolean sameElection = now.role() == RaftRole.CANDIDATE && now.term() == term;
        if (now.term() != term) {
            term = now.term();
            Recordings.TermChange change = begun(new Recordings.TermChange());
            change.role = now.role().name();
            change.commit();
        }
        if (election != null && !sameElection) {
            election.won = now.role() == RaftRole.LEADER;
            election.commit();
            election = null;
        }
        if (now.role() == RaftRole.CANDIDATE && election == null && Recordings.ELECTION.isEnabled()) {
            election = begun(new Recordings.Election());
        }
    }

    private void onMembershipChanged(CoreEvent.MembershipChanged now) {
        Recordings.MembershipChange change = begun(new Recordings.MembershipChange());
        if (change.isEnabled()) {
            change.voters = now.membership().voters().toString();
            change.learners = now.membership().learners().toString();
        }
        change.commit();
    }

    @Override
    public void onDurable(long number) {
        if (!Recordings.Use.hasBegun()) {
            return;
        }
        for (Write write = writes.peek(); write != null && write.number <= number; write = writes.peek()) {
            writes.remove();
            write.event.commit();
        }
    }

    @Override
    public void onSnapshotBegun(LogPosition last) {
        taking = beginSnapshot();
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        switch (stage) {
            case TAKEN -> {
                end(taking, snapshot, false);
                taking = null;
            }
            case RESTORING -> restoring = beginSnapshot();
            case RESTORED -> {
                end(restoring, snapshot, true);
                restoring = null;
            }
            default -> {}
        }
    }

    private Recordings.@Nullable Snapshot beginSnapshot() {
        return Recordings.Use.hasBegun() && Recordings.SNAPSHOT.isEnabled() ? begun(new Recordings.Snapshot()) : null;
    }

    private static void end(Recordings.@Nullable Snapshot event, SnapshotInfo snapshot, boolean restored) {
        if (event != null) {
            event.term = snapshot.last().term();
            event.index = snapshot.index();
            event.sizeBytes = snapshot.sizeBytes();
            event.restored = restored;
            event.commit();
        }
    }
}
