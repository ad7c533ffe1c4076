package io.balsa.raft.examples.tutorial;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.TreeMap;
import tools.jackson.core.type.TypeReference;

/** Keeps the counts in the map until application level 2, and in the table from then on. */
final class MigratingStock extends TypedStateMachine<Stock.Change, Boolean, Stock.Count, Long> {

    private final State<TreeMap<String, Long>> map = state(new TreeMap<>(), JacksonCodec.of(new TypeReference<>() {}));
    private final StateTable<String, Long> counts =
            declareTable("counts", JacksonCodec.canonical(String.class), Codec.int64());

    MigratingStock() {
        super(Stock.PROTOCOL);
    }

    @Override
    public void levelChanged(int from, int to) {
        while (usesTable() && !map.get().isEmpty()) {
            var row = map.get().pollFirstEntry();
            counts.put(row.getKey(), row.getValue());
        }
    }

    @Override
    protected boolean wantsFullTrial() {
        return true;
    }

    private boolean usesTable() {
        return ApplicationLevel.current() >= 2;
    }

    @Override
    protected Boolean execute(Stock.Change change) {
        long count = count(change.item()) + change.amount();
        if (count < 0) {
            return false;
        }
        if (usesTable()) {
            counts.put(change.item(), count);
        } else {
            map.get().put(change.item(), count);
        }
        return true;
    }

    @Override
    protected Long read(Stock.Count query) {
        return count(query.item());
    }

    long count(String item) {
        return usesTable() ? counts.get(item).orElse(0L) : map.get().getOrDefault(item, 0L);
    }
}
