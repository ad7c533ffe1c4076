package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.LoadPermits;
import io.balsa.raft.internal.runtime.agent.LoadedRuns;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads entries and snapshot chunks from storage, and scrubs it, so that other agents do not block on reads. Each
 * follower and the apply agent have at most one request pending. This agent also writes the commit record.
 *
 * <p>The size of an entry is known only after it is read. An oversized entry for which no {@linkplain LoadPermits permit} is free is
 * therefore dropped, and read again once there is one. That way ordinary loads never wait for a permit.
 */
public final class LoadAgent extends AbstractAgent {

    private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Storage storage;
    private final Clock clock;
    private final long checkIntervalNanos;
    private final SnapshotChunkReader chunks;
    private final Scrubber scrubber;
    private final CorruptEntries corruptEntries;
    private final Inbox<Runnable> reads = new Inbox<>();
    private final Inbox<Receivers> receivers = new Inbox<>();
    private final CommitRecorder recorder;
    private final LoadPermits permits;
    private final NodeLog log;
    private long nextCheckNanos;
    private volatile boolean holdsSnapshots;

    private record Receivers(Set<NodeId> followers, long baseIndex) {}

    /**
     * Creates the agent.
     *
     * @param snapshot requests a snapshot to replace corrupt data
     * @param maxCheckInterval the longest that a deleted store may go unnoticed; empty if the host checks it
     */
    public LoadAgent(
            SnapshotPublisher publisher,
            Storage storage,
            Clock clock,
            Runnable snapshot,
            CorruptEntries corruptEntries,
            CommitRecorder recorder,
            LoadPermits permits,
            Optional<Duration> maxCheckInterval) {
        super("load");
        this.storage = storage;
        this.corruptEntries = corruptEntries;
        this.clock = clock;
        this.recorder = recorder;
        this.permits = permits;
        this.log = publisher.log();
        this.checkIntervalNanos = maxCheckInterval
                .map(interval -> Math.min(MAX_CHECK_INTERVAL_NANOS, interval.toNanos()))
                .orElse(Long.MAX_VALUE / 4);
        this.nextCheckNanos = clock.nanoTime() + checkIntervalNanos;
        this.scrubber = new Scrubber(publisher, storage, clock, snapshot);
        this.chunks = new SnapshotChunkReader(storage, (unreadable, failure) -> {
            if (publisher.onUnreadable(unreadable, failure)) {
                snapshot.run();
            }
        });
    }

    /**
     * Hands the entries to {@code reader}, on the load agent's thread. Called by any agent.
     *
     * @param isWanted whether the storage must still have them; asked on the load agent's thread
     */
    public void load(long from, long to, int maxBytes, BooleanSupplier isWanted, Consumer<LoadedRuns> reader) {
        queue(() -> deliver(Optional.empty(), () -> read(from, to, maxBytes, isWanted), reader, Optional.empty()));
    }

    /**
     * Loads entries for a follower. If they are unreadable, {@code reader} receives none, and the follower gets a
     * snapshot instead.
     */
    public void loadForFollower(Load.Entries load, BooleanSupplier isWanted, Consumer<LoadedRuns> reader) {
        queue(() ->
                deliver(Optional.of(load.follower()), () -> readForFollower(load, isWanted), reader, Optional.empty()));
    }

    /** Passes a chunk to {@code reader} on this agent's thread; empty if it is unreadable. */
    public void load(Load.Chunk chunk, Consumer<Optional<ByteBuffer>> reader) {
        queue(() -> reader.accept(chunks.read(chunk)));
    }

    /** Runs a read of the storage on this agent's thread. The caller bounds the reads that wait. */
    public void queue(Runnable read) {
        reads.put(read);
        wake();
    }

