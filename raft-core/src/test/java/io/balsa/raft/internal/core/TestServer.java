package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AfterSync;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A core with a disk that syncs only on request. It handles each {@link Ready} as the runtime does, and checks that no
 * message is sent before the state it depends on is durable (section 3.8).
 */
public final class TestServer {

    private final NodeId self;
    private final CoreSettings settings;
    private final Membership initialMembership;
    private TestDisk durable;
    private TestDisk written;
    private RaftCore core;
    private long nowNanos;
    private final Deque<Ready> unsynced = new ArrayDeque<>();
    private List<Message> sent = new ArrayList<>();
    private List<CoreEvent> coreEvents = new ArrayList<>();
    private List<Load> loads = new ArrayList<>();
    private List<InstallSnapshot> chunks = new ArrayList<>();
    private final TestSnapshots received = new TestSnapshots();
    private long reportedCommitIndex;

    /** Starts a server from {@code disk}. */
    public TestServer(NodeId self, CoreSettings settings, Membership initialMembership, TestDisk disk, long seed) {
        this.self = self;
        this.settings = settings;
        this.initialMembership = initialMembership;
        durable = disk;
        core = newCore(seed);
        written = durable.copy();
    }

    private RaftCore newCore(long seed) {
        StoredState stored = durable.stored(self, initialMembership);
        reportedCommitIndex = stored.snapshot().map(SnapshotInfo::index).orElse(0L);
        return new RaftCore(self, settings, stored, new Random(seed), nowNanos);
    }

    // --- inputs ---

    /** Passes an input to the core. Its output stays pending until {@link #processReadies}. */
    public void step(Input input) {
        core.step(input);
    }

    /** Passes an input to the core, and does all resulting work that needs no disk. */
    public void handle(Input input) {
        step(input);
        processReadies();
    }

    /** Handles a message. */
    public void receive(Message message) {
        handle(new Input.Received(message));
    }

    /** Advances the clock. */
    public void advanceTime(long nanos) {
        nowNanos += nanos;
        handle(new Input.TimePassed(nowNanos));
    }

    /** Sets the clock for the next restart. */
    void setClock(long now) {
        nowNanos = now;
    }

    /** Advances the clock to the core's next deadline. */
    public void advanceToDeadline() {
        advanceTime(Math.max(0, core.nextDeadlineNanos() - nowNanos));
    }

    /** Advances the clock through this many deadlines. */
    public void advanceDeadlines(int count) {
        for (int i = 0; i < count; i++) {
            advanceToDeadline();
        }
    }

    /** Restarts, losing everything that is not durable. */
    public void restartWithSeed(long seed) {
        unsynced.clear();
        received.forget();
        sent = new ArrayList<>();
        loads = new ArrayList<>();
        chunks = new ArrayList<>();
        coreEvents = new ArrayList<>();
        core = newCore(seed);
        written = durable.copy();
    }

    /** Restarts with an empty disk. */
    public void restartWiped(long newStoreId, long seed) {
        durable = new TestDisk(LogPosition.ZERO);
        durable.storeId(newStoreId);
        restartWithSeed(seed);
        core.recall(CommitRecord.NONE, /* isNewStore= */ true);
    }

    /** Restarts after losing the entries from this index on to corruption. */
    public void restartCorrupted(long fromIndex, long seed) {
        durable.corruptFrom(fromIndex);
        restartWithSeed(seed);
    }

    /** Like {@link #restartCorrupted}, but without a record of where the log ended. */
    public void restartWithUnknownLoss(long fromIndex, long seed) {
        durable.corruptWithUnknownEnd(fromIndex);
        restartWithSeed(seed);
    }

    // --- the runtime's part ---

