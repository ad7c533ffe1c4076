package io.balsa.raft.testkit.workload;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.draws.Draws;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state machine of simulated clusters: a set of named registers. A command is text: {@code put KEY VALUE},
 * {@code delete KEY} or {@code cas KEY EXPECTED VALUE}, where an expected {@code -} means that there is no value. A query is a key.
 */
final class Registers implements StateMachine, QueryHandler {

    static final String ABSENT = "-";
    private static final byte[] SWAPPED = bytes("done");
    private static final byte[] NOT_SWAPPED = bytes("not done");

    private final byte[] padding;
    private final Map<String, String> values = new TreeMap<>();

    /** Creates empty registers whose snapshots include this many bytes of incompressible padding. */
    Registers(int paddingBytes) {
        padding = new byte[paddingBytes];
        new Draws(paddingBytes).nextBytes(padding);
    }

    static byte[] put(String key, String value) {
        return bytes("put " + key + " " + value);
    }

    static byte[] delete(String key) {
        return bytes("delete " + key);
    }

    static byte[] cas(String key, String expected, String value) {
        return bytes("cas " + key + " " + expected + " " + value);
    }

    /** Whether this result means that a compare-and-set succeeded. */
    static boolean isSwapped(byte[] result) {
        return result.length == SWAPPED.length;
    }

    @Override
    public byte[] apply(Command command) {
        String[] words = new String(command.data(), StandardCharsets.UTF_8).split(" ", -1);
        String key = words[1];
        return switch (words[0]) {
            case "put" -> bytes(orAbsent(values.put(key, words[2])));
            case "delete" -> bytes(orAbsent(values.remove(key)));
            default -> cas(words);
        };
    }

    @Override
    public byte[] query(byte[] query) {
        return answer(values, query);
    }

    @Override
    public Optional<QueryHandler> captureView() {
        Map<String, String> captured = new TreeMap<>(values);
        return Optional.of(query -> answer(captured, query));
    }

    private static byte[] answer(Map<String, String> state, byte[] query) {
        String key = new String(query, StandardCharsets.UTF_8);
        if (key.equals(RegisterWorkload.THROWING_KEY)) {
            throw new IllegalArgumentException("thrown by a query");
        }
        return bytes(state.getOrDefault(key, ABSENT));
    }

    /** Copies the values, because the snapshot is written while later commands are applied. */
    @Override
    public Optional<SnapshotWriter> snapshot() {
        SortedMap<String, String> captured = new TreeMap<>(values);
        return Optional.of(out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(captured.size());
            for (Map.Entry<String, String> entry : captured.entrySet()) {
                data.writeUTF(entry.getKey());
                data.writeUTF(entry.getValue());
            }
            data.write(padding);
            data.flush();
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        values.clear();
        for (int left = data.readInt(); left > 0; left--) {
            values.put(data.readUTF(), data.readUTF());
        }
        if (!Arrays.equals(data.readNBytes(padding.length), padding)) {
            throw new IOException("the padding differs");
        }
        if (data.read() >= 0) {
            throw new IOException("there are more bytes than were written");
        }
    }

    private byte[] cas(String[] words) {
        if (!get(words[1]).equals(words[2])) {
            return NOT_SWAPPED;
        }
        values.put(words[1], words[3]);
        return SWAPPED;
    }

    /** A value, or {@link #ABSENT}. */
    String get(String key) {
        return values.getOrDefault(key, ABSENT);
    }

    /** The values of all registers. */
    Map<String, String> state() {
        return values;
    }

    private static String orAbsent(@org.jspecify.annotations.Nullable String value) {
        return value == null ? ABSENT : value;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
