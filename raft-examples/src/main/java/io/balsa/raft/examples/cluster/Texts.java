package io.balsa.raft.examples.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.InputStream;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** A replicated map from names to texts. A command is {@code NAME=TEXT}. */
final class Texts implements StateMachine {

    private static final JsonMapper JSON = new JsonMapper();

    private SortedMap<String, String> texts = new TreeMap<>();

    static byte[] command(String name, String text) {
        return (name + "=" + text).getBytes(UTF_8);
    }

    @Override
    public byte[] apply(Command command) {
        String[] nameAndText = new String(command.data(), UTF_8).split("=", 2);
        texts.put(nameAndText[0], nameAndText[1]);
        return new byte[0];
    }

    /** Copies the map, for a read or a snapshot. Both run between two commands, so no lock is needed. */
    SortedMap<String, String> copy() {
        return new TreeMap<>(texts);
    }

    /**
     * Commands wait while the map is copied, but not while the copy is written to disk. If your state is too large to
     * copy, keep it in a persistent (immutable) map.
     */
    @Override
    public Optional<SnapshotWriter> snapshot() {
        SortedMap<String, String> captured = copy();
        return Optional.of(out -> out.write(JSON.writeValueAsBytes(captured)));
    }

    @Override
    public void restore(InputStream in) {
        texts = JSON.readValue(in, new TypeReference<TreeMap<String, String>>() {});
    }
}
