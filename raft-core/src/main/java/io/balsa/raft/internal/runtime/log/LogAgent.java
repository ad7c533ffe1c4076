package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotWork;
import io.balsa.raft.internal.core.message.AfterSync;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageFullException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
            Optional<LogPosition> repair,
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
                    repair,
                    snapshots,
                    entries.subList(run, entries.size()),
                    messagesAfterSync,
                    mustSync);
        }

        /** The part that was written. It has no number, because it is not reported yet. */
        Write upTo(int run) {
            return new Write(0, hardState, repair, snapshots, entries.subList(0, run), List.of(), false);
        }
    }

    private final Storage storage;
    private final Sender sender;
    private final Consumer<Input> consensus;
    private final Probe probe;
    private final ByteBudget unsynced;
    private final DiskSpaceMonitor diskSpace;
    private final Inbox<Write> writes = new Inbox<>();
    private final Inbox<Membership> initialMemberships = new Inbox<>();
    private @Nullable Membership unstoredInitial;
    private List<Write> deferred = List.of(); // while the disk is full; bounded by the core

    private @Nullable List<Write> written; // by prepare, and not yet synced
    private boolean dirty;

    private int taken;

    /** @param freeSpace runs when the disk fills, then at growing intervals */
    public LogAgent(
            Storage storage,
            Sender sender,
            Consumer<Input> consensus,
            Clock clock,
            Probe probe,
            ByteBudget unsynced,
            Runnable freeSpace) {
        super("log");
        this.unsynced = unsynced;
        this.storage = storage;
        this.sender = sender;
        this.consensus = consensus;
        this.probe = probe;
        diskSpace = new DiskSpaceMonitor(storage, clock, freeSpace);
    }

    /** Called by the consensus agent. The core bounds the unsynced bytes. */
    public void write(Ready ready) {
        List<EntryRun> runs = ready.entries();
        assert isAscending(runs) : "the first run must have the lowest index, but the runs are " + runs;
        for (int i = 0; i < runs.size(); i++) {
            unsynced.add(runs.get(i).sizeBytes());
        }
        writes.put(new Write(
                ready.number(),
                ready.hardState(),
                ready.repair(),
                ready.snapshots(),
                ready.entries(),
                ready.messagesAfterSync(),
                ready.mustSync()));
        wake();
    }

    private static boolean isAscending(List<EntryRun> runs) {
        return runs.stream().allMatch(run -> run.firstIndex() >= runs.getFirst().firstIndex());
    }

    /** Stores another initial membership ahead of later writes, if the store is still empty and supports that. */
    public void replaceInitialMembership(Membership initial) {
        initialMemberships.put(initial);
        wake();
    }

    private void release(List<EntryRun> synced) {
        for (int i = 0; i < synced.size(); i++) {
            unsynced.release(synced.get(i).sizeBytes());
        }
    }

    /** Writes as much of what is queued as fits. */
    @Override
    public void prepare() {
        assert written == null : "a duty cycle should have synced the batch that was prepared before";
        written = writeQueued();
    }

    private List<Write> writeQueued() {
        assert !dirty : "the previous batch should be durable before the next one is written";
        List<Write> batch = writes.takeAll();
        taken = batch.size();
        if (!initialMemberships.isEmpty() || unstoredInitial != null) {
            storeInitialMembership();
        }
        if (!deferred.isEmpty()) {
            batch.forEach(this::defer);
            if (!diskSpace.isDue()) {
                return List.of();
            }
            batch = deferred;
            deferred = List.of();
        }
        for (int i = 0; i < batch.size(); i++) {
            Write done = write(batch.get(i));
            dirty |= batch.get(i).mustSync;
            if (!done.isWhole()) {
                batch.subList(i + 1, batch.size()).forEach(this::defer);
                return Stream.concat(batch.stream().limit(i), Stream.of(done)).toList();
            }
        }
        return batch;
    }

    /** On a full disk the node goes on, and a later cycle tries again. */
    private void storeInitialMembership() {
        for (Membership next : initialMemberships.takeAll()) {
            unstoredInitial = next;
            taken++;
        }
        try {
            storage.replaceInitialMembership(Objects.requireNonNull(unstoredInitial));
            unstoredInitial = null;
        } catch (StorageFullException _) {
            // Nothing was changed.
        }
    }

    @Override
    protected int runCycle() {
        List<Write> batch = written == null ? writeQueued() : written;
        written = null;
        int work = taken;
        if (!batch.isEmpty()) {
            syncBatch(batch);
            for (int i = 0; i < batch.size(); i++) {
                release(batch.get(i).entries);
            }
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
        assert deferred.isEmpty() || deferred.getLast().number < write.number
                : "write " + write.number + " should be deferred behind the earlier ones";
        deferred = deferred.isEmpty() ? new ArrayList<>() : deferred;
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
                    : Math.min(first, write.entries.getFirst().firstIndex());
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

    /** Returns the part that was written, and defers the rest. */
    private Write write(Write write) {
        assert deferred.isEmpty() : "write " + write.number + " must not overtake the deferred ones";
        int runs = 0;
        try {
            if (write.hardState.isPresent()) {
                storage.writeHardState(write.hardState.get());
            }
            if (write.repair.isPresent()) {
                writeRepair(write.repair.get());
            }
            if (write.snapshots.install().isPresent()) {
                storage.installSnapshot(write.snapshots.install().get());
            }
            for (; runs < write.entries.size(); runs++) {
                storage.append(write.entries.get(runs));
            }
        } catch (StorageFullException _) {
            defer(write.from(runs));
            return write.upTo(runs);
        }
        if (write.snapshots.compactTo() > 0) {
            storage.compact(write.snapshots.compactTo());
        }
        return write;
    }

    private void writeRepair(LogPosition target) {
        if (target.equals(LogPosition.ZERO)) {
            storage.finishRepair();
        } else {
            storage.beginRepair(target);
        }
    }

    private void reportDurable(List<Write> batch) {
        long last = 0;
        for (int i = 0; i < batch.size(); i++) {
            Write write = batch.get(i);
            assert write.isWhole() || i == batch.size() - 1 : "only the last write of a batch may be partial";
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
        List<AfterSync> messages = batch.size() == 1 ? batch.getFirst().messagesAfterSync : validMessages(batch);
        for (int i = 0; i < messages.size(); i++) {
            sender.send(messages.get(i));
        }
        if (!messages.isEmpty()) {
            sender.flush();
        }
        for (int i = batch.size() - 1; i >= 0; i--) {
            if (batch.get(i).mustSync) {
                assert dirty && batch.get(i).isWhole()
                        : "only a whole write that this cycle has synced may be reported";
                consensus.accept(new Input.Persisted(batch.get(i).number));
                return;
            }
        }
    }

    /** Drops messages that a later write in the batch invalidated: of an older term, or for overwritten entries. */
    private static List<AfterSync> validMessages(List<Write> batch) {
        List<AfterSync> messages = new ArrayList<>();
        for (Write write : batch) {
            if (!messages.isEmpty()) {
                dropInvalidatedBy(write, messages);
            }
            messages.addAll(write.messagesAfterSync);
        }
        return messages;
    }

    private static void dropInvalidatedBy(Write write, List<AfterSync> messages) {
        write.hardState.ifPresent(hardState -> messages.removeIf(message -> message.term() < hardState.currentTerm()));
        write.snapshots
                .install()
                .map(SnapshotInfo::index)
                .ifPresent(index -> dropAcknowledgements(messages, index + 1));
        if (!write.entries.isEmpty()) {
            dropAcknowledgements(messages, write.entries.getFirst().firstIndex());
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
        return !writes.isEmpty() || !initialMemberships.isEmpty();
    }
}
