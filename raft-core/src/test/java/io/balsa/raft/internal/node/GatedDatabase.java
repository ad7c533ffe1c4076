package io.balsa.raft.internal.node;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A database that always opens empty, so every start restores it. One kind of call can be held at a gate, ignoring interrupts. */
public final class GatedDatabase implements DurableStateMachine {

    /** The snapshot writes, restores and closes that have begun, and the restores that have read everything. */
    public final List<String> calls = new CopyOnWriteArrayList<>();

    private final int snapshotBytes;
    private final String gatedCall;
    private final CompletableFuture<Void> gate;

    public GatedDatabase(int snapshotBytes) {
        this(snapshotBytes, "", CompletableFuture.completedFuture(null));
    }

    public GatedDatabase(int snapshotBytes, String gatedCall, CompletableFuture<Void> gate) {
        this.snapshotBytes = snapshotBytes;
        this.gatedCall = gatedCall;
        this.gate = gate;
    }

    private void call(String name) {
        calls.add(name);
        if (name.equals(gatedCall)) {
            gate.join();
        }
    }

    @Override
    public void open(RecordSink stored) {}

    @Override
    public byte[] apply(Command command) {
        return command.data();
    }

    @Override
    public void commit(RecordChanges changes) {}

    @Override
    public void clear() {}

    @Override
    public Optional<SnapshotWriter> snapshot() {
        return Optional.of(out -> {
            call("write");
            out.write(new byte[snapshotBytes]);
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        call("restore");
        in.transferTo(OutputStream.nullOutputStream());
        call("restored");
    }

    @Override
    public void close() {
        call("close");
    }
}
