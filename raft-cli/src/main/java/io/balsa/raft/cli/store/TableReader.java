package io.balsa.raft.cli.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.raft.cli.common.CommandFailure;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Reads the tables in a state machine's snapshot (docs/internals/storage-format.md). It holds one row at a time. */
final class TableReader {

    private static final byte[] MARKER = "\377balsa-tables\0\r\n".getBytes(ISO_8859_1);
    private static final int VERSION = 1;

    /** Printing makes several copies of a key or value, so a larger share of the heap is not even read. */
    private static final long MAX_BLOB_BYTES = Runtime.getRuntime().maxMemory() / 8;

    /** A table's name and sizes. The sizes are those of the encoded keys and values, before compression. */
    record Table(String name, long rows, long keyBytes, long valueBytes) {}

    /** Receives the rows of one table, in the order of their keys. */
    interface RowAction {
        void accept(byte[] key, byte[] value) throws CommandFailure, RowRefused;
    }

    /** Why one row cannot be printed, and the remedy. */
    static final class RowRefused extends Exception {

        private static final long serialVersionUID = 1L;

        RowRefused(String reason) {
            super(reason);
        }
    }

    private record RowSize(int keyBytes, int valueBytes) {}

    private final DataInputStream in;
    private final Optional<String> wanted;
    private final RowAction action;

    private TableReader(InputStream state, Optional<String> wanted, RowAction action) {
        in = new DataInputStream(new BufferedInputStream(state));
        this.wanted = wanted;
        this.action = action;
    }

    /** Reads to the end, passes the wanted table's rows to the action, and returns all tables; none if it is another kind of state. */
    static List<Table> read(InputStream state, Optional<String> wanted, RowAction action)
            throws IOException, CommandFailure {
        return new TableReader(state, wanted, action).readTables();
    }

    private List<Table> readTables() throws IOException, CommandFailure {
        if (!Arrays.equals(in.readNBytes(MARKER.length), MARKER)) {
            return List.of();
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new IOException("its tables have format version " + version + ", but this release reads version "
                    + VERSION + "; use the release that wrote it");
        }
        if (in.readBoolean()) {
            skipBlob(); // the declared state
        }
        int count = in.readInt();
        List<Table> tables = new ArrayList<>();
        while (tables.size() < count) {
            tables.add(readTable());
        }
        if (count < 0 || in.read() >= 0) {
            throw new IOException("it is corrupt: it does not end after " + count + " tables");
        }
        return List.copyOf(tables);
    }

    private Table readTable() throws IOException, CommandFailure {
        String name = in.readUTF();
        long rows = in.readLong();
        if (rows <= 0) {
            throw new IOException("it is corrupt: table " + name + " has " + rows + " rows");
        }
        boolean isWanted = wanted.equals(Optional.of(name));
        long keyBytes = 0;
        long valueBytes = 0;
        for (long left = rows; left > 0; left--) {
            if (isWanted) {
                RowSize size = passRow(name, rows - left + 1);
                keyBytes += size.keyBytes();
                valueBytes += size.valueBytes();
            } else {
                keyBytes += skipBlob();
                valueBytes += skipBlob();
            }
        }
        return new Table(name, rows, keyBytes, valueBytes);
    }

    private RowSize passRow(String table, long number) throws IOException, CommandFailure {
        try {
            byte[] key = readBlob("key");
            byte[] value = readBlob("value");
            action.accept(key, value);
            return new RowSize(key.length, value.length);
        } catch (RowRefused e) {
            throw unprintable(table, number, String.valueOf(e.getMessage()));
        } catch (OutOfMemoryError _) {
            // Escapes can multiply a row's size. Only this thread allocates, and the row's copies are garbage by now.
            throw unprintable(table, number, "it is " + tooLarge());
        }
    }

    private static CommandFailure unprintable(String table, long number, String reason) {
        return new CommandFailure("cannot print row " + number + " of table '" + table + "': " + reason);
    }

    private static String tooLarge() {
        return "too large for a heap of " + (Runtime.getRuntime().maxMemory() >> 20) + " MiB; raise it with java -Xmx";
    }

    /** Allocates only as bytes arrive, so a corrupt length cannot exceed what the snapshot holds. */
    private byte[] readBlob(String part) throws IOException, RowRefused {
        int length = readLength();
        if (length > MAX_BLOB_BYTES) {
            throw new RowRefused("its " + part + " of " + length + " bytes is " + tooLarge());
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    private int skipBlob() throws IOException {
        int length = readLength();
        if (length > 0) {
            in.skipNBytes(length - 1);
            in.readByte(); // a file lets its reader skip beyond the end
        }
        return length;
    }

    private int readLength() throws IOException {
        int length = in.readInt();
        if (length < 0) {
            throw new IOException("it is corrupt: a length is " + length);
        }
        return length;
    }
}
