package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The keys of one group. A command is {@code KEY=VALUE}; a query is a key, whose value is empty if it was never set. */
final class Shard implements StateMachine, QueryHandler {

    private final Map<String, String> values = new TreeMap<>();

    @Override
    public byte[] apply(Command command) {
        put(command.data());
        return new byte[0];
    }

    /** Accepts any bytes, because an exception in apply would stop the group on every host. */
    private void put(byte[] assignment) {
        String[] parts = new String(assignment, UTF_8).split("=", 2);
        values.put(parts[0], parts.length == 2 ? parts[1] : "");
    }

    @Override
    public byte[] query(byte[] key) {
        return values.getOrDefault(new String(key, UTF_8), "").getBytes(UTF_8);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        Map<String, String> captured = new TreeMap<>(values);
        return Optional.of(stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(captured.size());
            for (Map.Entry<String, String> entry : captured.entrySet()) {
                byte[] assignment = (entry.getKey() + "=" + entry.getValue()).getBytes(UTF_8);
                out.writeInt(assignment.length);
                out.write(assignment);
            }
        });
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        values.clear();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            put(in.readNBytes(in.readInt()));
        }
    }
}
