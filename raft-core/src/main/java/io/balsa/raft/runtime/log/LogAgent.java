package io.balsa.raft.runtime.log;

import io.balsa.raft.core.Input;
import io.balsa.raft.core.Ready;
import io.balsa.raft.core.SnapshotWork;
import io.balsa.raft.message.AfterSync;
import io.balsa.raft.message.AppendEntriesAccepted;
import io.balsa.raft.runtime.agent.AbstractAgent;
import io.balsa.raft.runtime.agent.ByteBudget;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.Inbox;
import io.balsa.raft.runtime.agent.Probe;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageFullException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Persists hard state, installed snapshots and entries, in that order, then sends the messages that depend on them.
 * Writes queued during one sync share the next (group commit). Nothing is acknowledged before it is durable.
 *
 * <p>When the disk is full, the failed write and all later ones are deferred and retried. The consensus agent is
 * notified, usually before a write fails.
 */
public final class LogAgent extends AbstractAgent {

    /** The part of a Ready that concerns the disk. */
    private record Write(
            long number,
            Optional<HardState> hardState,
            boolean endsRepair,
            SnapshotWork snapshots,
            List<EntryRun> entries,
            List<AfterSync> messagesAfterSync,
            boolean mustSync) {

        boolean isWhole() {
            return number > 0;
        }

        /** The part to retry. Repeating its hard state and snapshot is harmless. */
        Write from(int run) {
            return new Write(
                    number,
                    hardState,
                    endsRepair,
                    snapshots,
                    entries.subList(run, entries.size()),
                    messagesAfterSync,
                    mustSync);
        }

        /** The part that was written. It has no number, because it is not reported yet. */
        Write upTo(int run) {
            return new Write(
                    0,
                    hardState,
                    endsRepair,
                    new SnapshotWork(Optional.empty(), snapshots.install(), 0),
                    entries.subList(0, run),
                    List.of(),
                    false);
        }
    }

    private final Storage storage;
    private final Sender sender;
    private final Consumer<Input> consensus;
    private final Probe probe;
    private final ByteBudget unsynced;
    private final DiskSpaceMonitor diskSpace;
    private final Inbox<Write> writes = new Inbox<>();
    private List<Write> deferred = new ArrayList<>(); // while the disk is full; bounded by the core

    private final List<Write> written = new ArrayList<>(); // in this cycle, and not yet synced
    private final List<AfterSync> messages = new ArrayList<>();
    private boolean dirty;
    private boolean prepared;
    private int taken;

    public LogAgent(
            Storage storage, Sender sender, Consumer<Input> consensus, Clock clock, Probe probe, ByteBudget unsynced) {
        super("log");
        this.unsynced = unsynced;
        this.storage = storage;
        this.sender = sender;
        this.consensus = consensus;
        this.probe = probe;
        diskSpace = new DiskSpaceMonitor(storage, clock);
    }

    /** Sets an action that frees space. It runs when the disk fills, then at growing intervals. Called before the agent starts. */
    public void whileFull(Runnable compact) {
        diskSpace.whileFull(compact);
    }

    /** Called by the consensus agent. The core bounds the unsynced bytes. */
    public void write(Ready ready) {
        unsynced.add(bytesOf(ready.entries()));
        writes.put(new Write(
                ready.number(),
                ready.hardState(),
                ready.endsRepair(),
                ready.snapshots(),
                ready.entries(),
                ready.messagesAfterSync(),
                ready.mustSync()));
        wake();
    }

    private static long bytesOf(List<EntryRun> runs) {
        long bytes = 0;
        for (int i = 0; i < runs.size(); i++) {
            bytes += runs.get(i).sizeBytes();
        }
        return bytes;
    }

    /** Writes as much of what is queued as fits. */
    @Override
    public void prepare() {
        prepared = true;
        List<Write> batch = writes.takeAll();
        taken = batch.size();
        if (!deferred.isEmpty()) {
            batch.forEach(this::defer);
            batch = diskSpace.isDue() ? deferred : List.of();
            deferred = batch.isEmpty() ? deferred : new ArrayList<>();
        }
        for (int i = 0; i < batch.size(); i++) {
            Write write = batch.get(i);
            if (deferred.isEmpty()) {
                write(write, written);
                dirty |= write.mustSync;
            } else {
                defer(write);
            }
        }
    }

