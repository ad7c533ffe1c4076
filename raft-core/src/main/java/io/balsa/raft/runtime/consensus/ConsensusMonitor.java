package io.balsa.raft.runtime.consensus;

import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.runtime.health.Watchdog;
import io.balsa.raft.runtime.telemetry.RoleLog;
import io.balsa.raft.runtime.telemetry.StallLog;

/** Reflects the core's state in the status, peer list and log, and drives stall detection. Consensus thread only. */
public record ConsensusMonitor(
        RaftCore core,
        Peers peers,
        StatusPublisher status,
        MemberPublisher members,
        LeaderWatch leaders,
        RoleLog roleLog,
        StallLog stallLog,
        Watchdog watchdog) {

    boolean isSteady() {
        return !stallLog.isStalled();
    }

    void onDiskSpace(Input.DiskSpaceChanged change) {
        stallLog.onDiskSpace(change.hasSpace());
        status.onDiskSpace(core, change.hasSpace());
    }

    void publish(Ready ready) {
        peers.learn(core);
        status.publish(core);
        for (int i = 0; i < ready.notices().size(); i++) {
            Notice notice = ready.notices().get(i);
            roleLog.onNotice(notice);
            if (notice instanceof Notice.StoreLost) {
                members.refresh(core); // health must not stay clean until the next heartbeat
            }
        }
    }

    /** Returns whether periodic work is due: once per heartbeat interval, and when roles or members change. */
    boolean poll(long nowNanos) {
        stallLog.poll(core.syncWaitNanos(), nowNanos);
        boolean due = members.publish(core);
        if (due) {
            peers.refresh(core, members.followers());
        }
        return due;
    }
}
