package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SafetyViolation;
import io.balsa.raft.internal.core.SnapshotWork;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.apply.CommittedEntries;
import io.balsa.raft.internal.runtime.log.CommitRecorder;
import io.balsa.raft.internal.runtime.log.LogAgent;
import io.balsa.raft.internal.runtime.read.Leadership;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.state.GroupState;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Steps the core, and distributes each {@link Ready} to the transport and the other agents in a safe order. Consensus thread only. */
public final class ReadyDispatcher {

    private final RaftCore core;
    private final Probe probe;
    private final Consumer<Ready> beforeSending;
    private final Sender sender;
    private final LogAgent log;
    private final CommitRecorder recorder;
    private final FollowerLoader loader;
    private final SnapshotAgent snapshots;
    private final ApplyAgent apply;
    private final Leadership leadership;
    private final Requests requests;
    private final ConsensusMonitor monitor;
    private final CommittedEntries committed;
    private long loadableIndex;
    private long lastDispatched; // the number of a Ready

    /** @param beforeSending sees each Ready of a full cycle before its messages get their headers and are sent */
    public ReadyDispatcher(
            RaftCore core,
            Probe probe,
            Consumer<Ready> beforeSending,
            Sender sender,
            LogAgent log,
            CommitRecorder recorder,
            FollowerLoader loader,
            SnapshotAgent snapshots,
            ApplyAgent apply,
            Leadership leadership,
            Requests requests,
            ConsensusMonitor monitor) {
        this.core = core;
        this.probe = probe;
        this.beforeSending = beforeSending;
        this.sender = sender;
        this.log = log;
        this.recorder = recorder;
        this.loader = loader;
        this.snapshots = snapshots;
        this.apply = apply;
        this.leadership = leadership;
        this.requests = requests;
        this.monitor = monitor;
        committed = apply.committed();
    }

    public void step(Input input) {
        probe.onStep(core, input);
        try {
            core.step(input);
        } catch (SafetyViolation e) {
            if (e.isContradiction()) {
                recorder.onContradiction(core);
            }
            throw e;
        }
    }

    /** The core's pending work, which the caller must dispatch; null if there is none. */
    @Nullable
    Ready takeReady() {
        // Publish the durable index before the commit index, so that the apply agent cannot load an entry that is being
        // overwritten.
        publishDurableIndex();
        recorder.update(core);
        if (!core.hasReady()) {
            publishLease(List.of());
            return null;
        }
        Ready ready = core.takeReady();
        probe.onReady(core, ready);
        publishLease(ready.coreEvents());
        return ready;
    }

    /**
     * Lets later reads reuse the lease that the core gave to a read (ADR 201). This must precede the Ready's messages: a follower can show
     * entries to a reader once it knows the commit index, and can be elected once it has a TimeoutNow.
     */
    private void publishLease(List<CoreEvent> coreEvents) {
        Leadership.Published before = leadership.published();
        Leadership.Lease lease = before == null ? null : before.lease();
        for (int i = 0; i < coreEvents.size(); i++) {
            if (coreEvents.get(i) instanceof CoreEvent.LeaseReady given) {
                lease = leadership.leaseUntil(given.untilNanos());
            }
        }
        if (lease == null) {
            return;
        }
        if (!isCurrent(lease)) {
            leadership.publish(null);
        } else if (before == null || !lease.equals(before.lease()) || before.readIndex() != core.commitIndex()) {
            leadership.publish(new Leadership.Published(lease, core.commitIndex()));
        }
    }

    /**
     * Whether the core still has this lease, and has not renewed it by much. About one read per heartbeat therefore reaches the core. That read
     * fetches the renewed lease. Without such a read, a hosted group may quiesce.
     */
    private boolean isCurrent(Leadership.Lease lease) {
        OptionalLong untilNanos = core.leaseUntilNanos();
        if (untilNanos.isEmpty() || lease.term() != core.currentTerm()) {
            return false;
        }
        long renewedNanos = untilNanos.getAsLong() - lease.untilNanos();
        return renewedNanos >= 0 && renewedNanos < core.heartbeatIntervalNanos() / 2;
    }

