package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.RowTree;
import io.balsa.raft.internal.shared.adapter.ValueLoss;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows of one table in a snapshot or a comparison: their number, then each key and value with its length.
 *
 * @param isTrial whether they are written at a higher library level than their node's, so that a row's check proves nothing for later
 */
record TableRows<K extends Comparable<? super K>, V>(
        RowCodec<K, V> codec, RowTree<K, byte[]> tree, KeyFunctions<K, V> indexes, boolean isTrial) {

    private static final Logger LOG = LoggerFactory.getLogger(StateTable.class);

    String name() {
        return codec.table();
    }

    /** Fails for a row that {@link #restore} would refuse, so that the node keeps its log. */
    void writeSnapshot(DataOutputStream out) throws IOException {
        out.writeLong(tree.size());
        for (Map.Entry<K, byte[]> row : tree.rows(null, Map::entry)) {
            try {
                if (isTrial) {
                    codec.verify(row.getKey(), row.getValue());
                } else {
                    codec.check(row.getKey(), row.getValue());
                }
            } catch (IllegalArgumentException e) {
                String fault = e.getMessage() + "; correct the codec, or remove the row with a command";
                // No command can remove a key that is not comparable, so it must not block an activation for ever.
                throw new IOException(fault, codec.isComparable(row.getKey()) ? new ValueLoss.Refusal(fault, e) : e);
            }
            writeBytes(out, codec.keys().encode(row.getKey()));
            int length = RowKeys.valueLength(row.getValue());
            out.writeInt(length);
            out.write(row.getValue(), 0, length);
        }
    }

    /**
     * Encodes each value again, because replicas may have stored it with different builds of the application. Those may declare
     * different indexes too, so each replica only checks that its own would be the same after a restart.
     */
    void writeCompared(DataOutputStream out) throws IOException {
        out.writeLong(tree.size());
        for (Map.Entry<K, byte[]> row : tree.rows(null, Map::entry)) {
            writeBytes(out, codec.encodedKey(row.getKey()));
            writeBytes(out, codec.encodedAgain(row.getKey(), row.getValue()));
            indexes.checkRepeatable(row.getKey(), row.getValue());
        }
    }

    void restore(DataInputStream in, KeyFunctions.Writer writer) throws IOException {
        long count = in.readLong();
        if (count <= 0 || tree.size() > 0) {
            throw new IOException("the snapshot is corrupt: table " + name() + " is empty or listed twice");
        }
        try {
            K previous = null;
            boolean isSorted = true;
            for (long left = count; left > 0; left--) {
                K key = codec.key(readBytes(in));
                if (isSorted && previous != null && previous.compareTo(key) > 0) {
                    isSorted = false;
                    warnOfOrder(previous, key);
                }
                previous = key;
                if (!tree.put(key, codec.restoredRow(key, readBytes(in), indexes, writer))) {
                    throw new IllegalArgumentException("this build reads two of its keys as " + RowCodec.shown(key));
                }
            }
        } catch (RuntimeException e) {
            String reason = RowCodec.escaped(String.valueOf(e.getMessage()));
            throw new IOException("cannot restore table " + name() + " from the snapshot: " + reason, e);
        }
    }

    /** It only warns, because the rows are whole, and commands that never scan the table are not affected. */
    private void warnOfOrder(K previous, K key) {
        LOG.warn(
                "The snapshot has key {} of table {} before key {}, but this build sorts them the other way. A command that scans the"
                        + " table can then differ between builds, and in a replay. To change the order of the keys, declare a new table",
                RowCodec.shown(previous),
                name(),
                RowCodec.shown(key));
    }

    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Allocates only as bytes arrive, so a corrupt length cannot exceed what the snapshot holds. */
    static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0) {
            throw new IOException("the snapshot is corrupt: a length is " + length);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }
}
