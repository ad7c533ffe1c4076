package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.typed.TypedStateMachine.State;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot format of a state machine that declares tables: a marker, a version, the state, and the tables that have rows. Without
 * rows, the snapshot is only the encoded state, which a build without tables can restore.
 */
final class TableSnapshot {

    /** It is not UTF-8, so the JSON codec of a build without tables refuses it. */
    private static final byte[] MARKER = "\377balsa-tables\0\r\n".getBytes(ISO_8859_1);

    private static final int VERSION = 1;

    private TableSnapshot() {}

    /** A writer of the encoded state, if one is declared, and of these captured tables. */
    static SnapshotWriter writer(byte @Nullable [] state, List<TableRows<?, ?>> tables) {
        if (state != null && tables.isEmpty() && !startsWithMarker(state)) {
            return out -> out.write(state);
        }
        return stream -> {
            stream.write(MARKER); // unbuffered, because a host's test for shared state stops at the first byte
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream));
            out.writeInt(VERSION);
            out.writeBoolean(state != null);
            if (state != null) {
                TableRows.writeBytes(out, state);
            }
            out.writeInt(tables.size());
            for (TableRows<?, ?> table : tables) {
                out.writeUTF(table.name());
                table.writeSnapshot(out);
            }
            out.flush();
        };
    }

    private static boolean startsWithMarker(byte[] bytes) {
        return Arrays.equals(bytes, 0, Math.min(bytes.length, MARKER.length), MARKER, 0, MARKER.length);
    }

    /** Reads either form into the state and the tables, which must be empty. */
    static void restore(InputStream stream, @Nullable State<?> state, Map<String, StateTable<?, ?>.Refill> tables)
            throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(stream));
        in.mark(MARKER.length);
        if (!startsWithMarker(in.readNBytes(MARKER.length))) {
            in.reset();
            declared(state).restore(in::readAllBytes);
            return;
        }
        try {
            int version = in.readInt();
            if (version != VERSION) {
                throw new IOException("the snapshot's tables have format version " + version
                        + ", but this release reads version " + VERSION + "; run the release that wrote it");
            }
            restoreState(in, state);
            restoreTables(in, tables);
        } catch (EOFException e) {
            throw new IOException("the snapshot is corrupt: it ends early", e);
        }
    }

    private static void restoreState(DataInputStream in, @Nullable State<?> state) throws IOException {
        if (in.readBoolean()) {
            declared(state).restore(() -> TableRows.readBytes(in));
        } else if (state != null) {
            throw new IOException(
                    "this build declares a state(...), but the snapshot has none; keep the new value in a table");
        }
    }

    private static State<?> declared(@Nullable State<?> state) throws IOException {
        if (state == null) {
            throw new IOException("the snapshot holds a state(...), which this build does not declare;"
                    + " keep it declared beside the tables (docs/guides/tables.md)");
        }
        return state;
    }

    private static void restoreTables(DataInputStream in, Map<String, StateTable<?, ?>.Refill> tables)
            throws IOException {
        int count = in.readInt();
        for (int left = count; left > 0; left--) {
            String name = in.readUTF();
            StateTable<?, ?>.Refill table = tables.get(name);
            if (table == null) {
                throw new IOException("the snapshot has rows of table " + name + ", but this build declares only "
                        + tables.keySet() + "; run a build that declares it");
            }
            table.restore(in);
        }
        if (count < 0 || in.read() >= 0) {
            throw new IOException("the snapshot is corrupt: it does not end after " + count + " tables");
        }
    }
}
