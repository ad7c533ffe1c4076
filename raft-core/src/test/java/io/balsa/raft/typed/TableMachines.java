package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.call.Call;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** State machines for the tests of tables, and the calls that a node would make on them. */
final class TableMachines {

    static final Codec<byte[]> RAW = Codec.of(bytes -> bytes, bytes -> bytes);

    /** Encodes any text, but decodes only numbers, without their leading zeros. */
    static final Codec<String> DIGITS =
            Codec.of(text -> text.getBytes(UTF_8), bytes -> Long.toString(Long.parseLong(new String(bytes, UTF_8))));

    private TableMachines() {}

    static class Bare extends TypedStateMachine<String, String, String, String> {
        Bare() {
            super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        }

        @Override
        protected String execute(String command) {
            return command;
        }

        @Override
        protected String read(String query) {
            return query;
        }
    }

    static class OneTable<K extends Comparable<? super K>, V> extends Bare {
        final StateTable<K, V> rows;

        OneTable(Codec<K> keys, Codec<V> values) {
            rows = declareTable("rows", keys, values);
        }
    }

    static class Tables extends Bare {
        final StateTable<Long, String> names = declareTable("names", Codec.int64(), Codec.utf8());
        final StateTable<Long, Long> spare = declareTable("spare", Codec.int64(), Codec.int64());
        final StateTable<String, Long> counts = declareTable("counts", Codec.utf8(), Codec.int64());

        /** Adds the rows of the golden files. */
        Tables filled() {
            names.put(7L, "");
            names.put(-1L, "Zo\u00eb");
            counts.put("apples", 5L);
            counts.put("", 0L);
            return this;
        }
    }

    static final class StateOnly<S> extends Bare {
        final State<S> value;

        StateOnly(S initial, Codec<S> codec) {
            value = state(initial, codec);
        }
    }

    static final class Both<S> extends Tables {
        final State<S> value;

        Both(S initial, Codec<S> codec) {
            value = state(initial, codec);
        }
    }

    static void inCommand(Runnable change) {
        Call.ofCommand(1).enter();
        try {
            change.run();
        } finally {
            Call.leave(Call.NONE);
        }
    }

    static byte[] saved(StateMachine machine) throws IOException {
        return written(machine.snapshot().orElseThrow());
    }

    static byte[] written(SnapshotWriter writer) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writer.writeTo(out);
        return out.toByteArray();
    }

    static <M extends StateMachine> M restored(M machine, byte[] snapshot) throws IOException {
        machine.restore(new ByteArrayInputStream(snapshot));
        return machine;
    }

    static Map<String, String> compared(StateMachine machine) throws IOException {
        return parts(machine.captureContents().orElseThrow());
    }

    /** Each part's bytes in hexadecimal. */
    static Map<String, String> parts(StateContents contents) throws IOException {
        Map<String, ByteArrayOutputStream> streams = new TreeMap<>();
        contents.writeTo(name -> streams.computeIfAbsent(name, _ -> new ByteArrayOutputStream()));
        Map<String, String> parts = new TreeMap<>();
        streams.forEach((name, out) -> parts.put(name, HexFormat.of().formatHex(out.toByteArray())));
        return parts;
    }
}
