package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes local snapshots, received chunks and exports. They share a thread because the storage allows one open sink. A
 * disk error fails only the snapshot, unless it leaves the storage unusable.
 */
public final class SnapshotAgent extends AbstractAgent {

    /** What a snapshot of this server covers. */
    public record Label(LogPosition last, long membershipIndex, Membership membership) {}

    /** The snapshot, or the reason it failed. */
    public record Result(Optional<SnapshotInfo> info, Optional<Exception> failure) {}

    /**
     * A captured state to write.
     *
     * @param whenDone receives the result on this agent's thread
     * @param trailingEntries how many covered entries stay in the log, given the snapshot's size
     * @param backup where to write it instead of the storage
     */
    public record Capture(
            Label label,
            List<SnapshotContent.Captured> sections,
            SnapshotWriter view,
            Consumer<Result> whenDone,
            LongUnaryOperator trailingEntries,
            Optional<SnapshotSink> backup) {}

    /**
     * A captured state that is written only to see whether that fails.
     *
     * @param whenDone receives the failure on this agent's thread
     */
    public record Discarded(SnapshotWriter view, BooleanSupplier isAbandoned, Consumer<Optional<Exception>> whenDone) {}

    private final Storage storage;
    private final boolean compress;
    private final Consumer<Input> consensus;
    private final SnapshotPublisher publisher;
    private final SnapshotReceiver receiver;
    private final Probe probe;
    private final Inbox<Capture> captures = new Inbox<>();
    private final Inbox<Discarded> discards = new Inbox<>();
    private final Inbox<SnapshotExport> newExports = new Inbox<>();
    private Optional<SnapshotExport> export = Optional.empty();
    private volatile @Nullable Runnable trial;
    private volatile boolean cancelled;
    private volatile boolean stopped;

    public SnapshotAgent(
            Storage storage,
            boolean compress,
            Consumer<Input> consensus,
            SnapshotPublisher publisher,
            SnapshotReceiver receiver,
            Probe probe) {
        super("snapshot");
        this.storage = storage;
        this.compress = compress;
        this.consensus = consensus;
        this.publisher = publisher;
        this.receiver = receiver;
        this.probe = probe;
    }

    /** Queues a capture. Called by the apply agent, one at a time. */
    public void take(Capture capture) {
        captures.put(capture);
        afterRequest();
    }

    /** Queues a capture that is not stored. Called by the apply agent, in place of {@link #take}. */
    public void discard(Discarded capture) {
        discards.put(capture);
        afterRequest();
    }

    /** Queues a leader's chunk. Called by the consensus agent, one at a time. */
    public void store(InstallSnapshot chunk) {
        receiver.put(chunk);
        wake();
    }

    /**
     * Queues a chunk of a rejected snapshot's replacement. Called by the consensus agent, one at a time.
     *
     * @param whenStored receives, on this agent's thread, the offset of the next chunk; empty if the transfer has ended
     */
    public void store(SnapshotChunk chunk, Consumer<OptionalLong> whenStored) {
        receiver.put(new SnapshotReceiver.Fetched(chunk, whenStored));
        wake();
    }

    /** Lets the core send this snapshot to followers, and compact the log up to it. Called by any thread. */
    public void announce(SnapshotInfo snapshot, LongUnaryOperator trailingEntries) {
        consensus.accept(new Input.SnapshotTaken(
                snapshot, trailingEntries.applyAsLong(snapshot.sizeBytes()), publisher.corruptIndex()));
    }

    /** Called by any thread; there is one at a time. */
    public void export(SnapshotExport wanted) {
        newExports.put(wanted);
        afterRequest();
    }

    /** Queues the trial of a migration, in place of an abandoned one. The database stays open until this agent has ended. */
    public void runTrial(Runnable next) {
        var _ = exchangeTrial(next);
        wake();
    }

    private synchronized @Nullable Runnable exchangeTrial(@Nullable Runnable next) {
        Runnable previous = trial;
        trial = next;
        return previous;
    }

    private void afterRequest() {
        if (stopped) {
            failQueued();
        } else {
            wake();
        }
    }

    /** The node is about to stop: what is being written is not worth waiting for. Called by any thread. */
    public void cancel() {
        cancelled = true;
    }

    @Override
    protected int runCycle() {
        int work = receiver.work();
        Runnable due = exchangeTrial(null);
        if (due != null) {
            due.run();
            work++;
        }
        for (Capture capture : captures.takeAll()) {
            Result result = writeOrReport(capture);
            capture.whenDone.accept(result);
            if (result.failure.isPresent() && !cancelled) {
                storage.checkIntact(); // no retry can succeed after a failed sync, so the node stops
            }
            work++;
        }
        for (Discarded capture : discards.takeAll()) {
            capture.whenDone.accept(writeNowhere(capture));
            work++;
        }
        return work + exportSome();
    }

