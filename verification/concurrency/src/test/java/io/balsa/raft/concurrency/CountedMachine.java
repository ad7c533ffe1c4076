package io.balsa.raft.concurrency;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.Function;

/** A state machine without state, which counts its views and sometimes fails. */
class CountedMachine implements StateMachine, QueryHandler {
    /** Large enough to need one of the host's transfer slots. */
    private static final int SNAPSHOT_BYTES = 40 << 10;

    final Resources resources;

    CountedMachine(Resources resources) {
        this.resources = resources;
    }

    void onCall(int callsPerFailure) {
        resources.chaos.failOneIn(callsPerFailure);
    }

    @Override
    public byte[] apply(Command command) {
        onCall(500);
        return new byte[0];
    }

    @Override
    public byte[] query(byte[] query) {
        onCall(50);
        return query;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
        onCall(20);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        onCall(20);
        return Optional.of(new View("SnapshotWriter"));
    }

    @Override
    public Optional<StateContents> captureContents() {
        onCall(20);
        return Optional.of(new View("StateContents"));
    }

    private final class View implements SnapshotWriter, StateContents {
        private final Runnable release;

        View(String kind) {
            release = resources.open(kind);
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(new byte[SNAPSHOT_BYTES]);
            onCall(20);
        }

        @Override
        public void writeTo(Function<String, OutputStream> parts) {}

        @Override
        public void close() {
            release.run();
        }
    }

    /** A database that is empty at each start, and must not be used once it is closed. */
    static final class Durable extends CountedMachine implements DurableStateMachine {
        private Runnable release;
        private volatile boolean closed;

        Durable(Resources resources) {
            super(resources);
        }

        @Override
        void onCall(int callsPerFailure) {
            if (closed) {
                resources.onFault(new AssertionError("a closed database was used"));
            }
            super.onCall(callsPerFailure);
        }

        @Override
        public void open(RecordSink stored) {
            release = resources.open("DurableStateMachine");
            onCall(20);
        }

        @Override
        public void commit(RecordChanges changes) {
            onCall(500);
        }

        @Override
        public void clear() {
            onCall(50);
        }

        @Override
        public void close() {
            closed = true;
            release.run();
        }
    }
}