    @Override
    public int doWork() {
        if (!prepared) {
            prepare();
        }
        prepared = false;
        int work = taken;
        if (!written.isEmpty()) {
            syncBatch(written);
            for (Write write : written) {
                unsynced.release(bytesOf(write.entries));
            }
            written.clear();
            dirty = false;
        }
        if (diskSpace.poll(deferred.isEmpty())) {
            consensus.accept(new Input.DiskSpaceChanged(diskSpace.hasRoom()));
            work++;
        }
        return work;
    }

    /** Defers a write. Its compaction frees space, so it runs now unless it reaches deferred entries. */
    private void defer(Write write) {
        deferred.add(write);
        long compactTo = write.snapshots.compactTo();
        if (compactTo > 0 && compactTo < firstDeferredIndex()) {
            storage.compact(compactTo);
        }
    }

    /** The first deferred index; 0 if a snapshot installation is deferred. */
    private long firstDeferredIndex() {
        long first = Long.MAX_VALUE;
        for (Write write : deferred) {
            if (write.snapshots.install().isPresent()) {
                return 0;
            }
            first = write.entries.isEmpty()
                    ? first
                    : Math.min(first, write.entries.get(0).firstIndex());
        }
        return first;
    }

    private void syncBatch(List<Write> done) {
        if (dirty) {
            storage.sync();
            reportDurable(done);
        }
        sendAfterSync(done);
    }

    private void write(Write write, List<Write> done) {
        int runs = 0;
        try {
            if (write.hardState.isPresent()) {
                storage.writeHardState(write.hardState.get());
            }
            if (write.endsRepair) {
                storage.finishRepair();
            }
            if (write.snapshots.install().isPresent()) {
                storage.installSnapshot(write.snapshots.install().get());
            }
            for (; runs < write.entries.size(); runs++) {
                storage.append(write.entries.get(runs));
            }
        } catch (StorageFullException full) {
            done.add(write.upTo(runs));
            defer(write.from(runs));
            return;
        }
        if (write.snapshots.compactTo() > 0) {
            storage.compact(write.snapshots.compactTo());
        }
        done.add(write);
    }

    private void reportDurable(List<Write> batch) {
        long last = 0;
        for (Write write : batch) {
            if (write.isWhole()) {
                if (write.snapshots.install().isPresent()) {
                    probe.onSnapshotInstalled(
                            write.number, write.snapshots.install().get());
                }
                last = write.number;
            }
        }
        if (last > 0) {
            probe.onDurable(last);
        }
    }

    /** Acknowledges the complete writes of a durable batch. */
    private void sendAfterSync(List<Write> batch) {
        collectValidMessages(batch);
        for (AfterSync message : messages) {
            sender.send(message);
        }
        if (!messages.isEmpty()) {
            messages.clear();
            sender.flush();
        }
        for (int i = batch.size() - 1; i >= 0; i--) {
            if (batch.get(i).mustSync) {
                consensus.accept(new Input.Persisted(batch.get(i).number));
                return;
            }
        }
    }

    /** Drops messages that a later write in the batch invalidated: of an older term, or for overwritten entries. */
    private void collectValidMessages(List<Write> batch) {
        for (Write write : batch) {
            if (!messages.isEmpty()) {
                dropInvalidatedBy(write);
            }
            for (int i = 0; i < write.messagesAfterSync.size(); i++) {
                messages.add(write.messagesAfterSync.get(i));
            }
        }
    }

    private void dropInvalidatedBy(Write write) {
        write.hardState.ifPresent(hardState -> messages.removeIf(message -> message.term() < hardState.currentTerm()));
        write.snapshots
                .install()
                .map(SnapshotInfo::index)
                .ifPresent(index -> dropAcknowledgements(messages, index + 1));
        if (!write.entries.isEmpty()) {
            dropAcknowledgements(messages, write.entries.get(0).firstIndex());
        }
    }

    private static void dropAcknowledgements(List<AfterSync> messages, long replacedFrom) {
        messages.removeIf(
                message -> message instanceof AppendEntriesAccepted accepted && accepted.matchIndex() >= replacedFrom);
    }

    @Override
    public long nanosToDeadline() {
        return diskSpace.nanosToDeadline();
    }

    @Override
    public boolean hasWork() {
        return !writes.isEmpty();
    }
}
