package io.balsa.raft.examples.tutorial;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.TreeMap;
import tools.jackson.core.type.TypeReference;

/** Keeps the counts in the map until application level 2, and then moves a few to the table with each command. */
final class GradualStock extends TypedStateMachine<Stock.Change, Boolean, Stock.Count, Long> {

    private final State<TreeMap<String, Long>> map = state(new TreeMap<>(), JacksonCodec.of(new TypeReference<>() {}));
    private final StateTable<String, Long> counts =
            declareTable("counts", JacksonCodec.canonical(String.class), Codec.int64());

    GradualStock() {
        super(Stock.PROTOCOL);
    }

    private void write(String item, long count) {
        map.get().remove(item);
        counts.put(item, count);
        for (int moved = 0; moved < 10 && !map.get().isEmpty(); moved++) {
            var row = map.get().pollFirstEntry();
            counts.put(row.getKey(), row.getValue());
        }
    }

    @Override
    protected Long read(Stock.Count query) {
        return count(query.item());
    }

    long count(String item) {
        return counts.get(item).orElseGet(() -> map.get().getOrDefault(item, 0L));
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
            write(change.item(), count);
        } else {
            map.get().put(change.item(), count);
        }
        return true;
    }

    int rowsToMove() {
        return map.get().size();
    }
}