    /** Takes all Readies, and does the work that needs no disk. */
    public void processReadies() {
        while (core.hasReady()) {
            Ready ready = core.takeReady();
            sent.addAll(ready.messages());
            write(ready, written);
            ready.snapshots().chunk().ifPresent(chunks::add);
            loads.addAll(ready.loads());
            coreEvents.addAll(ready.coreEvents());
            checkCommitted(ready);
            if (ready.mustSync() || !unsynced.isEmpty()) {
                unsynced.add(ready);
            } else {
                ready.messagesAfterSync().forEach(this::checkDurableAndSend);
            }
        }
    }

    private static void write(Ready ready, TestDisk disk) {
        ready.snapshots().install().ifPresent(disk::install);
        ready.hardState().ifPresent(disk::write);
        ready.repair().ifPresent(disk::repairTo);
        ready.entries().forEach(disk::write);
        disk.compactTo(ready.snapshots().compactTo());
    }

    /** Makes all pending writes durable in one sync. */
    public void sync() {
        sync(unsynced.size());
    }

    /** Makes the oldest {@code count} pending Readies durable in one sync. */
    public void sync(int count) {
        List<Ready> batch = new ArrayList<>();
        for (int i = 0; i < count && !unsynced.isEmpty(); i++) {
            batch.add(unsynced.remove());
        }
        if (batch.isEmpty()) {
            return;
        }
        batch.forEach(ready -> write(ready, durable));
        for (int i = 0; i < batch.size(); i++) {
            long overwrittenFrom = lowestIndexWritten(batch.subList(i + 1, batch.size()));
            for (AfterSync message : batch.get(i).messagesAfterSync()) {
                if (isStillValid(message, overwrittenFrom, durable)) {
                    checkDurableAndSend(message);
                }
            }
        }
        handle(new Input.Persisted(batch.get(batch.size() - 1).number()));
    }

    /** Whether a message that waited for a sync may still be sent: see {@link Ready}. */
    public static boolean isStillValid(AfterSync message, long overwrittenFrom, TestDisk durable) {
        boolean overwritten =
                message instanceof AppendEntriesAccepted accepted && accepted.matchIndex() >= overwrittenFrom;
        return !overwritten && message.term() >= durable.hardState().currentTerm();
    }

    /** The lowest index that these Readies write; {@link Long#MAX_VALUE} if they have no entries. */
    public static long lowestIndexWritten(List<Ready> readies) {
        long first = Long.MAX_VALUE;
        for (Ready ready : readies) {
            for (EntryRun run : ready.entries()) {
                first = Math.min(first, run.firstIndex());
            }
        }
        return first;
    }

    /** Answers all loads from the disk. */
    public void completeLoads() {
        List<Load> pending = loads;
        loads = new ArrayList<>();
        for (Load load : pending) {
            if (load instanceof Load.Entries entries) {
                List<EntryRun> runs = durable.read(entries.fromIndex(), entries.toIndex(), entries.maxBytes());
                handle(new Input.Loaded(load.follower(), runs));
            } else if (load instanceof Load.Chunk chunk) {
                handle(new Input.ChunkLoaded(chunk, TestSnapshots.read(durable, chunk)));
            }
        }
    }

    /** Takes a snapshot at this index. */
    public void takeSnapshot(long index, long sizeBytes) {
        MembershipHistory.IndexedMembership inEffect = core.log().membershipAsOf(index);
        int checksum = (int) (self.value() * 1_000 + sizeBytes); // differs between servers
        SnapshotInfo snapshot = new SnapshotInfo(
                new LogPosition(index, core.termAt(index)),
                inEffect.index(),
                inEffect.membership(),
                sizeBytes,
                checksum);
        addSnapshot(snapshot, written.prefixHashAt(index));
        handle(new Input.SnapshotTaken(snapshot, settings.options().trailingEntries(), 0));
    }

    private void addSnapshot(SnapshotInfo snapshot, long prefixHash) {
        durable.add(snapshot, prefixHash);
        written.add(snapshot, prefixHash);
    }

