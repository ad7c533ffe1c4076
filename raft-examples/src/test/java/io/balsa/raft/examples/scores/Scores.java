package io.balsa.raft.examples.scores;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts points. A command or query is a player's name, and its result is that player's score. */
final class Scores implements StateMachine, QueryHandler, CommandValidator {

    volatile Map<String, Long> points = new ConcurrentSkipListMap<>();

    @Override
    public void validate(ByteBuffer command) {
        if (command.remaining() > 100) {
            throw new IllegalArgumentException("a name has at most 100 bytes");
        }
    }

    @Override
    public byte[] apply(Command command) {
        long score = points.merge(new String(command.data(), UTF_8), 1L, Long::sum);
        return Long.toString(score).getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] name) {
        return points.getOrDefault(new String(name, UTF_8), 0L).toString().getBytes(UTF_8);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        var captured = new TreeMap<>(points); // now, because the writer runs during later commands
        return Optional.of(out -> {
            var data = new DataOutputStream(out);
            data.writeInt(captured.size());
            for (var entry : captured.entrySet()) {
                data.writeUTF(entry.getKey());
                data.writeLong(entry.getValue());
            }
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        var data = new DataInputStream(in);
        var restored = new ConcurrentSkipListMap<String, Long>();
        for (int left = data.readInt(); left > 0; left--) {
            restored.put(data.readUTF(), data.readLong());
        }
        points = restored;
    }

    @Override
    public Optional<StateContents> captureContents() {
        return snapshot().map(writer -> parts -> writer.writeTo(parts.apply("points")));
    }
}
