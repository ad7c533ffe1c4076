package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Divergence;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rolling hash of applied entries, their results and their writes. It is reported at each checkpoint, at a restart of the hashes, and on
 * request. Apply thread only, unless a method says otherwise.
 */
public final class ResultHashes {

    /** What {@link #unknownInEpoch} returns if the hash is known or hashing is switched off. */
    public static final long NO_EPOCH = -1;

    private final int interval;
    private final int resultsVersion;
    private final Runnable onPublished;
    private final Quarantine quarantine;
    private final Consumer<Checkpoint> checkpoints;
    private final PayloadView payloads = new PayloadView(RollingHash.ORDER);
    private @Nullable HashWindow window; // null if hashing is switched off
    private boolean coversWrites;
    private boolean isComparable = true;
    private long lastCheckpoint;
    private long lastCheckpointHash;
    private HashEpoch epoch = HashEpoch.FIRST;
    private boolean versionDiffers; // from the epoch's, and the window still has the hashes of that version
    private volatile long unknownInEpoch = NO_EPOCH;
    private volatile long requestedIndex;
    private volatile @Nullable Checkpoint published;
    private volatile @Nullable Checkpoint seal;

    /** The hashes that a durable state machine stores. {@code checkpoint} is 0 if none is known. */
    public record Saved(long lastHash, long checkpoint, long checkpointHash) {}

    public ResultHashes(int interval, Quarantine quarantine, Consumer<Checkpoint> checkpoints) {
        this(interval, 0, quarantine, checkpoints, () -> {});
    }

    /**
     * @param interval entries between checkpoints; 0 disables hashing
     * @param onPublished runs when {@link #requested}, {@link #seal} or {@link #unknownInEpoch} has changed
     */
    public ResultHashes(
            int interval,
            int resultsVersion,
            Quarantine quarantine,
            Consumer<Checkpoint> checkpoints,
            Runnable onPublished) {
        this.resultsVersion = resultsVersion;
        this.onPublished = onPublished;
        this.versionDiffers = resultsVersion != epoch.resultsVersion();
        this.interval = interval;
        this.quarantine = quarantine;
        this.checkpoints = checkpoints;
        this.window = interval == 0 ? null : HashWindow.atStart(interval);
    }

    /** Sets the library level of the next entries. */
    void setLibraryLevel(int level) {
        coversWrites = interval != 0 && LibraryFeature.COMPARED_WRITES.isActiveAt(level);
    }

    boolean coversWrites() {
        return coversWrites;
    }

    /**
     * No hash is reported between a failed entry and its verdict. A replica that has applied that entry differs there, but it rebuilds when
     * it learns of the verdict, and must not be quarantined meanwhile.
     */
    void setComparable(boolean comparable) {
        isComparable = comparable;
    }

    /** Leaves this replica's writes out of the comparison, until the hashes restart. */
    void forgetWrites() {
        if (window != null) {
            window.forgetWrites();
        }
    }

    /**
     * An entry was applied.
     *
     * @param result empty if entries of this kind have none
     * @param written the hash of its writes; 0 if it has none
     */
    public void add(EntryRun run, long index, byte[] result, long written) {
        HashWindow hashes = window;
        if (hashes == null) {
            return;
        }
        if (versionDiffers) {
            hashes = HashWindow.unknownAfter(index - 1, interval);
            window = hashes;
            enter(epoch);
        }
        if (coversWrites) {
            hashes.add(index, run.kind().code(), payloads.at(run, index), result, written);
        } else {
            hashes.add(index, run.kind().code(), payloads.at(run, index), result);
        }
        if (hashes.isAtCheckpoint()) {
            report(hashes, index);
        }
        payloads.onApplied(run, index);
    }

    private void report(HashWindow hashes, long checkpoint) {
        OptionalLong hash = hashes.hashAt(checkpoint);
        if (hash.isPresent() && isComparable) {
            report(checkpoint, hash.getAsLong(), hashes.span());
        }
    }

    private void report(long checkpoint, long hash, HashSpan span) {
        lastCheckpoint = checkpoint;
        lastCheckpointHash = hash;
        checkpoints.accept(new Checkpoint(quarantine.incarnation(), checkpoint, hash, span));
    }

    /** The entry at this index, which is not added yet, holds this epoch. */
    void onEpoch(HashEpoch next, long index) {
        if (window == null || next.startIndex() != index) {
            return;
        }
        if (next.sealIndex() != epoch.sealIndex()) {
            seal = next.sealIndex() == 0 ? null : lastOf(window);
        }
        window = HashWindow.restartedAfter(index - 1, interval);
        enter(next);
    }

    /** Continues in the epoch of a state that has just been resumed, restored or reset. */
    void adopt(HashEpoch stored, OptionalLong storedSeal) {
        boolean sealed = window != null && stored.sealIndex() > 0 && storedSeal.isPresent();
        seal = sealed ? single(stored.sealIndex(), storedSeal.getAsLong()) : null;
        published = null;
        enter(stored);
    }

    private void enter(HashEpoch next) {
        boolean unknown = window != null && window.lastHash().isEmpty();
        epoch = next;
        versionDiffers = !unknown && resultsVersion != next.resultsVersion();
        unknownInEpoch = unknown ? next.startIndex() : NO_EPOCH;
        onPublished.run();
    }

    private @Nullable Checkpoint lastOf(HashWindow hashes) {
        OptionalLong hash = hashes.hashAt(hashes.lastIndex());
        return hash.isEmpty()
                ? null
                : new Checkpoint(quarantine.incarnation(), hashes.lastIndex(), hash.getAsLong(), hashes.span());
    }

    private Checkpoint single(long index, long hash) {
        return new Checkpoint(quarantine.incarnation(), index, hash, HashSpan.of(index, hash));
    }

    /** Asks for the hash at this index, if the state stays there. Called by any thread, which then checks {@link #requested}. */
    public void request(long index) {
        requestedIndex = index;
    }

    /** Publishes the last hash, so that a request need not wake the apply agent. Called at the end of each of its cycles. */
    public void publish() {
        Checkpoint before = published;
        if (window == null || !isComparable || (before != null && before.index() == window.lastIndex())) {
            return;
        }
        Checkpoint last = lastOf(window);
        published = last;
        Checkpoint sealed = seal;
        if (sealed != null
                && sealed.span().firstIndex() < sealed.index()
                && requestedIndex > sealed.index()
                && window.lastIndex() - sealed.index() > interval) {
            seal = single(sealed.index(), sealed.hash()); // a group that is often idle keeps little memory
        }
        if (last != null && last.index() == requestedIndex) {
            onPublished.run();
        }
    }

    /** The hash at the index of the latest {@link #request}, if the state is there and knows it. Called by any thread. */
    public @Nullable Checkpoint requested() {
        Checkpoint last = published;
        return last != null && last.index() == requestedIndex ? last : null;
    }

    /** The hash at {@link HashEpoch#sealIndex}, if it is known. Called by any thread. */
    public @Nullable Checkpoint seal() {
        return seal;
    }

    /** The start index of the applied epoch if the hash is unknown, and otherwise {@link #NO_EPOCH}. Called by any thread. */
    public long unknownInEpoch() {
        return unknownInEpoch;
    }

    public OptionalLong savedSeal() {
        Checkpoint sealed = seal;
        return sealed == null ? OptionalLong.empty() : OptionalLong.of(sealed.hash());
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
            adopt(HashEpoch.FIRST, OptionalLong.empty());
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
