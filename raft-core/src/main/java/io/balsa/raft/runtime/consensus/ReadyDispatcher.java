package io.balsa.raft.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.runtime.apply.ApplyAgent;
import io.balsa.raft.runtime.apply.CommittedEntries;
import io.balsa.raft.runtime.log.LogAgent;
import io.balsa.raft.runtime.request.Leadership;
import io.balsa.raft.runtime.snapshot.SnapshotAgent;

/** Distributes each {@link Ready} to the transport and the other agents, in a safe order. Consensus thread only. */
public final class ReadyDispatcher {

    private final Sender sender;
    private final LogAgent log;
    private final FollowerLoader loader;
    private final SnapshotAgent snapshots;
    private final ApplyAgent apply;
    private final Leadership leadership;
    private final Requests requests;
    private final ConsensusMonitor monitor;
    private final CommittedEntries committed;
    private long loadableIndex;

    public ReadyDispatcher(
            Sender sender,
            LogAgent log,
            FollowerLoader loader,
            SnapshotAgent snapshots,
            ApplyAgent apply,
            Leadership leadership,
            Requests requests,
            ConsensusMonitor monitor) {
        this.sender = sender;
        this.log = log;
        this.loader = loader;
        this.snapshots = snapshots;
        this.apply = apply;
        this.leadership = leadership;
        this.requests = requests;
        this.monitor = monitor;
        this.committed = apply.committed();
    }

    void dispatch(RaftCore core, Ready ready, long nowNanos) {
        // Published before the write, which may truncate or compact entries that are being loaded.
        if (ready.role() == RaftRole.LEADER) {
            leadership.leads(ready.term());
        } else {
            leadership.doesNotLead();
        }
        loader.compactingTo(core.baseIndex());
        write(ready, nowNanos); // before the messages, because the disk takes longest
        if (!ready.messages().isEmpty()) {
            for (int i = 0; i < ready.messages().size(); i++) {
                sender.send(ready.messages().get(i));
            }
            sender.flush();
        }
        if (!ready.loads().isEmpty()) {
            ready.loads().forEach(load -> loader.load(load, ready.term()));
        }
        ready.snapshots().chunk().ifPresent(snapshots::store);

        monitor.publish(ready); // before any future completes, so that its callback sees the new status
        requests.onNotices(ready.notices());
        monitor.notifyLeaderWaiters();

        // The apply agent needs the futures and any installed snapshot before it sees the commit index.
        requests.settle(ready, core);
        ready.snapshots().install().ifPresent(apply::install);
        committed.loadableUpTo(loadableIndex); // in case publishDurableIndex withheld it
        if (ready.commitIndex() > committed.commitIndex()) {
            committed.commit(ready.commitIndex(), ready.committed());
            apply.wake();
        }
    }

    private void write(Ready ready, long nowNanos) {
        if (ready.mustSync()) {
            monitor.onWrite(ready.number(), nowNanos);
        }
        if (ready.mustSync()
                || !ready.messagesAfterSync().isEmpty()
                || ready.snapshots().compactTo() > 0) {
            log.write(ready);
        }
    }

    /** A lagging apply agent may be waiting for entries to reach the disk. */
    void publishDurableIndex(RaftCore core) {
        if (core.durableIndex() != loadableIndex) {
            loadableIndex = core.durableIndex();
            if (!mayInstall(core)) {
                committed.loadableUpTo(loadableIndex);
            }
            if (apply.appliedIndex() < committed.commitIndex()) {
                apply.wake();
            }
        }
    }

    /**
     * Whether the next Ready may install a snapshot. The snapshot's index is durable, but the disk may still hold replaced
     * entries below it, so the apply agent must see the snapshot before that index.
     */
    private boolean mayInstall(RaftCore core) {
        return core.baseIndex() > committed.commitIndex() && core.hasReady();
    }

    void releaseSlots(RaftCore core) {
        loader.releaseSlots(core);
    }

    void releaseSnapshots(RaftCore core) {
        loader.releaseSnapshots(core);
    }

    /** Ends any lease. Also called by the closing thread. */
    void stop() {
        leadership.doesNotLead();
    }
}
