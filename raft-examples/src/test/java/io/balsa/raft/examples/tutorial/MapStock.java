package io.balsa.raft.examples.tutorial;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.TreeMap;
import tools.jackson.core.type.TypeReference;

/** The stock before its migration to a table. */
final class MapStock extends TypedStateMachine<Stock.Change, Boolean, Stock.Count, Long> {

    private final State<TreeMap<String, Long>> map = state(new TreeMap<>(), JacksonCodec.of(new TypeReference<>() {}));

    MapStock() {
        super(Stock.PROTOCOL);
    }

    @Override
    protected Boolean execute(Stock.Change change) {
        long count = count(change.item()) + change.amount();
        if (count < 0) {
            return false;
        }
        map.get().put(change.item(), count);
        return true;
    }

    @Override
    protected Long read(Stock.Count query) {
        return count(query.item());
    }

    long count(String item) {
        return map.get().getOrDefault(item, 0L);
    }
}
