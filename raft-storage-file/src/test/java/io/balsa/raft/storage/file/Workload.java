package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.Samples.announced;
import static io.balsa.raft.storage.file.Samples.contents;
import static io.balsa.raft.storage.file.Samples.membership;
import static io.balsa.raft.storage.file.Samples.open;
import static io.balsa.raft.storage.file.Samples.run;
import static io.balsa.raft.storage.file.Samples.runOfSize;
import static io.balsa.raft.storage.file.Samples.voted;

import static io.balsa.raft.storage.file.Stores.refusingStorage;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.file.Samples.Contents;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;

/** Runs scripts of storage calls, and tracks the states that recovery may find afterwards. */
final class Workload {

    static final int SEGMENT_BYTES = 4096;

    /** More than one block. */
    static final int LARGE_SNAPSHOT_BYTES = SnapshotBlock.PAYLOAD_BYTES + 3000;

    /** The snapshot that {@link #snapshots} receives in two parts. */
    static final SnapshotInfo INTERRUPTED = announced(new LogPosition(30, 3), LARGE_SNAPSHOT_BYTES);

    private final Disk disk;
    private final StoreModel model = new StoreModel();
    private FileStorage storage;
    private long committed; // no entry up to this index is ever replaced

    Workload(Disk disk) {
        this.disk = disk;
        this.storage = refusingStorage(disk);
    }


    /** A script without snapshots: votes, batches, conflicting tails, three segments, restarts and a clean close. */
    Workload script() {
        open(storage);
        vote(voted(1, 1));
        sync();
        append(run(1, 1, "a", "b", "c"));
        sync();
        append(run(4, 1, "d"));
        append(run(5, 1, "e", "f"));
        sync();
        vote(voted(2, 3));
        append(run(5, 2, "E"));
        append(membership(6, 2));
        sync();
        append(runOfSize(7, 2, 1500));
        append(runOfSize(8, 2, 1700));
        append(runOfSize(9, 2, 700));
        sync();
        vote(voted(3, 2));
        sync();
        append(run(4, 3, "x", "y", "z"));
        append(runOfSize(7, 3, 6000));
        sync();
        restart();
        append(run(7, 3, "short"));
        sync();
        vote(voted(4, 1));
        append(run(8, 4, "never", "synced"));
        restart();
        append(runOfSize(9, 4, 3900));
        sync();
        storage.close();
        return this;
    }

    /**
     * A script with snapshots. It takes them of synced and unsynced entries, abandons one, and compacts past a replaced
     * tail. It receives one across a restart, installs them over a shorter, a conflicting and a matching log, and
     * exceeds the number that are kept.
     */
    Workload snapshots() {
        open(storage);
        vote(voted(1, 1));
        append(run(1, 1, "a", "b", "c"));
        append(membership(4, 1));
        sync();
        append(run(5, 1, "not synced yet"));
        take(2, 10);
        append(runOfSize(6, 1, 3000));
        append(run(7, 1, "in the second segment"));
        vote(voted(2, 1));
        append(run(6, 2, "replaces what is in the first"));
        sync();
        storage.beginSnapshot(model.positionAt(6), 4, Samples.INITIAL_MEMBERSHIP).close();
        append(runOfSize(7, 2, 3800));
        append(run(8, 2, "not synced yet"));
        take(8, 0);
        compact(7);
        sync();
        receive(INTERRUPTED, 0, LARGE_SNAPSHOT_BYTES - 2000);
        restart();
        vote(voted(3, 3));
        receive(INTERRUPTED, SnapshotBlock.PAYLOAD_BYTES, LARGE_SNAPSHOT_BYTES);
        install(INTERRUPTED);
        append(run(31, 3, "after it", "and on", "and on"));
        sync();
        append(runOfSize(34, 3, 3000));
        vote(voted(4, 3));
        receiveAndInstall(new LogPosition(32, 4), 20);
        append(run(33, 4, "x", "y", "z"));
        sync();
        receiveAndInstall(new LogPosition(34, 4), 30);
        append(runOfSize(36, 4, 3900));
        sync();
        compact(34);
        take(36, 40);
        restart();
        compact(35);
        append(run(37, 4, "the end"));
        sync();
        storage.close();
        return this;
    }

