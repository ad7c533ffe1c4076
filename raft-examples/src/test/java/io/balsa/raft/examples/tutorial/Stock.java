package io.balsa.raft.examples.tutorial;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.Returns;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.TreeMap;
import tools.jackson.core.type.TypeReference;

/** A shop's stock. A command returns whether it succeeded, and a query returns an item's count. */
final class Stock extends TypedStateMachine<Stock.Change, Boolean, Stock.Count, Long> {

    record Change(String item, int amount) implements Returns<Boolean> {}

    record Count(String item) implements Returns<Long> {}

    static final Protocol<Change, Boolean, Count, Long> PROTOCOL =
            JacksonCodec.protocol(Change.class, Boolean.class, Count.class, Long.class);

    private final StateTable<String, Long> counts =
            declareTable("counts", JacksonCodec.canonical(String.class), Codec.int64());

    Stock() {
        super(PROTOCOL);
    }

    @Override
    protected void check(Change change) {
        if (change.item().isBlank()) {
            throw new IllegalArgumentException("the item is missing");
        }
    }

    @Override
    protected Boolean execute(Change change) {
        long count = counts.get(change.item()).orElse(0L) + change.amount();
        if (count < 0) {
            return false;
        }
        counts.put(change.item(), count);
        return true;
    }

    @Override
    protected Long read(Count query) {
        return counts.get(query.item()).orElse(0L);
    }

    // A new service needs nothing below. It reads the snapshots of releases in which this example kept a map.

    private final State<TreeMap<String, Long>> map = state(new TreeMap<>(), JacksonCodec.of(new TypeReference<>() {}));

    @Override
    public void restore(InputStream in) throws IOException {
        super.restore(in);
        map.get().forEach(counts::put);
        map.get().clear();
    }
}
