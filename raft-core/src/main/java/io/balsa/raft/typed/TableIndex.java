package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import io.balsa.raft.internal.shared.adapter.KeyRange.Bound;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table's rows in the order of a {@link Key}, and then of their own keys. {@link StateTable#index} declares one. Like a {@link TableRange},
 * it is immutable and holds no rows, and each method narrows it. {@link #with} fixes the first parts, and a bound applies to the next part.
 *
 * <pre>{@code
 * Page<Long, Order> page = byEvent.with("opera", PAID).page(cursor, 100);
 * byDeadline.atMost(now()).keys().limit(500).forEach(holds::remove);
 * }</pre>
 *
 * <p>Only a part of the same type meets a bound, so an absent part meets none. A lookup in a declared index with a part of the wrong type
 * throws {@link IllegalArgumentException} in a query or a test, and finds nothing in a node's command. An enum cannot be a bound.
 *
 * <p>Scans behave as those of a range do, and skip a row to which their command has given another key. Every read throws
 * {@link IllegalStateException} while the table has a row for which the index's function throws.
 *
 * @param <K> the table's keys
 * @param <V> values
 */
@SuppressWarnings("exports") // applications need not read the annotations
public final class TableIndex<K extends Comparable<? super K>, V> implements Iterable<Map.Entry<K, V>> {

    private static final byte[] NO_PARTS = {};

    private final KeyedRows<K, V> rows;
    private final byte[] fixed; // the parts that all keys start with
    private final KeyRange<Key> range;

    private TableIndex(KeyedRows<K, V> rows, byte[] fixed, KeyRange<Key> range) {
        this.rows = rows;
        this.fixed = fixed;
        this.range = range;
    }

    static <K extends Comparable<? super K>, V> TableIndex<K, V> of(KeyedRows<K, V> rows) {
        return new TableIndex<>(rows, NO_PARTS, KeyRange.<Key>all())
                .between(NO_PARTS, NO_PARTS, KeyFormat.behind(NO_PARTS));
    }

    /** The rows whose next parts equal these. */
    public TableIndex<K, V> with(@Nullable Object part, @Nullable Object @Nullable ... more) {
        byte[] parts = checked(Key.of(part, more));
        return between(parts, parts, KeyFormat.behind(parts));
    }

    /** The rows whose next part is equal to this one or greater. */
    public TableIndex<K, V> atLeast(Object part) {
        byte[] bound = bound(part);
        return between(NO_PARTS, bound, KeyFormat.endOfKind(bound));
    }

    /** The rows whose next part is greater than this one. */
    public TableIndex<K, V> above(Object part) {
        byte[] bound = bound(part);
        return between(NO_PARTS, KeyFormat.behind(bound), KeyFormat.endOfKind(bound));
    }

    /** The rows whose next part is equal to this one or less. */
    public TableIndex<K, V> atMost(Object part) {
        byte[] bound = bound(part);
        return between(NO_PARTS, KeyFormat.startOfKind(bound), KeyFormat.behind(bound));
    }

    /** The rows whose next part is less than this one. */
    public TableIndex<K, V> below(Object part) {
        byte[] bound = bound(part);
        return between(NO_PARTS, KeyFormat.startOfKind(bound), bound);
    }

    /** The rows whose next part is a string that starts with this text. */
    public TableIndex<K, V> startingWith(String text) {
        byte[] start = KeyFormat.unterminated(bound(text));
        return between(NO_PARTS, start, KeyFormat.behind(start));
    }

    private byte[] bound(Object part) {
        Key key = Key.of(Objects.requireNonNull(part, "part"));
        Object content = part instanceof Optional<?> optional ? optional.orElse(null) : part;
        if (content instanceof Enum
                && (!Call.current().isEntry() || Call.current().isEntryWith(LibraryFeature.DATE_KEYS))) {
            throw new IllegalArgumentException(
                    "an enum cannot be a bound, because keys sort by its name; index a number instead");
        }
        if (KeyFormat.isAbsent(key.bytes)) {
            throw new IllegalArgumentException("a bound cannot be empty; find absent parts with with(null)");
        }
        return checked(key);
    }

    private byte[] checked(Key next) {
        rows.checkTypes(new Key(KeyFormat.join(fixed, next.bytes)));
        return next.bytes;
    }

    /** All three arguments follow the parts that are already fixed. */
    private TableIndex<K, V> between(byte[] alsoFixed, byte[] low, byte[] high) {
        return new TableIndex<>(
                rows,
                KeyFormat.join(fixed, alsoFixed),
                range.above(new Bound<>(new Key(KeyFormat.join(fixed, low)), /* inclusive= */ true))
                        .below(new Bound<>(new Key(KeyFormat.join(fixed, high)), /* inclusive= */ false)));
    }

    /** The same rows in the opposite order. Bounds keep their meaning. */
    public TableIndex<K, V> reversed() {
        return new TableIndex<>(rows, fixed, range.reversed());
    }

    /** Whether there is no such row. It decodes nothing. */
    public boolean isEmpty() {
        return rows.isEmpty(range);
    }

    /** The first row in this order, or empty if there is none. */
    public Optional<Map.Entry<K, V>> first() {
        return rows.first(range);
    }

    /** Begins a scan of the rows. Each is decoded when it is reached. */
    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return rows.scanRows(range);
    }

    /** Begins a scan of the rows, as {@link #iterator} does. */
    public Stream<Map.Entry<K, V>> stream() {
        return TableRange.streamOf(rows.table(), iterator());
    }

    /** Begins a scan of the rows' own keys, which decodes no value. */
    public Stream<K> keys() {
        return TableRange.streamOf(rows.table(), rows.scanKeys(range));
    }

    /** Like {@link TableRange#page}. A row whose key in the index changes between two pages can be missed, or appear in both. */
    public Page<K, V> page(@Nullable String cursor, int limit) {
        return rows.page(range, cursor, limit);
    }

    /** Like {@link TableRange#checkCursor}. */
    public void checkCursor(@Nullable String cursor) {
        var _ = rows.paging(range.descending()).parse(cursor);
    }
}