    /** Stores the received snapshot chunks, and reports each to the core. */
    public void storeChunks() {
        List<InstallSnapshot> pending = chunks;
        chunks = new ArrayList<>();
        for (InstallSnapshot chunk : pending) {
            SnapshotInfo snapshot = chunk.snapshot();
            long stored = received.store(chunk);
            if (stored == snapshot.sizeBytes()) {
                addSnapshot(snapshot, received.finish());
                handle(new Input.SnapshotReceived(snapshot));
            } else {
                handle(new Input.ChunkStored(snapshot, stored));
            }
        }
    }

    // --- invariants ---

    /** Whether the state that a message reports is on its sender's disk. */
    public static boolean isDurable(AfterSync message, TestDisk durable) {
        HardState onDisk = durable.hardState();
        if (message instanceof RequestVoteReply reply && reply.granted()) {
            return onDisk.equals(new HardState(reply.term(), Optional.of(reply.to())));
        }
        if (message instanceof RequestVote request) {
            return onDisk.equals(new HardState(request.term(), Optional.of(request.from())));
        }
        return message.term() <= onDisk.currentTerm()
                && (!(message instanceof AppendEntriesAccepted accepted)
                        || accepted.matchIndex() <= durable.lastIndex());
    }

    private void checkDurableAndSend(AfterSync message) {
        if (!isDurable(message, durable)) {
            throw new AssertionError(
                    message + " is sent but the disk has " + durable.hardState() + ", " + durable.terms());
        }
        sent.add(message);
    }

    private void checkCommitted(Ready ready) {
        for (EntryRun run : ready.committed()) {
            long first = Math.max(run.firstIndex(), written.baseIndex() + 1);
            for (long index = first; index <= Math.min(run.lastIndex(), ready.commitIndex()); index++) {
                if (!run.entry(index).equals(written.entry(index))) {
                    throw new AssertionError("committed " + run + " differs from the log at " + index);
                }
            }
        }
        if (ready.snapshots().install().isPresent()) {
            reportedCommitIndex = ready.snapshots().install().get().index();
        }
        if (ready.commitIndex() < reportedCommitIndex) {
            throw new AssertionError("the commit index went back from " + reportedCommitIndex);
        }
        if (!ready.committed().isEmpty()) {
            List<EntryRun> runs = ready.committed();
            if (runs.get(runs.size() - 1).lastIndex() < ready.commitIndex()
                    || ready.commitIndex() == reportedCommitIndex) {
                throw new AssertionError(runs + " are returned as committed, but the commit index moved from "
                        + reportedCommitIndex + " to " + ready.commitIndex());
            }
        }
        reportedCommitIndex = ready.commitIndex();
    }

    // --- state and output ---

    public RaftCore core() {
        return core;
    }

    public NodeId self() {
        return self;
    }

    /** The state that would survive a crash. */
    public TestDisk durable() {
        return durable;
    }

    /** The state including writes that are not yet durable. */
    public TestDisk written() {
        return written;
    }

    /** The highest commit index that the core has reported. */
    public long reportedCommitIndex() {
        return reportedCommitIndex;
    }

    /** Whether any write is pending. */
    public boolean hasPendingWrites() {
        return !unsynced.isEmpty();
    }

    /** Whether any pending Ready has something to write. The others only keep their place in the queue. */
    boolean needsSync() {
        return unsynced.stream().anyMatch(Ready::mustSync);
    }

    /** How many Readies wait for the disk. */
    public int pendingWrites() {
        return unsynced.size();
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Takes the messages sent since the last call. */
    public List<Message> takeSent() {
        List<Message> taken = sent;
        sent = new ArrayList<>();
        return taken;
    }

    /** Takes the sent messages of one kind, and discards the others. */
    public <T extends Message> List<T> takeSent(Class<T> kind) {
        return takeSent().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Takes the core events emitted since the last call. */
    public List<CoreEvent> takeCoreEvents() {
        List<CoreEvent> taken = coreEvents;
        coreEvents = new ArrayList<>();
        return taken;
    }

    Membership initialMembership() {
        return initialMembership;
    }

    /** The pending loads. */
    public List<Load> loads() {
        return List.copyOf(loads);
    }
}
