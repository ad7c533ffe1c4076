package io.balsa.raft.cli;

import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Page;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A table of prices, in builds that differ only in its index. A query is a cursor, and its answer is {@code CURSOR HAS_MORE ID...}. */
final class Catalog extends TimedTypedStateMachine<String, String, String, String> {

    enum Build {
        NO_INDEX,
        /** It omits a price that is no number. */
        INDEXED,
        /** It throws for such a price. */
        THROWING,
        DESCENDING,
        READS_CLOCK
    }

    static final Protocol<String, String, String, String> PROTOCOL =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8());
    static final int PAGE_ROWS = 5000;

    private final StateTable<Long, String> prices = declareTable("prices", Codec.int64(), Codec.utf8());
    private final State<Long> note = state(0L, Codec.int64()); // below zero: a sale is due
    private final @Nullable TableIndex<Long, String> byPrice;

    Catalog(Build build) {
        super(PROTOCOL);
        byPrice = build == Build.NO_INDEX ? null : prices.index("by-price", (id, price) -> keyOf(build, price));
    }

    private static @Nullable Key keyOf(Build build, String price) {
        return switch (build) {
            case NO_INDEX, INDEXED -> price.equals("free") ? null : Key.of(Long.parseLong(price));
            case THROWING -> Key.of(Long.parseLong(price));
            case DESCENDING -> Key.of(-Long.parseLong(price));
            case READS_CLOCK -> Key.of(System.nanoTime());
        };
    }

    /** The price that {@code fill} gives a row. Many rows share each. */
    static long priceOf(long id) {
        return id * 7919 % 1009;
    }

    @Override
    protected void check(String command) {
        if (command.startsWith("purge ")) {
            index().checkCursor(command.substring("purge ".length()));
        }
    }

    @Override
    protected String execute(String command) {
        List<String> words = List.of(command.split(" ", -1));
        switch (words.get(0)) {
            case "put" -> prices.put(Long.parseLong(words.get(1)), words.get(2));
            case "remove" -> prices.remove(Long.parseLong(words.get(1)));
            case "fill" ->
                LongStream.range(Long.parseLong(words.get(1)), Long.parseLong(words.get(2)))
                        .forEach(id -> prices.put(id, Long.toString(priceOf(id))));
            case "purge" -> index().page(words.get(1), 1).rows().forEach(row -> prices.remove(row.getKey()));
            case "sell" -> prices.remove(cheapest());
            case "sell-later" -> note.set(-1L);
            case "note" -> note.set(cheapest());
            case "cheapest" -> {
                return Long.toString(cheapest());
            }
            default -> {}
        }
        return "";
    }

    @Override
    public long nextDeadline() {
        return note.get() < 0 ? 1 : NO_DEADLINE;
    }

    @Override
    protected void expire() {
        prices.remove(cheapest());
        note.set(0L);
    }

    @Override
    protected String read(String cursor) {
        Page<Long, String> page = index().page(cursor, PAGE_ROWS);
        return page.cursor() + " " + page.hasMore()
                + page.rows().stream().map(row -> " " + row.getKey()).collect(Collectors.joining());
    }

    private long cheapest() {
        return index().first().orElseThrow().getKey();
    }

    private TableIndex<Long, String> index() {
        return Objects.requireNonNull(byPrice, "this build has no index");
    }
}
