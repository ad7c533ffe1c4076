package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Assembles a leader's snapshot from chunks (figure 5.3), on the snapshot thread. A partial snapshot survives restarts,
 * and any leader with the same snapshot resumes it. The replacement of a rejected snapshot is assembled in the same way.
 */
public final class SnapshotReceiver {

    /** Delays the reply after a disk error, to slow the leader's retries. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    // A failure discards the partial snapshot. If failures recur, the pause grows to a multiple of the time that was
    // wasted.
    private static final int MAX_DOUBLINGS = 4;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The storage keeps one partial snapshot. A transfer has priority over the next until it has stalled for this long. */
    private static final long PRIORITY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Storage storage;
    private final Consumer<Input> consensus;
    private final SnapshotPublisher publisher;
    private final Clock clock;
    private final Probe probe;
    private final Inbox<InstallSnapshot> chunks = new Inbox<>();
    private final Inbox<Fetched> fetched = new Inbox<>();
    private OptionalLong leaderChunkNanos = OptionalLong.empty(); // while a leader's snapshot is incomplete
    private OptionalLong fetchedChunkNanos = OptionalLong.empty();
    private Optional<Receiving> receiving = Optional.empty();
    private Optional<Input> delayedReply = Optional.empty();
    private long replyNanos;
    private long transferNanos; // since the last failure, without interruptions
    private int failures; // since the last snapshot that was received

    private record Receiving(SnapshotInfo snapshot, SnapshotSink sink) {}

    /** @param whenStored receives the offset of the next chunk; empty if no chunk of this snapshot is needed */
    record Fetched(SnapshotChunk chunk, Consumer<OptionalLong> whenStored) {}

    public SnapshotReceiver(
            Storage storage, Consumer<Input> consensus, SnapshotPublisher publisher, Clock clock, Probe probe) {
        this.storage = storage;
        this.consensus = consensus;
        this.publisher = publisher;
        this.clock = clock;
        this.probe = probe;
    }

    void put(InstallSnapshot chunk) {
        chunks.put(chunk);
    }

    void put(Fetched chunk) {
        fetched.put(chunk);
    }

    int work() {
        int work = 0;
        if (delayedReply.isPresent() && clock.nanoTime() - replyNanos >= 0) {
            consensus.accept(delayedReply.get());
            delayedReply = Optional.empty();
            work++;
        }
        for (InstallSnapshot chunk : chunks.takeAll()) {
            store(chunk);
            work++;
        }
        for (Fetched part : fetched.takeAll()) {
            part.whenStored.accept(store(part.chunk));
            work++;
        }
        return work;
    }

    boolean hasWork() {
        return !chunks.isEmpty() || !fetched.isEmpty();
    }

    long nanosToDeadline() {
        return delayedReply.isPresent() ? Math.max(0, replyNanos - clock.nanoTime()) : Long.MAX_VALUE;
    }

    /** Closes the sink but keeps the partial snapshot. */
    void pause() {
        receiving.ifPresent(open -> close(open.sink));
        receiving = Optional.empty();
    }

    private void store(InstallSnapshot chunk) {
        SnapshotInfo snapshot = chunk.snapshot();
        long nowNanos = clock.nanoTime();
        if (receiving.isPresent() && chunk.data().size() > 0) {
            transferNanos += Math.min(PAUSE_NANOS, nowNanos - leaderChunkNanos.orElse(nowNanos));
        }
        leaderChunkNanos = OptionalLong.of(nowNanos);
        long offset = 0;
        try {
            SnapshotSink sink = sinkOf(snapshot);
            offset = sink.position();
            write(sink, chunk.offset(), chunk.data());
            offset = sink.position();
            consensus.accept(offset == snapshot.sizeBytes() ? commit(sink) : new Input.ChunkStored(snapshot, offset));
        } catch (DamagedSnapshotException e) {
            publisher.onReceiveFailed(snapshot, e);
            pause();
            delayReply(new Input.ChunkStored(snapshot, 0));
        } catch (StorageException e) {
            storage.checkIntact(); // no retry can succeed after a failed sync, so the node stops
            publisher.onReceiveFailed(snapshot, e);
            pause();
            delayReply(new Input.ChunkStored(snapshot, offset));
        }
    }

    private OptionalLong store(SnapshotChunk chunk) {
        SnapshotInfo snapshot = chunk.snapshot();
        if (isRecent(leaderChunkNanos)
                || publisher
                        .rejected()
                        .filter(own -> own.index() <= snapshot.index())
                        .isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            SnapshotSink sink = sinkOf(snapshot);
            write(sink, chunk.offset(), chunk.data());
            if (sink.position() < snapshot.sizeBytes()) {
                fetchedChunkNanos = OptionalLong.of(clock.nanoTime());
                return OptionalLong.of(sink.position());
            }
            publisher.log().info("fetched from node {}: {}", chunk.from().value(), publisher.publish(sink));
            probe.onSnapshot(Probe.SnapshotStage.RECEIVED, snapshot);
        } catch (StorageException e) {
            storage.checkIntact(); // no retry can succeed after a failed sync, so the node stops
            publisher.logFailure(
                    "store the " + snapshot + " of node " + chunk.from().value() + " (will retry)", e);
        }
        pause();
        return OptionalLong.empty();
    }

    /** Writes the part of the data that the sink needs next. After skipping a file, the sink may be in the middle of a chunk. */
    private static void write(SnapshotSink sink, long offset, SnapshotBytes data) {
        long known = sink.position() - offset;
        if (known >= 0 && known < data.size()) {
            sink.write(data.buffer().position((int) known).slice());
        }
    }

    /** Whether a replacement is arriving, which a local snapshot would set back. */
    boolean isFetching() {
        return publisher.rejected().isPresent() && isRecent(fetchedChunkNanos);
    }

    private boolean isRecent(OptionalLong nanos) {
        return nanos.isPresent() && clock.nanoTime() - nanos.getAsLong() < PRIORITY_NANOS;
    }

    private void delayReply(Input reply) {
        delayedReply = Optional.of(reply);
        long pauseNanos = failures == 0 ? 0 : Math.min(MAX_PAUSE_NANOS, transferNanos << failures);
        replyNanos = clock.nanoTime() + Math.max(PAUSE_NANOS, pauseNanos);
        failures = Math.min(MAX_DOUBLINGS, failures + 1);
        transferNanos = 0;
    }

    private SnapshotSink sinkOf(SnapshotInfo snapshot) {
        if (receiving.isEmpty() || !receiving.get().snapshot.equals(snapshot)) {
            pause();
            receiving = Optional.of(new Receiving(snapshot, storage.receiveSnapshot(snapshot)));
        }
        return receiving.get().sink;
    }

    private Input commit(SnapshotSink sink) {
        SnapshotInfo snapshot = publisher.publish(sink);
        pause();
        leaderChunkNanos = OptionalLong.empty();
        transferNanos = 0;
        failures = 0;
        publisher.log().info("received: {}", snapshot);
        probe.onSnapshot(Probe.SnapshotStage.RECEIVED, snapshot);
        return new Input.SnapshotReceived(snapshot);
    }

    private void close(SnapshotSink sink) {
        try {
            sink.close();
        } catch (StorageException e) {
            publisher.logFailure("close a partial snapshot", e);
        }
    }
}
