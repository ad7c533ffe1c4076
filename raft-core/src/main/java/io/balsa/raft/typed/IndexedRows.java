package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import io.balsa.raft.internal.shared.adapter.KeyRange.Bound;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reads of one declared index. They follow the thread rules of its table. */
record IndexedRows<K extends Comparable<? super K>, V>(StateTable<K, V> table, KeyFunction<K, V> function)
        implements KeyedRows<K, V> {

    @Override
    public void checkTypes(Key start) {
        function.checkTypes(start);
    }

    @Override
    public boolean isEmpty(KeyRange<Key> range) {
        KeyRange<IndexEntry<K>> entries = entries(range);
        return read(trees -> indexIn(trees).first(entries) == null);
    }

    /** It takes no capture, which would make the next write copy a path of each tree. */
    @Override
    public Optional<Map.Entry<K, V>> first(KeyRange<Key> range) {
        KeyRange<IndexEntry<K>> entries = entries(range);
        return read(trees -> Optional.ofNullable(indexIn(trees).first(entries))
                        .map(entry -> trees.rows().row(entry.row())))
                .map(table::entry);
    }

    @Override
    public Iterator<Map.Entry<K, V>> scanRows(KeyRange<Key> range) {
        IndexScan<K, V> scan = scan(entries(range));
        return table.decoding(scan, scan::decode);
    }

    @Override
    public Iterator<K> scanKeys(KeyRange<Key> range) {
        return table.decoding(scan(entries(range)), entry -> table.codec().unshared(entry.row()));
    }

    @Override
    public Paging<K> paging(boolean isReversed) {
        return Paging.of(table.codec(), function.description(), isReversed);
    }

    @Override
    public Page<K, V> page(KeyRange<Key> range, @Nullable String cursor, int limit) {
        Paging<K> paging = paging(range.descending());
        IndexScan<K, V> scan = scan(entries(range).behind(paging.parse(cursor)));
        return paging.page(table.decoding(scan, entry -> entry), cursor, limit, scan::decode, entry -> entry);
    }

    /** Every read begins here. */
    private KeyRange<IndexEntry<K>> entries(KeyRange<Key> range) {
        table.onRead(table.rows().watches().ofIndex(function.number()), range);
        return new KeyRange<>(bound(range.low()), bound(range.high()), range.descending());
    }

    private Bound<IndexEntry<K>> bound(@Nullable Bound<Key> bound) {
        return new Bound<>(new IndexEntry<K>(Objects.requireNonNull(bound).key().bytes, null), bound.inclusive());
    }

    private IndexTree<K> indexIn(TableTrees<K> trees) {
        return trees.indexes().get(function.number());
    }

    /** Leaving out a row without a key would make a corrected build replay the log differently. */
    private <T> T read(Function<TableTrees<K>, T> reader) {
        record Result<K, T>(Map.@Nullable Entry<K, byte[]> withoutKey, T value) {}
        table.keyFunctions().onRead(function);
        Result<K, T> result = table.read(trees -> {
            K withoutKey = indexIn(trees).rowWithoutKey();
            return new Result<>(withoutKey == null ? null : trees.rows().row(withoutKey), reader.apply(trees));
        });
        if (result.withoutKey != null) {
            throw table.keyFunctions().unreadable(function, result.withoutKey.getKey(), result.withoutKey.getValue());
        }
        return result.value;
    }

    private IndexScan<K, V> scan(KeyRange<IndexEntry<K>> range) {
        boolean isInView = table.isInView();
        long changes = table.rows().changes();
        BooleanSupplier isSameChange = isInView ? () -> false : table.sameChange();
        return new IndexScan<>(
                table,
                function,
                read(trees -> isInView ? trees : trees.capture()),
                range,
                () -> table.rows().changes() != changes && isSameChange.getAsBoolean());
    }
}
