package io.balsa.raft.cli.archive;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.feature.witness.MarkerSink;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.shared.support.WitnessStores;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.FileStorage;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A generation's open log. It is a witness's store: a marker stands for the backup, and the entries follow it. Not thread-safe. */
final class GenerationLog implements AutoCloseable {

    private static final NodeId OWNER = NodeId.of(Long.MAX_VALUE);
    private static final int MERGED_BYTES = 64 << 10;

    final Generation generation;
    final Backup.Head base;
    private final FileStorage storage;
    private final OptionalInt baseChecksum;
    private LogPosition last;
    private OptionalInt lastChecksum;

    /** Opens the store, or creates an empty one that needs {@link #seed}. */
    GenerationLog(Generation generation, Backup.Head base, int segmentBytes) throws IOException {
        this.generation = generation;
        baseChecksum = generation.lastChecksum();
        this.base = base;
        storage = FileStorage.builder(generation.disk().directory(Generation.LOG))
                .segmentBytes(segmentBytes)
                .repairFromPeers(false)
                .build();
        long storeId = WitnessStores.ofWitness(new SecureRandom().nextLong());
        last = storage.open(
                        new NodeIdentity(base.cluster(), OWNER, storeId),
                        base.info().membership())
                .last();
        lastChecksum = checksumAt(last.index());
    }

    LogPosition last() {
        return last;
    }

    /** The checksum of the last entry as a run of its own, if it is known. */
    OptionalInt lastChecksum() {
        return lastChecksum;
    }

    private OptionalInt checksumAt(long index) {
        return index <= base.info().index()
                ? baseChecksum
                : OptionalInt.of(storage.read(index, index, 1)
                        .getFirst()
                        .slice(index, index)
                        .checksum());
    }

    /** Makes an empty log begin after the backup. */
    void seed() throws IOException {
        storage.writeHardState(new HardState(base.info().last().term(), Optional.empty()));
        try (InputStream in = generation.backup().open();
                SnapshotSink marker = MarkerSink.before(storage).receiveSnapshot(base.info())) {
            ExportedSnapshot.read(in);
            while (marker.position() < base.info().sizeBytes()) {
                byte[] chunk = in.readNBytes(MERGED_BYTES);
                if (chunk.length == 0) {
                    throw new EOFException("the backup is truncated");
                }
                marker.write(ByteBuffer.wrap(chunk));
            }
            storage.installSnapshot(marker.commit());
        }
        storage.sync();
        last = base.info().last();
    }

    /** Appends the entries that follow this log in the other one. */
    void copyFrom(GenerationLog other) {
        while (last.index() < other.last.index()) {
            append(other.storage.read(last.index() + 1, other.last.index(), LogPage.FULL_BYTES));
        }
    }

    /** Whether this log has the entry, as far as its checksum is known. Its index must not lie after the end. */
    boolean has(LogPosition position, OptionalInt checksum) {
        long index = position.index();
        boolean hasPosition = index <= base.info().index()
                ? position.equals(base.info().last())
                : storage.read(index, index, 1).getFirst().term() == position.term();
        return hasPosition && checksumAt(index).stream().allMatch(ours -> ours == checksum.orElse(ours));
    }

    void append(List<EntryRun> runs) {
        for (EntryRun run : merged(runs)) {
            if (run.firstIndex() != last.index() + 1 || run.term() < last.term()) {
                throw new StorageException("the server's " + run + " do not follow " + last);
            }
            if (run.term() > last.term()) {
                storage.writeHardState(new HardState(run.term(), Optional.empty()));
            }
            storage.append(run);
            last = run.lastPosition();
            lastChecksum = OptionalInt.of(run.slice(last.index(), last.index()).checksum());
        }
    }

    /** Joins small runs of commands. A store needs memory for each run, and this one is never compacted. */
    private static List<EntryRun> merged(List<EntryRun> runs) {
        List<EntryRun> merged = new ArrayList<>();
        int next = 0;
        while (next < runs.size()) {
            int from = next++;
            EntryRun first = runs.get(from);
            long bytes = first.sizeBytes();
            while (next < runs.size()
                    && continues(runs.get(next - 1), runs.get(next))
                    && bytes + runs.get(next).sizeBytes() <= MERGED_BYTES) {
                bytes += runs.get(next++).sizeBytes();
            }
            merged.add(next == from + 1 ? first : joined(runs.subList(from, next)));
        }
        return merged;
    }

    private static boolean continues(EntryRun run, EntryRun next) {
        return next.firstIndex() == run.lastIndex() + 1
                && next.term() == run.term()
                && next.kind() == run.kind()
                && ReplicatedState.hasResult(run.kind());
    }

    private static EntryRun joined(List<EntryRun> runs) {
        List<byte[]> payloads = new ArrayList<>();
        for (EntryRun run : runs) {
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                payloads.add(run.copyOfPayload(index));
            }
        }
        EntryRun first = runs.getFirst();
        return EntryRun.of(first.firstIndex(), first.term(), first.kind(), payloads);
    }

    /** Makes the entries durable, and throws if the directory has been deleted or replaced. */
    void sync() {
        storage.sync();
        storage.checkIntact();
    }

    @Override
    public void close() {
        storage.close();
    }
}