    /**
     * A script that recycles segments. New records land exactly on stale ones, a tail is replaced, and a snapshot
     * restarts the log.
     */
    Workload reusing() {
        open(storage);
        vote(voted(1, 1));
        for (int index = 1; index <= 14; index++) {
            append(runOfSize(index, 1, 1000));
            if (index % 3 == 0) {
                sync();
                take(index - 1, 10);
                compact(index - 1);
            }
        }
        append(run(14, 1, "replaces what is not synced"));
        sync();
        take(13, 10);
        compact(13);
        receiveAndInstall(new LogPosition(20, 1), 20);
        append(runOfSize(21, 1, 1000));
        append(runOfSize(22, 1, 1000));
        sync();
        append(run(23, 1, "the last before a restart"));
        restart();
        append(run(24, 1, "the end"));
        sync();
        storage.close();
        return this;
    }

    /** A random script without snapshots. */
    Workload random(Random random) {
        open(storage);
        long term = 1;
        vote(voted(term, 1));
        for (int step = 0; step < 30; step++) {
            long last = model.last().index();
            switch (random.nextInt(8)) {
                case 0 -> vote(voted(++term, 1 + random.nextInt(3)));
                case 1 -> append(run(Math.max(committed + 1, last - random.nextInt(4)), term, "x", "y"));
                case 2 -> append(runOfSize(last + 1, term, random.nextInt(3000)));
                case 3, 4 -> append(run(last + 1, term, "s" + step));
                case 5, 6 -> sync();
                default -> {
                    if (random.nextInt(4) == 0) {
                        restart();
                    }
                }
            }
        }
        storage.close();
        return this;
    }

    /** A random script with snapshots. */
    Workload randomSnapshots(Random random) {
        open(storage);
        long term = 1;
        vote(voted(term, 1));
        for (int step = 0; step < 30; step++) {
            long last = model.last().index();
            switch (random.nextInt(10)) {
                case 0 -> vote(voted(++term, 1));
                case 1, 2 -> append(run(Math.max(committed + 1, last - random.nextInt(4)), term, "x", "y"));
                case 3, 4 -> append(runOfSize(last + 1, term, random.nextInt(4000)));
                case 5 -> sync();
                case 6 -> receiveAndInstall(new LogPosition(committed + 1 + random.nextInt(6), term), step);
                case 7, 8 -> {
                    if (last > committed) {
                        take(committed + 1 + random.nextInt((int) (last - committed)), step);
                        compact(committed - random.nextInt(2));
                    }
                }
                default -> restart();
            }
        }
        storage.close();
        return this;
    }

    /** Retries a sync, which must fail after an earlier failure. */
    void retrySync() {
        storage.sync();
    }

    private void vote(HardState state) {
        model.vote(state);
        storage.writeHardState(state);
    }

    private void append(EntryRun run) {
        model.append(run);
        storage.append(run);
    }

    private void sync() {
        storage.sync();
        model.synced();
    }

    private void take(long index, int bytes) {
        LogPosition last = model.positionAt(index);
        committed = index;
        try (SnapshotSink sink = storage.beginSnapshot(last, 0, Samples.INITIAL_MEMBERSHIP)) {
            sink.write(contents(last, bytes));
            commit(sink, announced(last, bytes));
        }
    }

    private void commit(SnapshotSink sink, SnapshotInfo snapshot) {
        model.committing(snapshot);
        sink.commit();
        model.committed();
    }

    /** Receives the snapshot up to {@code to}, and commits it if that is its end. */
    private void receive(SnapshotInfo snapshot, int expectedPosition, int to) {
        committed = snapshot.index();
        ByteBuffer contents = contents(snapshot.last(), (int) snapshot.sizeBytes());
        try (SnapshotSink sink = storage.receiveSnapshot(snapshot)) {
            if (sink.position() != expectedPosition) {
                throw new AssertionError("the transfer goes on at " + sink.position());
            }
            sink.write(contents.limit(to).position(expectedPosition));
            if (to == snapshot.sizeBytes()) {
                commit(sink, snapshot);
            }
        }
    }

    private void install(SnapshotInfo snapshot) {
        model.installing(snapshot);
        storage.installSnapshot(snapshot);
        sync();
    }

    private void receiveAndInstall(LogPosition last, int bytes) {
        SnapshotInfo snapshot = announced(last, bytes);
        receive(snapshot, 0, bytes);
        install(snapshot);
    }

    private void compact(long index) {
        model.compacting(index);
        storage.compact(index);
    }

    private void restart() {
        sync();
        storage.close();
        storage = refusingStorage(disk);
        open(storage);
    }

    /** Whether any state of the log had these entries directly after this base. */
    boolean everBeganWith(LogPosition base, List<LogEntry> entries) {
        return model.everBeganWith(base, entries);
    }

    /** Whether recovery may return these contents after a crash. */
    boolean permits(Contents found) {
        return model.permit(found);
    }

    @Override
    public String toString() {
        return model.toString();
    }
}
