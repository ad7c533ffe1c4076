package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.adapter.ValueLoss;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Converts and checks the rows of one table. Thread-safe.
 *
 * <p>In memory, a row is its encoded value and one more byte, which says whether the row is known to be restorable or incomplete. Snapshots therefore
 * decode each row only once. That byte is set without a lock, because a thread that misses it only checks again. The application's codec
 * never sees this array, so even one that passes arrays through cannot change a captured row. In a table with indexes, {@link RowKeys} stand
 * between the value and that byte.
 */
record RowCodec<K extends Comparable<? super K>, V>(String table, Codec<K> keys, Codec<V> values) {

    private static final byte CHECKED = 1;
    private static final byte INCOMPLETE = 2;
    private static final String LOSS = "a value that its codec does not give back";
    private static final int MAX_SHOWN_KEY_CHARS = 100;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

    /** This codec, with the lossless form of {@link Codec#utf8} for the keys. */
    @SuppressWarnings("unchecked") // the keys are strings then
    RowCodec<K, V> withLosslessKeys() {
        return Utf8Codecs.STANDARD.equals(keys) ? new RowCodec<>(table, (Codec<K>) Utf8Codecs.LOSSLESS, values) : this;
    }

    /** Only the key's own fault counts here, and none of its codec. */
    @SuppressWarnings("SelfComparison")
    void requireComparable(K key) {
        try {
            var _ = key.compareTo(key);
        } catch (RuntimeException e) {
            throw refusal(key, "a key that cannot be compared with itself", e);
        }
    }

