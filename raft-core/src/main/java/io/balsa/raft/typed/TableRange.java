package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import io.balsa.raft.internal.shared.adapter.KeyRange.Bound;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A range of a table's keys, with a direction. {@link StateTable#range} gives the whole table, and each bound narrows the range. A range is
 * immutable, holds no rows, and can be scanned many times.
 *
 * <pre>{@code
 * Page<String, Long> page = files.range().startingWith("photos/").page(cursor, 100);
 * Optional<Map.Entry<Long, Order>> latest = orders.range().reversed().first();
 * }</pre>
 *
 * <p>A scan begins with the call of {@link #iterator}, {@link #stream} or {@link #keys}, and takes its keys from the table as it is then. It
 * therefore always ends, whatever its loop adds. If the command that began the scan replaces or removes a row that is still to come, the scan
 * gives the new value or skips the row. Later commands do not affect a scan, so a query may return a stream that another thread consumes.
 * Until then, the heap keeps the old version of each row that changes.
 *
 * <p>In a {@linkplain TypedStateMachine#readsConcurrently concurrent query}, a range's stream does not split, because only the query's thread
 * can read its view of the tables.
 *
 * @param <K> keys, in their natural order
 * @param <V> values
 */
@SuppressWarnings("exports") // applications need not read the annotations
public final class TableRange<K extends Comparable<? super K>, V> implements Iterable<Map.Entry<K, V>> {

    private static final int CHARACTERISTICS = Spliterator.ORDERED | Spliterator.NONNULL;

    private final StateTable<K, V> table;
    private final KeyRange<K> keys;

    TableRange(StateTable<K, V> table, KeyRange<K> keys) {
        this.table = table;
        this.keys = keys;
    }

    /** The part whose keys are equal to this key or greater. */
    public TableRange<K, V> atLeast(K key) {
        return new TableRange<>(table, keys.above(including(key)));
    }

    /** The part whose keys are greater than this key. */
    public TableRange<K, V> above(K key) {
        return new TableRange<>(table, keys.above(excluding(key)));
    }

    /** The part whose keys are equal to this key or less. */
    public TableRange<K, V> atMost(K key) {
        return new TableRange<>(table, keys.below(including(key)));
    }

    /** The part whose keys are less than this key. */
    public TableRange<K, V> below(K key) {
        return new TableRange<>(table, keys.below(excluding(key)));
    }

    private Bound<K> including(K key) {
        return new Bound<>(Objects.requireNonNull(key, "key"), /* inclusive= */ true);
    }

    private Bound<K> excluding(K key) {
        return new Bound<>(Objects.requireNonNull(key, "key"), /* inclusive= */ false);
    }

    /**
     * The part whose keys start with this text.
     *
     * @throws IllegalArgumentException if the table's keys are not strings
     */
    @SuppressWarnings("unchecked") // the prefix shows that the keys are strings
    public TableRange<K, V> startingWith(K prefix) {
        if (!(Objects.requireNonNull(prefix, "prefix") instanceof String text)) {
            throw new IllegalArgumentException("only a string can be a prefix, not a "
                    + prefix.getClass().getName() + "; give the range a lower and an upper bound instead");
        }
        Bound<String> end = KeyRange.startingWith(text).high();
        TableRange<K, V> open = atLeast(prefix);
        return end == null ? open : open.below((K) end.key());
    }

    /** The same keys in the opposite order. Bounds keep their meaning. */
    public TableRange<K, V> reversed() {
        return new TableRange<>(table, keys.reversed());
    }

    /** The first row in this range's order, or empty if the range has none. */
    public Optional<Map.Entry<K, V>> first() {
        return table.first(keys);
    }

    /** Begins a scan of the rows. Each is decoded when it is reached. The entries and the iterator are read-only. */
    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return table.scanRows(keys);
    }

    /** Begins a scan of the rows, as {@link #iterator} does. */
    public Stream<Map.Entry<K, V>> stream() {
        return streamOf(table, iterator());
    }

    /** Begins a scan of the keys, which decodes no value. */
    public Stream<K> keys() {
        return streamOf(table, table.scanKeys(keys));
    }

    /**
     * Up to {@code limit} rows behind a cursor. A cursor only narrows this range, so a client cannot leave the range with it.
     *
     * @param cursor from the previous page; null or empty for the first one
     * @throws IllegalArgumentException if the limit is below 1, or the cursor is corrupt or belongs to another table, index or direction.
     *     In a command that counts as a bug, so let {@code check} call {@link #checkCursor}
     */
    public Page<K, V> page(@Nullable String cursor, int limit) {
        Paging<K> paging = paging(keys.descending());
        IndexEntry<K> last = paging.parse(cursor);
        return paging.page(
                table.decoding(table.scan(keys.behind(last == null ? null : last.row())), row -> row),
                cursor,
                limit,
                table::entry,
                row -> new IndexEntry<>(IndexEntry.NO_KEY, row.getKey()));
    }

    /** Throws what {@link #page} would throw for this cursor. It reads no row, so a command's validator may call it. */
    public void checkCursor(@Nullable String cursor) {
        var _ = paging(keys.descending()).parse(cursor);
    }

    Paging<K> paging(boolean isReversed) {
        return Paging.of(table.codec(), "table " + table.codec().table(), isReversed);
    }

    static <T> Stream<T> streamOf(StateTable<?, ?> table, Iterator<T> scan) {
        return StreamSupport.stream(
                table.isInView() ? new Unsplit<>(scan) : Spliterators.spliteratorUnknownSize(scan, CHARACTERISTICS),
                false);
    }

    /** Keeps even a parallel stream on the thread that consumes it. */
    private static final class Unsplit<T> extends Spliterators.AbstractSpliterator<T> {
        private final Iterator<T> scan;

        Unsplit(Iterator<T> scan) {
            super(Long.MAX_VALUE, CHARACTERISTICS);
            this.scan = scan;
        }

        @Override
        public boolean tryAdvance(Consumer<? super T> action) {
            boolean hasNext = scan.hasNext();
            if (hasNext) {
                action.accept(scan.next());
            }
            return hasNext;
        }

        @Override
        public @Nullable Spliterator<T> trySplit() {
            return null;
        }
    }
}
