package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TimedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Named alarms in log time. A command is "NAME MILLIS", and a query asks whether the alarm of that name is still set. */
class Alarms implements TimedStateMachine, QueryHandler {

    static final byte[] SET = {1};
    static final byte[] NOT_SET = {0};

    final SortedMap<String, Long> deadlines = new TreeMap<>();

    static <M extends Alarms> Simulation<M> withCommands(Simulation<M> simulation) {
        return simulation.servers(3).commands(random -> command("a" + random.nextInt(20), random.nextInt(3_000)));
    }

    static byte[] command(String name, long millis) {
        return (name + " " + millis).getBytes(UTF_8);
    }

    @Override
    public byte[] apply(Command command) {
        String[] words = new String(command.data(), UTF_8).split(" ", -1);
        deadlines.put(words[0], command.time() + Long.parseLong(words[1]));
        return Long.toString(command.time()).getBytes(UTF_8);
    }

    @Override
    public long nextDeadline() {
        return deadlines.values().stream().min(Long::compare).orElse(NO_DEADLINE);
    }

    @Override
    public void advance(long now) {
        deadlines.values().removeIf(deadline -> deadline <= now);
    }

    @Override
    public byte[] query(byte[] query) {
        return (deadlines.containsKey(new String(query, UTF_8)) ? SET : NOT_SET).clone();
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        SortedMap<String, Long> captured = new TreeMap<>(deadlines);
        return Optional.of(out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(captured.size());
            for (Map.Entry<String, Long> alarm : captured.entrySet()) {
                data.writeUTF(alarm.getKey());
                data.writeLong(alarm.getValue());
            }
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        deadlines.clear();
        for (int left = data.readInt(); left > 0; left--) {
            deadlines.put(data.readUTF(), data.readLong());
        }
    }
}
