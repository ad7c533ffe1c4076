package io.balsa.raft.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A transactional sum of decimal commands. It keeps every transaction, so that a test can lose the latest. */
class SumDatabase implements DurableStateMachine, QueryHandler {

    record Transaction(long sum, Map<Long, byte[]> records) {}

    final Deque<Transaction> transactions = new ArrayDeque<>(List.of(new Transaction(0, Map.of())));
    final List<String> calls = new ArrayList<>(); // since the last open
    long sum;
    String failingCall = "";
    String corruptCall = ""; // the call that reports corruption; "write" is the snapshot writer's
    boolean staysCorrupt; // even after a restore or a clear
    int snapshotsToReject;
    boolean rejectsMalformed;
    int fullSnapshotBytes;
    Runnable trial;

    private void call(String name) {
        calls.add(name);
        if (name.equals(failingCall)) {
            throw new IllegalStateException(name + " failed");
        }
        if (name.equals(corruptCall)) {
            throw new IllegalStateException("wrapped", new CorruptStateException("bad page"));
        }
    }

    private void onReplaced() {
        corruptCall = staysCorrupt ? corruptCall : "";
    }

    @Override
    public void open(RecordSink stored) {
        calls.clear();
        call("open");
        sum = transactions.getLast().sum();
        transactions.getLast().records().forEach(stored::accept);
    }

    @Override
    public byte[] apply(Command command) {
        String text = new String(command.data(), UTF_8);
        call("+" + text);
        if (text.equals("duplicate")) {
            throw new CommandFailedException(19, "duplicate key in " + hashCode(), null);
        }
        if (rejectsMalformed && !text.matches("\\d+")) {
            return "malformed".getBytes(UTF_8);
        }
        sum += Long.parseLong(text);
        return Long.toString(sum).getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] query) {
        call("query");
        return Long.toString(sum).getBytes(UTF_8);
    }

    @Override
    public void commit(RecordChanges changes) {
        call("commit");
        Map<Long, byte[]> records = new TreeMap<>();
        if (!changes.replacesAll()) {
            records.putAll(transactions.getLast().records());
        }
        changes.removals().forEach(records::remove);
        records.putAll(changes.puts());
        transactions.add(new Transaction(sum, records));
    }

    @Override
    public Optional<Runnable> levelTrial(int from, int to) {
        return Optional.ofNullable(trial);
    }

    @Override
    public void flush() {
        call("flush");
    }

    @Override
    public void clear() {
        call("clear");
        sum = 0;
        onReplaced();
    }

    @Override
    public boolean takesFullSnapshots() {
        return fullSnapshotBytes > 0;
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        call("snapshot");
        byte[] bytes =
                ByteBuffer.allocate(Long.BYTES + fullSnapshotBytes).putLong(sum).array();
        return Optional.of(out -> {
            if (corruptCall.equals("write")) {
                call("write");
            }
            out.write(bytes);
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        call("restore");
        if (snapshotsToReject > 0) {
            snapshotsToReject--;
            throw new CorruptStateException("bad snapshot");
        }
        onReplaced();
        sum = ByteBuffer.wrap(in.readAllBytes()).getLong();
        transactions.add(new Transaction(sum, Map.of()));
    }

    @Override
    public void close() {
        call("close");
    }
}
