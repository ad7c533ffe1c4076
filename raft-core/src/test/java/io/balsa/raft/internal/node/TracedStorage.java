package io.balsa.raft.internal.node;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Records each call to another storage in a trace, and injects failures. A subclass can override single calls. */
public class TracedStorage extends ForwardingStorage {

    private final List<String> trace;
    private String failing = "";
    private String lacking = "";
    private boolean full;
    boolean deleted;

    public TracedStorage(List<String> trace) {
        this(trace, new MemoryStorage());
    }

    public TracedStorage(List<String> trace, Storage storage) {
        super(storage);
        this.trace = trace;
    }

    /** From now on, fails every operation whose trace line starts with this prefix. */
    public void fail(String operation) {
        failing = operation;
    }

    /** Reports a full disk for every operation whose trace line starts with this prefix. An empty prefix ends that. */
    public void lackRoomFor(String operation) {
        lacking = operation;
    }

    /** Sets whether {@link #hasRoom} reports a full disk. */
    public void full(boolean isFull) {
        full = isFull;
    }

    @Override
    public boolean hasRoom() {
        return !full;
    }

    private void enter(String operation) {
        if (!lacking.isEmpty() && operation.startsWith(lacking)) {
            trace.add("disk full at " + operation);
            throw new StorageFullException("disk full", new IOException("No space left on device"));
        }
        trace.add(operation);
        if (!failing.isEmpty() && operation.startsWith(failing)) {
            throw new StorageException("the disk is broken");
        }
    }

    @Override
    public StoredState open(NodeIdentity identity, Membership founding) {
        enter("open");
        return super.open(identity, founding);
    }

    @Override
    public boolean replaceInitialMembership(Membership membership) {
        enter("replace initial membership");
        return super.replaceInitialMembership(membership);
    }

    @Override
    public void writeHardState(HardState hardState) {
        enter("term " + hardState.currentTerm());
        super.writeHardState(hardState);
    }

    @Override
    public void append(EntryRun run) {
        enter("append " + run.firstIndex() + ".." + run.lastIndex());
        super.append(run);
    }

    @Override
    public void sync() {
        enter("sync");
        super.sync();
    }

    @Override
    public List<EntryRun> read(long from, long to, int maxBytes) {
        enter("read " + from + ".." + to);
        return super.read(from, to, maxBytes);
    }

    @Override
    public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
        enter("begin snapshot " + last);
        return new TracedSink(super.beginSnapshot(last, membershipIndex, membership));
    }

    @Override
    public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
        enter("receive " + announced);
        return new TracedSink(super.receiveSnapshot(announced));
    }

    private final class TracedSink implements SnapshotSink {

        private final SnapshotSink sink;

        TracedSink(SnapshotSink sink) {
            this.sink = sink;
        }

        @Override
        public long position() {
            return sink.position();
        }

        @Override
        public void write(ByteBuffer bytes) {
            enter("write at " + sink.position());
            sink.write(bytes);
        }

        @Override
        public SnapshotInfo commit() {
            enter("commit");
            return sink.commit();
        }

        @Override
        public void close() {
            sink.close();
        }
    }

    @Override
    public Optional<SnapshotSource> openSnapshot(LogPosition last) {
        enter("open snapshot " + last);
        return super.openSnapshot(last).map(TracedSource::new);
    }

    private final class TracedSource implements SnapshotSource {

        private final SnapshotSource source;

        TracedSource(SnapshotSource source) {
            this.source = source;
        }

        @Override
        public SnapshotInfo info() {
            return source.info();
        }

        @Override
        public int read(long position, ByteBuffer into) {
            enter("piece at " + position);
            return source.read(position, into);
        }

        @Override
        public void close() {
            trace.add("close snapshot " + source.info().last());
            source.close();
        }
    }

    @Override
    public void installSnapshot(SnapshotInfo snapshot) {
        enter("install " + snapshot);
        super.installSnapshot(snapshot);
    }

    @Override
    public void compact(long index) {
        enter("compact " + index);
        super.compact(index);
    }

    @Override
    public void close() {
        trace.add("storage closed");
        super.close();
    }

    @Override
    public void checkIntact() {
        if (deleted) {
            throw new StorageException("the directory was deleted");
        }
    }
}
