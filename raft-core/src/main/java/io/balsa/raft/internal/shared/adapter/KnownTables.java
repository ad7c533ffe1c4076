package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.metrics.RaftMetrics;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/** Reports on the tables that one replica has used since its last restore began (ADR 267). Thread-safe, and waits for no command. */
public final class KnownTables {

    // Weak, because a wrapper may drop a state machine at any time.
    private final Set<TypedState> states = Collections.newSetFromMap(new WeakHashMap<>(1));

    synchronized void add(TypedState state) {
        states.add(state);
    }

    private synchronized Stream<TypedState> states() {
        return states.stream().toList().stream();
    }

    /** In the order of their names. Behind a wrapper, tables of the same name count as one. */
    public List<RaftMetrics.Table> sizes() {
        Map<String, RaftMetrics.Table> byName = new TreeMap<>();
        TypedState.Sizes sizes = (name, rows, indexRows) ->
                byName.merge(name, new RaftMetrics.Table(name, rows, indexRows), KnownTables::sum);
        states().forEach(state -> state.reportSizes(sizes));
        return List.copyOf(byName.values());
    }

    private static RaftMetrics.Table sum(RaftMetrics.Table one, RaftMetrics.Table other) {
        Map<String, Long> indexRows = new TreeMap<>(one.indexRows());
        other.indexRows().forEach((index, rows) -> indexRows.merge(index, rows, Long::sum));
        return new RaftMetrics.Table(one.name(), one.rows() + other.rows(), indexRows);
    }

    /** Names one unreadable index, which bounds the report. The log names each of them. */
    public Optional<RaftHealth.Problem> problem() {
        return states().flatMap(TypedState::unreadableIndexes)
                .min(Comparator.naturalOrder())
                .map(sentence -> new RaftHealth.Problem(RaftHealth.Kind.UNREADABLE_INDEX, sentence));
    }
}