    /** Whether the Ready only appends, sends and commits commands. */
    static boolean isRoutine(Ready ready) {
        boolean routine = ready.hardState().isEmpty()
                && ready.repair().isEmpty()
                && ready.loads().isEmpty()
                && ready.snapshots().equals(SnapshotWork.NONE);
        for (int i = 0; routine && i < ready.coreEvents().size(); i++) {
            routine = ready.coreEvents().get(i) instanceof CoreEvent.Appended;
        }
        for (int i = 0; routine && i < ready.entries().size(); i++) {
            routine = GroupState.isUnchangedBy(ready.entries().get(i));
        }
        return routine;
    }

    /** Dispatches a {@linkplain #isRoutine routine} Ready of a routine cycle. */
    void dispatchRoutine(Ready ready) {
        assert isRoutine(ready) : "Ready " + ready.number() + " needs a full cycle";
        writeAndSend(ready);
        monitor.publishIndexes(ready);
        if (ready.role() == RaftRole.LEADER) {
            requests.onCoreEvents(ready.coreEvents());
            requests.settle(ready, core);
        }
        commit(ready);
    }

    void dispatch(Ready ready) {
        beforeSending.accept(ready);
        // Publish the role and the base index before the write, which may truncate or compact entries that are being
        // loaded.
        if (ready.role() == RaftRole.LEADER) {
            leadership.leads(ready.term());
            // Before sending, because the transport would otherwise drop the first probe to a new member.
            monitor.publishPeers();
        } else {
            leadership.doesNotLead();
        }
        loader.compactingTo(core.baseIndex());
        writeAndSend(ready);
        if (!ready.loads().isEmpty()) {
            ready.loads().forEach(load -> loader.load(load, ready.term()));
            loader.releaseSlots(core); // after the requests, so that a transfer competes for the slot that it frees
        }
        ready.snapshots().chunk().ifPresent(snapshots::store);
        monitor.publish(ready); // before any future completes, so that its callback sees the new status
        requests.onCoreEvents(ready.coreEvents());
        monitor.publishLeader();
        // The apply agent needs the futures and any installed snapshot before it sees the commit index.
        requests.settle(ready, core);
        ready.snapshots().install().ifPresent(apply::install);
        commit(ready);
    }

    /** The write comes first, because the disk takes longest. */
    private void writeAndSend(Ready ready) {
        assert ready.number() == lastDispatched + 1
                : "each Ready should be dispatched once and in order, but " + ready.number() + " follows "
                        + lastDispatched;
        lastDispatched = ready.number();
        if (ready.mustSync()
                || !ready.messagesAfterSync().isEmpty()
                || ready.snapshots().compactTo() > 0) {
            log.write(ready);
        }
        if (!ready.messages().isEmpty()) {
            for (int i = 0; i < ready.messages().size(); i++) {
                sender.send(ready.messages().get(i));
            }
            sender.flush();
        }
    }

    private void commit(Ready ready) {
        assert ready.commitIndex() >= committed.commitIndex()
                : "the core should have committed " + committed.commitIndex() + ", not only " + ready.commitIndex();
        committed.loadableUpTo(loadableIndex); // in case publishDurableIndex withheld this index
        if (ready.commitIndex() > committed.commitIndex()) {
            apply.pace().beforeCommit(committed.commitIndex());
            committed.commit(ready.commitIndex(), ready.committed());
            apply.wake();
        }
        probe.onDispatched(ready);
    }

    /**
     * Publishes how far entries can be loaded from the storage. A lagging apply agent may be waiting for entries to
     * reach the disk.
     */
    private void publishDurableIndex() {
        if (core.durableIndex() != loadableIndex) {
            long before = loadableIndex;
            loadableIndex = core.durableIndex();
            if (!mayInstall()) {
                committed.loadableUpTo(loadableIndex);
            }
            if (before < committed.commitIndex() && apply.appliedIndex() < committed.commitIndex()) {
                apply.wake();
            }
        }
    }

    /**
     * Whether the next Ready may install a snapshot. The snapshot's index counts as durable, but the disk may still
     * hold replaced entries below that index. The apply agent must therefore see the snapshot before it sees the
     * durable index.
     */
    private boolean mayInstall() {
        return core.baseIndex() > committed.commitIndex() && core.hasReady();
    }

    /** Ends any lease. Also called by the closing thread. */
    void stop() {
        leadership.doesNotLead();
    }
}