    /** Closes the snapshots that none of these followers is still receiving. */
    public void retainSnapshotsFor(Supplier<List<PeerProgress>> followers, long baseIndex) {
        if (holdsSnapshots) {
            Set<NodeId> ids = followers.get().stream()
                    .filter(PeerProgress::receivesSnapshot)
                    .map(PeerProgress::id)
                    .collect(Collectors.toUnmodifiableSet());
            receivers.put(new Receivers(ids, baseIndex));
            wake();
        }
    }

    /** Scrubs again after the storage said that there is nothing to scrub. Called by any thread. */
    public void resumeScrubbing() {
        scrubber.resume();
        wake();
    }

    @Override
    protected int runCycle() {
        if (clock.nanoTime() - nextCheckNanos >= 0) {
            storage.checkIntact();
            recorder.save();
            nextCheckNanos = clock.nanoTime() + checkIntervalNanos;
        }
        List<Receivers> updates = receivers.takeAll();
        if (!updates.isEmpty()) {
            Receivers latest = updates.getLast();
            chunks.closeAllBut(latest.followers, latest.baseIndex);
        }
        List<Runnable> batch = reads.takeAll();
        for (Runnable read : batch) {
            read.run();
            onProgress();
        }
        holdsSnapshots = !chunks.isEmpty();
        return batch.size() + updates.size() + scrubber.work();
    }

    /** Passes on either the runs before the first oversized one, or that run alone with a permit. */
    private void deliver(
            Optional<NodeId> follower,
            Supplier<List<EntryRun>> read,
            Consumer<LoadedRuns> reader,
            Optional<LoadPermits.Permit> granted) {
        List<EntryRun> runs = read.get();
        if (runs.isEmpty() || !permits.isNeededFor(runs.getFirst())) {
            granted.ifPresent(LoadPermits.Permit::release);
            reader.accept(LoadedRuns.ordinary(beforeOversized(runs)));
            return;
        }
        Optional<LoadPermits.Permit> permit = granted.or(() -> permits.acquire(
                new LoadPermits.Claim(this, follower),
                later -> queue(() -> deliver(follower, read, reader, Optional.of(later)))));
        if (permit.isPresent()) {
            reader.accept(new LoadedRuns(List.of(runs.getFirst()), permit));
        }
    }

    private List<EntryRun> beforeOversized(List<EntryRun> runs) {
        for (int i = 1; i < runs.size(); i++) {
            if (permits.isNeededFor(runs.get(i))) {
                return List.copyOf(runs.subList(0, i));
            }
        }
        return runs;
    }

    private List<EntryRun> read(long from, long to, int maxBytes, BooleanSupplier isWanted) {
        try {
            return storage.read(from, to, maxBytes);
        } catch (StorageException e) {
            if (isWanted.getAsBoolean()) {
                throw e;
            }
            return List.of(); // truncated by a new leader, or compacted
        }
    }

    private List<EntryRun> readForFollower(Load.Entries load, BooleanSupplier isWanted) {
        try {
            return read(load.fromIndex(), load.toIndex(), load.maxBytes(), isWanted);
        } catch (StorageException _) {
            return readFirst(load, isWanted);
        }
    }

    /** Finds the unreadable entry by serving those before it one at a time. */
    private List<EntryRun> readFirst(Load.Entries load, BooleanSupplier isWanted) {
        try {
            return storage.read(load.fromIndex(), load.toIndex(), 1);
        } catch (StorageException e) {
            if (isWanted.getAsBoolean() && !corruptEntries.replace(load.fromIndex(), e)) {
                throw e;
            }
            return List.of();
        }
    }

    @Override
    public long nanosToDeadline() {
        return Math.min(scrubber.nanosToDeadline(), Math.max(0, nextCheckNanos - clock.nanoTime()));
    }

    @Override
    public boolean hasWork() {
        return !reads.isEmpty() || !receivers.isEmpty();
    }

    @Override
    protected void end() {
        permits.releaseAll(this);
        recorder.close(log);
        chunks.closeAllBut(Set.of(), 0);
        holdsSnapshots = false;
    }
}
