package io.balsa.raft.examples.kvstore.state;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.examples.kvstore.state.KvResult.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The replicated key-value state machine.
 *
 * <p>{@link #apply} and key reads run on the apply thread; {@link KvState} marks the thread-safe methods.
 */
public final class KvStateMachine implements KvState {

    private final KvTable table = new KvTable();
    private final KvApplier applier = new KvApplier(table, this::announce);
    private volatile SortedMap<Long, String> clientAddresses = Collections.emptySortedMap();

    @Override
    public Optional<KvEntry> entry(String key) {
        return table.get(key);
    }

    @Override
    public Iterator<Map.Entry<String, KvEntry>> from(String key) {
        return table.from(key);
    }

    @Override
    public KvSummary summary() {
        return table.summary();
    }

    @Override
    public int maxValueBytes() {
        return table.maxValueBytes();
    }

    @Override
    public long now() {
        return table.now();
    }

    @Override
    public long nextDue() {
        return table.nextDue();
    }

    @Override
    public Optional<String> clientAddress(long nodeId) {
        return Optional.ofNullable(clientAddresses.get(nodeId));
    }

    @Override
    public byte[] apply(Command command) {
        return KvCodec.encode(resultOf(command));
    }

    private KvResult resultOf(Command command) {
        KvCommand decoded;
        try {
            decoded = KvCodec.decodeCommand(command.buffer());
        } catch (IllegalArgumentException e) {
            // An exception would stop every server. This result is deterministic, because all servers see the same
            // bytes.
            return KvResult.of(Status.INVALID, Bytes.utf8(Objects.requireNonNullElse(e.getMessage(), "invalid")));
        }
        return applier.apply(decoded);
    }

    private void announce(KvCommand.Announce command) {
        SortedMap<Long, String> next = new TreeMap<>(clientAddresses);
        next.put(command.nodeId(), command.clientAddress());
        clientAddresses = Collections.unmodifiableSortedMap(next);
    }

    /** Captures the state without copying it. {@link CapturableMap} keeps later changes out of the snapshot. */
    @Override
    public Optional<SnapshotWriter> snapshot() {
        return Optional.of(capture());
    }

    /** Servers with the same state write the same snapshot, so {@code balsa verify} compares its bytes. */
    @Override
    public Optional<StateContents> captureContents() {
        return Optional.of(capture());
    }

    private Writer capture() {
        return new Writer(new KvSnapshot.Head(clientAddresses, table.now()), table.capture());
    }

    private record Writer(KvSnapshot.Head head, CapturableMap.View<KvEntry> view)
            implements SnapshotWriter, StateContents {

        @Override
        public void writeTo(Function<String, OutputStream> parts) throws IOException {
            writeTo(parts.apply("store"));
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            KvSnapshot.write(out, head, view.contents());
        }

        @Override
        public void close() {
            view.close();
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        table.clear();
        KvSnapshot.Head head = KvSnapshot.read(in, table::put);
        table.continueAt(head.timeMillis());
        clientAddresses = Collections.unmodifiableSortedMap(head.addresses());
    }
}