    // --- local snapshots ---

    /** Reports a result even if the write kills the agent. */
    private Result writeOrReport(Capture capture) {
        try {
            return write(capture);
        } catch (Throwable e) {
            capture.whenDone.accept(new Result(
                    Optional.empty(), Optional.of(new IOException("the node failed while writing the snapshot"))));
            throw e;
        }
    }

    private Result write(Capture capture) {
        try {
            checkCancelled(); // a stopping node does not start the writer
            if (receiver.isFetching()) {
                throw new IOException("a peer's snapshot is arriving to replace this node's corrupt one");
            }
            receiver.pause();
            if (capture.backup.isPresent()) {
                try (SnapshotSink sink = capture.backup.get()) {
                    fill(sink, capture);
                    return new Result(Optional.of(sink.commit()), Optional.empty());
                }
            }
            Label label = capture.label;
            probe.onSnapshotBegun(label.last);
            SnapshotInfo info;
            try (SnapshotSink sink = storage.beginSnapshot(label.last, label.membershipIndex, label.membership)) {
                fill(sink, capture);
                info = publisher.publish(sink);
            }
            publisher.onProvedGood(info);
            publisher.log().info("taken: {}", info);
            probe.onSnapshot(Probe.SnapshotStage.TAKEN, info);
            announce(info, capture.trailingEntries);
            return new Result(Optional.of(info), Optional.empty());
        } catch (IOException | StorageException e) {
            if (!cancelled && capture.backup.isEmpty()) { // cancellation at shutdown is not a failure
                probe.onSnapshotFailed(e);
            }
            return new Result(Optional.empty(), Optional.of(e));
        } finally {
            close(capture.view);
        }
    }

    private void fill(SnapshotSink sink, Capture capture) throws IOException {
        if (capture.view instanceof FileSet set) {
            SnapshotFile.Progress progress = this::checkCancelled;
            set.writing()
                    .run(() -> sink.writeFiles(
                            SnapshotContent.files(capture.sections, set.capture(), progress), progress));
        } else {
            write(capture, new SnapshotStreams.Output(sink, this::checkCancelled));
        }
    }

    /** Called as the snapshot is written, which shows that a long one is progressing. */
    private void checkCancelled() throws IOException {
        onProgress();
        if (cancelled) {
            throw new IOException("the node is being closed");
        }
    }

    private void write(Capture capture, SnapshotStreams.Output out) throws IOException {
        try {
            SnapshotContent.write(out, compress, capture.sections, capture.view);
        } catch (IOException | RuntimeException e) {
            out.rethrowUnexpected();
            throw e instanceof IOException io ? io : new IOException("the state machine could not write it: " + e, e);
        }
        out.finish();
    }

    private Optional<Exception> writeNowhere(Discarded capture) {
        try {
            capture.view.writeTo(new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    write(new byte[0], 0, 0);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    checkCancelled();
                    if (capture.isAbandoned.getAsBoolean()) {
                        throw new IOException("the trial was abandoned");
                    }
                }
            });
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(e);
        } finally {
            close(capture.view);
        }
    }

    /** An exception from the application's writer must not stop the node. */
    private void close(SnapshotWriter view) {
        try {
            view.close();
        } catch (RuntimeException e) {
            publisher.logFailure("close the state machine's snapshot writer", e);
        }
    }

    // --- exports ---

    /** Writes one chunk per cycle, so that other work can interleave. */
    private int exportSome() {
        if (export.isEmpty()) {
            export = newExports.takeAll().stream().findFirst();
        }
        if (export.isEmpty()) {
            return 0;
        }
        if (export.get().writeSome()) {
            export = Optional.empty();
        }
        return 1;
    }

    @Override
    public boolean hasWork() {
        return !captures.isEmpty()
                || !discards.isEmpty()
                || !newExports.isEmpty()
                || export.isPresent()
                || receiver.hasWork()
                || trial != null;
    }

    /** The previous snapshot is the only estimate of the next one's size. */
    @Override
    public long nextSnapshotBytes() {
        if (trial != null || !discards.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return captures.isEmpty() ? 0 : publisher.newestBytes();
    }

    @Override
    public long nanosToDeadline() {
        return receiver.nanosToDeadline();
    }

    @Override
    protected void end() {
        stopped = true;
        receiver.pause();
        export.ifPresent(SnapshotExport::stop);
        failQueued();
    }

    private void failQueued() {
        for (Capture capture : captures.takeAll()) {
            close(capture.view);
            capture.whenDone.accept(new Result(Optional.empty(), Optional.of(new IOException("the node has stopped"))));
        }
        discards.takeAll().forEach(capture -> close(capture.view));
        newExports.takeAll().forEach(SnapshotExport::stop);
    }
}
