package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.health.Watchdog;
import io.balsa.raft.internal.runtime.telemetry.RoleLog;
import io.balsa.raft.internal.runtime.telemetry.StallLog;

/** Reflects the core's state in the node's status, peer list and log lines, and detects stalls. Consensus thread only. */
public final class ConsensusMonitor {

    private final RaftCore core;
    private final Peers peers;
    private final StatusPublisher status;
    private final MemberPublisher members;
    private final LeaderMonitor leaders;
    private final FollowerLoader loader;
    private final RoleLog roleLog;
    private final StallLog stallLog;
    private final Watchdog watchdog;
    private final ReplicaCondition condition;

    public ConsensusMonitor(
            RaftCore core,
            Peers peers,
            StatusPublisher status,
            MemberPublisher members,
            LeaderMonitor leaders,
            FollowerLoader loader,
            RoleLog roleLog,
            StallLog stallLog,
            Watchdog watchdog,
            ReplicaCondition condition) {
        this.core = core;
        this.peers = peers;
        this.status = status;
        this.members = members;
        this.leaders = leaders;
        this.loader = loader;
        this.roleLog = roleLog;
        this.stallLog = stallLog;
        this.watchdog = watchdog;
        this.condition = condition;
    }

    boolean isSteady() {
        return !stallLog.isStalled();
    }

    void onDiskSpace(Input.DiskSpaceChanged change) {
        stallLog.onDiskSpace(change.hasSpace());
        status.onDiskSpace(core, change.hasSpace());
    }

    /** Tells the transport of the current members. */
    void publishPeers() {
        peers.learn(core);
    }

    /** Publishes the commit index and the last index. A routine Ready changes nothing else in the status. */
    void publishIndexes(Ready ready) {
        status.publishIndexes(ready.commitIndex(), ready.lastIndex());
        if (leaders.awaitsCommit(core)) {
            leaders.publishView(core);
        }
    }

    void publish(Ready ready) {
        publishPeers();
        status.publish(core);
        if (ready.repair().isPresent() && !ready.endsRepair()) {
            roleLog.onEntriesLost(ready.term());
        }
        for (int i = 0; i < ready.coreEvents().size(); i++) {
            CoreEvent coreEvent = ready.coreEvents().get(i);
            roleLog.onCoreEvent(coreEvent);
            if (coreEvent instanceof CoreEvent.StoreLost) {
                // Publish now, so that the node does not report good health until the next heartbeat.
                members.refresh(core);
            }
        }
    }

    /** Tells futures and listeners of the published status. */
    void publishLeader() {
        leaders.poll();
        leaders.publishView(core);
    }

    /** Ends a full cycle. The periodic work runs once per heartbeat interval, and when roles or members change. */
    void poll(long nowNanos) {
        condition.sampleCore();
        stallLog.poll(core.diskStallNanos(), nowNanos);
        if (!members.publish(core)) {
            return;
        }
        peers.refresh(core, members.followers());
        if (leaders.awaitsCommit(core)) {
            leaders.publishView(core); // a restarted node may have no Ready for a while
        }
        loader.releaseSnapshots(core);
        watchdog.poll(nowNanos);
    }

    void expectCycleBy(long deadlineNanos) {
        watchdog.expectCycleBy(deadlineNanos);
    }

    void stop() {
        leaders.stop();
    }
}
