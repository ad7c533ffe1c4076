package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.StoredEntries;
import java.nio.ByteBuffer;

/** A storage wrapper that reports the state found on opening, and every later write. */
final class ObservedStorage extends ForwardingStorage {

    private final FileStorage storage;
    private final SimulatedServer server;
    private final RunObserver observer;
    private final Coverage coverage;

    ObservedStorage(FileStorage storage, SimulatedServer server, RunObserver observer, Coverage coverage) {
        super(storage);
        this.storage = storage;
        this.server = server;
        this.observer = observer;
        this.coverage = coverage;
    }

    @Override
    public StoredState open(NodeIdentity identity, Membership initialMembership) {
        StoredState found = storage.open(identity, initialMembership);
        observer.onStart(server, found, StoredEntries.of(this, found));
        storage.recovery().ifPresent(recovery -> observer.onRecovered(server, recovery));
        return found;
    }

    @Override
    public void writeHardState(HardState hardState) {
        storage.writeHardState(hardState);
        observer.onWritten(server, hardState);
    }

    @Override
    public void append(EntryRun run) {
        storage.append(run);
        observer.onWritten(server, run);
    }

    @Override
    public CommitRecord commitRecord() {
        CommitRecord record = super.commitRecord();
        observer.onCommitRecordRead(server, record);
        return record;
    }

    @Override
    public void writeCommitRecord(CommitRecord record) {
        observer.onCommitRecordWritten(server, record);
        super.writeCommitRecord(record);
    }

    @Override
    public void sync() {
        server.simulateSyncDelay();
        storage.sync();
        server.diskFaults().onSynced();
    }

    @Override
    public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
        if (server.diskFaults().hasFailedSnapshotReceipt()) {
            throw new Violation("L3", server + " retries a snapshot although a failed sync made its store unusable");
        }
        observer.onSnapshotBegins(server);
        return new SkipCountingSink(storage.receiveSnapshot(announced), coverage);
    }

    @Override
    public void installSnapshot(SnapshotInfo snapshot) {
        storage.installSnapshot(snapshot);
        observer.onWritten(server, snapshot);
    }

    @Override
    public void compact(long index) {
        storage.compact(index);
        observer.onCompacted(server, index);
    }

    /** Counts the writes after which the storage skips content that it already has. */
    private record SkipCountingSink(SnapshotSink sink, Coverage coverage) implements SnapshotSink {

        @Override
        public long position() {
            return sink.position();
        }

        @Override
        public void write(ByteBuffer bytes) {
            long end = sink.position() + bytes.remaining();
            sink.write(bytes);
            coverage.count(Counter.FILES_SKIPPED, sink.position() > end ? 1 : 0);
        }

        @Override
        public SnapshotInfo commit() {
            return sink.commit();
        }

        @Override
        public void close() {
            sink.close();
        }
    }
}
