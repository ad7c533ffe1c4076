package io.balsa.raft.runtime.state;

import io.balsa.raft.Divergence;
import io.balsa.raft.storage.EntryRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The rolling hash of applied entries and their results, reported at each checkpoint. Apply thread only. */
public final class ResultHashes {

    private static final ByteBuffer NO_PAYLOADS = ByteBuffer.allocate(0);

    private final int interval;
    private final Quarantine quarantine;
    private final Consumer<Checkpoint> checkpoints;
    private @Nullable HashWindow window; // null if hashing is switched off
    private @Nullable EntryRun run; // the run that is being hashed
    private ByteBuffer payloads = NO_PAYLOADS; // a reusable view of the current run, positioned on each payload in turn
    private long lastCheckpoint;
    private long lastCheckpointHash;

    /** The hashes that a durable state machine stores. {@code checkpoint} is 0 if none is known. */
    public record Saved(long lastHash, long checkpoint, long checkpointHash) {}

    /** @param interval entries between checkpoints; 0 disables hashing */
    public ResultHashes(int interval, Quarantine quarantine, Consumer<Checkpoint> checkpoints) {
        this.interval = interval;
        this.quarantine = quarantine;
        this.checkpoints = checkpoints;
        this.window = interval == 0 ? null : HashWindow.atStart(interval);
    }

    /**
     * An entry was applied.
     *
     * @param result empty if entries of this kind have none
     */
    public void add(EntryRun run, long index, byte[] result) {
        HashWindow hashes = window;
        if (hashes == null) {
            return;
        }
        hashes.add(index, run.kind().code(), payload(run, index), result);
        if (hashes.isAtCheckpoint()) {
            report(hashes, index);
        }
        // Release the run, so that an idle node does not keep it in memory.
        if (index == run.lastIndex() && this.run != null) {
            this.run = null;
            payloads = NO_PAYLOADS;
        }
    }

    /** Reuses one view per run, to avoid an allocation per entry. */
    @SuppressWarnings("ReferenceEquality") // consecutive entries nearly always come from the same run object
    private ByteBuffer payload(EntryRun run, long index) {
        if (run.count() == 1) {
            return run.showPayload(index, run.encoded().order(RollingHash.ORDER));
        }
        if (run != this.run) {
            this.run = run;
            payloads = run.encoded().order(RollingHash.ORDER);
        }
        return run.showPayload(index, payloads);
    }

    private void report(HashWindow hashes, long checkpoint) {
        OptionalLong hash = hashes.hashAt(checkpoint);
        if (hash.isPresent()) {
            report(checkpoint, hash.getAsLong(), hashes.span());
        }
    }

    private void report(long checkpoint, long hash, HashSpan span) {
        lastCheckpoint = checkpoint;
        lastCheckpointHash = hash;
        checkpoints.accept(new Checkpoint(quarantine.incarnation(), checkpoint, hash, span));
    }

    /** Empty if the hash is unknown. */
    public Optional<Saved> save() {
        OptionalLong hash = window == null ? OptionalLong.empty() : window.lastHash();
        return hash.isEmpty()
                ? Optional.empty()
                : Optional.of(new Saved(hash.getAsLong(), lastCheckpoint, lastCheckpointHash));
    }

    /**
     * Continues from the state that a database has stored. Restores the stored quarantine and reports the stored
     * checkpoint, so that a restart hides no divergence.
     */
    public void resume(Optional<Saved> saved, long lastIndex, Optional<Divergence> divergence) {
        if (interval == 0) {
            return;
        }
        divergence.ifPresent(found -> quarantine.impose(quarantine.incarnation(), found));
        if (saved.isEmpty()) {
            window = HashWindow.unknownAfter(lastIndex, interval);
            return;
        }
        Saved hashes = saved.get();
        window = HashWindow.resumedAfter(lastIndex, hashes.lastHash, interval);
        if (hashes.checkpoint > 0 && hashes.checkpoint % interval == 0) { // the interval may have changed
            report(hashes.checkpoint, hashes.checkpointHash, HashSpan.of(hashes.checkpoint, hashes.checkpointHash));
        }
    }

    /** Starts again before the first entry, as a new incarnation. */
    public void reset() {
        if (interval != 0) {
            window = HashWindow.atStart(interval);
            lastCheckpoint = 0;
            quarantine.lift();
        }
    }

    /** The snapshot section; empty if the hash is unknown. */
    public Optional<byte[]> capture() {
        HashWindow hashes = window;
        if (hashes == null || hashes.lastHash().isEmpty()) {
            return Optional.empty();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            hashes.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode the hashes", e);
        }
        return Optional.of(bytes.toByteArray());
    }

    /**
     * Resumes from a snapshot's last checkpoint, as a new incarnation.
     *
     * @param captured the snapshot's hash section, if it has one
     * @throws IOException if the section is malformed
     */
    public void restore(Optional<byte[]> captured, long lastIndex) throws IOException {
        if (interval == 0) {
            return;
        }
        HashWindow restored = captured.isEmpty()
                ? HashWindow.unknownAfter(lastIndex, interval)
                : HashWindow.readFrom(new DataInputStream(new ByteArrayInputStream(captured.get())), interval);
        if (restored.lastIndex() != lastIndex) {
            throw new IOException("a snapshot up to " + lastIndex + " has hashes up to " + restored.lastIndex());
        }
        window = restored;
        lastCheckpoint = 0;
        quarantine.lift();
        report(restored, lastIndex - lastIndex % interval);
    }
}