    boolean isComparable(K key) {
        try {
            requireComparable(key);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** What {@link #row} does about a row that would fail {@link #check}. */
    enum Faults {
        /** Snapshots fail until the row is gone. */
        FLAGGED,
        /** A loss that the codec reports is refused. Any other fault is left to the snapshots, which saves a decoding. */
        LOSS_REFUSED,
        REFUSED
    }

    byte[] row(K key, V value, Faults faults) {
        ValueLoss.Encoded encoded = ValueLoss.encode(ValueLoss.Purpose.ROW, values::encode, value);
        byte[] row = unchecked(encoded.bytes());
        if (faults == Faults.REFUSED) {
            check(key, row);
        }
        if (encoded.loss() != null) {
            String loss = describe(key, LOSS) + ": " + escaped(encoded.loss());
            if (faults != Faults.FLAGGED) {
                throw new IllegalArgumentException(loss);
            }
            Call.current().onLoss(loss);
            row[row.length - 1] = INCOMPLETE;
        }
        return row;
    }

    /** The bytes of a key, whatever its codec loses. */
    byte[] encodedKey(K key) {
        return ValueLoss.encode(ValueLoss.Purpose.UNCHECKED, keys::encode, key).bytes();
    }

    /** The bytes that this build would have stored for a row's value. */
    byte[] encodedAgain(K key, byte[] row) {
        return ValueLoss.encode(ValueLoss.Purpose.UNCHECKED, values::encode, value(key, row))
                .bytes();
    }

    /** The row for a value from a snapshot. It is decoded now, so that a build that cannot read it stops at its first node. */
    byte[] restoredRow(K key, byte[] encoded, KeyFunctions<K, V> indexes, KeyFunctions.Writer writer) {
        byte[] row = unchecked(encoded);
        long ignored = Call.ignoredFields();
        V value = decode(key, encoded);
        if (Call.ignoredFields() != ignored) {
            return indexes.indexed(key, withoutIgnoredFields(key, value), writer);
        }
        row[encoded.length] = CHECKED;
        return indexes.restored(key, row, value, writer);
    }

    /** Commands refuse the fields that a restore ignores, so the row gets the bytes that this build would have stored (ADR 180). */
    private byte[] withoutIgnoredFields(K key, V value) {
        ValueLoss.Encoded encoded = ValueLoss.encode(ValueLoss.Purpose.ROW, values::encode, value);
        if (encoded.loss() != null) {
            Call.current().onLoss(encoded.loss());
        }
        byte[] row = unchecked(encoded.bytes());
        long ignored = Call.ignoredFields();
        check(key, row);
        if (Call.ignoredFields() != ignored) {
            throw new IllegalArgumentException(describe(key, "an unknown field, which its codec writes again"));
        }
        return row;
    }

    private static byte[] unchecked(byte[] encoded) {
        return Arrays.copyOf(encoded, encoded.length + 1);
    }

    private static boolean has(byte[] row, byte flag) {
        return (row[row.length - 1] & flag) != 0;
    }

    static byte[] encodedValue(byte[] row) {
        return Arrays.copyOf(row, RowKeys.valueLength(row));
    }

    V value(K key, byte[] row) {
        return decode(key, encodedValue(row));
    }

    private V decode(K key, byte[] encoded) {
        try {
            return Objects.requireNonNull(values.decode(encoded), "the codec returned null");
        } catch (RuntimeException e) {
            throw refusal(key, "a value that cannot be decoded", e);
        }
    }

    K key(byte[] encoded) {
        return Objects.requireNonNull(keys.decode(encoded), "the codec returned a null key");
    }

    /** The key as a restored node would hold it. If the codec loses it, the original stays, because the copy may be another row's key. */
    K copyIfPossible(K key) {
        try {
            return copy(key);
        } catch (RuntimeException _) {
            return key;
        }
    }

    /** A stored key for the application, which could change it by accident: merely reading a {@code ByteBuffer} does. */
    K unshared(K key) {
        boolean isImmutable = key instanceof String
                || key instanceof Long
                || key instanceof Integer
                || key instanceof UUID
                || key instanceof Key;
        return isImmutable ? key : copyIfPossible(key);
    }

    boolean hasCompositeKeys() {
        return Key.codec().equals(keys);
    }

    private K copy(K key) {
        if (key instanceof Key && hasCompositeKeys()) {
            return key;
        }
        K copy = key(encodedKey(key));
        if (copy.compareTo(key) != 0) {
            throw new IllegalArgumentException("it is decoded as " + shown(copy));
        }
        return copy;
    }

    /** The key as a restored node would hold it. Throws {@link IllegalArgumentException} if that is another key. */
    K exactCopy(K key) {
        try {
            return copy(key);
        } catch (RuntimeException e) {
            throw refusal(key, "a key that its codec does not give back", e);
        }
    }

    /** Throws {@link IllegalArgumentException} unless a restore can read this row, with all the data that was put. */
    void check(K key, byte[] row) {
        verify(key, row);
        if (!has(row, CHECKED)) { // a write would dirty every row of a snapshot
            row[row.length - 1] |= CHECKED;
        }
    }

    /** Like {@link #check}, but remembers nothing. */
    void verify(K key, byte[] row) {
        if (has(row, CHECKED)) {
            return;
        }
        var _ = exactCopy(key);
        value(key, row);
        if (has(row, INCOMPLETE)) {
            throw new IllegalArgumentException(describe(key, LOSS));
        }
    }

    private IllegalArgumentException refusal(K key, String fault, RuntimeException cause) {
        String reason = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
        return new IllegalArgumentException(describe(key, fault) + ": " + escaped(reason), cause);
    }

    private String describe(K key, String fault) {
        return "row " + shown(key) + " of table " + table + " has " + fault;
    }

    /** A key may come from a client, and must not pass for a line of the log. */
    static String shown(Object key) {
        String text = key.toString();
        return escaped(text.length() <= MAX_SHOWN_KEY_CHARS ? text : text.substring(0, MAX_SHOWN_KEY_CHARS) + "...");
    }

    /** A command's result may quote a message, so a command below the level of {@code TABLE_KEYS} gets the text that it always got. */
    static String escaped(String text) {
        if (!LibraryFeature.TABLE_KEYS.isActiveAt(ChangeScope.levelWithoutNode())) {
            return text;
        }
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(match -> match.group()
                        .chars()
                        .mapToObj(unit -> "\\\\u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining()));
    }
}
