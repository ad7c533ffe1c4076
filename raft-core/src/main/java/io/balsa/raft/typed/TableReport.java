package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.TypedState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What health and metrics say about one table. Any thread may ask. It waits for no command, so it can show the writes of a running one. */
record TableReport<K extends Comparable<? super K>>(StateTable<K, ?> table) {

    void reportTo(TypedState.Sizes sizes) {
        Map<String, Long> indexRows = new TreeMap<>();
        functions()
                .forEach(function ->
                        indexRows.put(function.name(), indexOf(function).size()));
        sizes.add(table.codec().table(), table.rows().size(), indexRows);
    }

    Stream<String> unreadableIndexes() {
        return functions().stream()
                .flatMap(function ->
                        Stream.ofNullable(indexOf(function).rowWithoutKey()).map(function::whyUnreadable));
    }

    private List<? extends KeyFunction<K, ?>> functions() {
        synchronized (table.rows()) {
            return List.copyOf(table.keyFunctions().all());
        }
    }

    private IndexTree<K> indexOf(KeyFunction<K, ?> function) {
        return table.rows().unguardedIndex(function.number());
    }
}
