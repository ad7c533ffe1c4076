package io.balsa.raft.typed;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the index keys that a row carries in memory. A removal or an undo thus finds the row's entries without a codec or a key
 * function, even if that function is impure.
 *
 * <p>Such a row is its value, its keys, the value's length, and {@link RowCodec}'s flags. A key is the number of its index, its length and
 * its bytes. The keys are sorted and distinct.
 */
final class RowKeys {

    /** The flag of a row that has keys. */
    static final byte PRESENT = 4;

    static final int MAX_INDEXES = 100;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final int LONG_KEY = 0xff; // in place of a length; the real one follows
    private static final byte[] NO_ROW = {0};

    /** A key that a function has returned. */
    record Found(int index, Key key) implements Comparable<Found> {
        @Override
        public int compareTo(Found other) {
            return index == other.index ? key.compareTo(other.key) : Integer.compare(index, other.index);
        }
    }

    private final byte[] row;
    private final int end;
    private int index;
    private int from;
    private int to;

    /** Stands at the first key. */
    RowKeys(byte @Nullable [] row) {
        this.row = row == null ? NO_ROW : row;
        to = valueLength(this.row);
        end = hasKeys(this.row) ? this.row.length - 1 - Integer.BYTES : to;
        advance();
    }

    /** A copy of a row without keys, with these. It sorts the list. */
    static byte[] attach(byte[] row, List<Found> keys) {
        if (keys.isEmpty()) {
            return row;
        }
        keys.sort(null);
        int length = row.length + Integer.BYTES;
        for (int i = 0; i < keys.size(); i++) {
            int bytes = keys.get(i).key.bytes.length;
            length += isRepeated(keys, i) ? 0 : 2 + bytes + (bytes < LONG_KEY ? 0 : Integer.BYTES);
        }
        byte[] out = Arrays.copyOf(row, length);
        int at = row.length - 1;
        for (int i = 0; i < keys.size(); i++) {
            at = isRepeated(keys, i) ? at : write(keys.get(i), out, at);
        }
        INTS.set(out, at, row.length - 1);
        out[length - 1] = (byte) (row[row.length - 1] | PRESENT);
        return out;
    }

    private static boolean isRepeated(List<Found> sorted, int position) {
        return position > 0 && sorted.get(position).compareTo(sorted.get(position - 1)) == 0;
    }

    private static int write(Found found, byte[] out, int start) {
        byte[] key = found.key.bytes;
        int at = start;
        out[at++] = (byte) found.index;
        out[at++] = (byte) Math.min(key.length, LONG_KEY);
        if (key.length >= LONG_KEY) {
            INTS.set(out, at, key.length);
            at += Integer.BYTES;
        }
        System.arraycopy(key, 0, out, at, key.length);
        return at + key.length;
    }

    private static boolean hasKeys(byte[] row) {
        return (row[row.length - 1] & PRESENT) != 0;
    }

    /** The length of the encoded value, with which every row starts. */
    static int valueLength(byte[] row) {
        return hasKeys(row) ? (int) INTS.get(row, row.length - 1 - Integer.BYTES) : row.length - 1;
    }

    /** Whether a row has this key in this index. */
    static boolean contains(byte @Nullable [] row, int index, byte[] key) {
        for (RowKeys keys = new RowKeys(row); keys.index <= index; keys.advance()) {
            if (keys.index == index && Arrays.equals(keys.row, keys.from, keys.to, key, 0, key.length)) {
                return true;
            }
        }
        return false;
    }

    void advance() {
        if (to == end) {
            index = MAX_INDEXES;
            return;
        }
        index = row[to];
        int length = row[to + 1] & 0xff;
        from = to + 2;
        if (length == LONG_KEY) {
            length = (int) INTS.get(row, from);
            from += Integer.BYTES;
        }
        to = from + length;
    }

    boolean isAtEnd() {
        return index == MAX_INDEXES;
    }

    /** The number of the current key's index; {@link #MAX_INDEXES} at the end. */
    int index() {
        return index;
    }

    /** Where the current key begins in the row. */
    int from() {
        return from;
    }

    int to() {
        return to;
    }

    byte[] bytes() {
        return Arrays.copyOfRange(row, from, to);
    }

    /** Compares the current keys. The end comes last. */
    int compareWith(RowKeys other) {
        return index != other.index || isAtEnd()
                ? Integer.compare(index, other.index)
                : Arrays.compareUnsigned(row, from, to, other.row, other.from, other.to);
    }
}
