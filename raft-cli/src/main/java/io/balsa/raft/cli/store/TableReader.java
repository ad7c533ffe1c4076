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

    /** A table's name and sizes. The sizes are those of the encoded keys and values, before compression. */
    record Table(String name, long rows, long keyBytes, long valueBytes) {}

    /** Receives the rows of one table, in the order of their keys. */
    interface RowAction {
        void accept(byte[] key, byte[] value) throws CommandFailure;
    }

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
        return tables;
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
                byte[] key = readBlob();
                byte[] value = readBlob();
                action.accept(key, value);
                keyBytes += key.length;
                valueBytes += value.length;
            } else {
                keyBytes += skipBlob();
                valueBytes += skipBlob();
            }
        }
        return new Table(name, rows, keyBytes, valueBytes);
    }

    /** Allocates only as bytes arrive, so a corrupt length cannot exceed what the snapshot holds. */
    private byte[] readBlob() throws IOException {
        int length = readLength();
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
