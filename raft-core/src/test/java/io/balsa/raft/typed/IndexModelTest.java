package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.compared;
import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static io.balsa.raft.typed.TableMachines.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.typed.IndexModel.Hit;
import io.balsa.raft.typed.IndexModel.Limit;
import io.balsa.raft.typed.IndexModel.Order;
import io.balsa.raft.typed.IndexModel.Row;
import io.balsa.raft.typed.IndexModel.RowId;
import io.balsa.raft.typed.IndexModel.Selection;
import io.balsa.raft.typed.TableMachines.Bare;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks indexes against the {@link IndexModel}. Random commands write rows, also while they scan, and a quarter of them fail. Views and
 * snapshots are used later. A restore may go to a build that declares its indexes in another order, and cursors move with it.
 */
@Tag("long")
class IndexModelTest {

    private static final List<String> TEXTS =
            List.of("", "a", "A", "a\0", "a\1b", "ab", "b", "\u00e9", "a\uffff", "\ud83d\ude00", "x".repeat(300));
    private static final List<Long> NUMBERS = List.of(Long.MIN_VALUE, -256L, -1L, 0L, 1L, 255L, 256L, Long.MAX_VALUE);
    private static final List<Order> DECLARED = List.of(Order.BY_OWNER, Order.BY_DUE, Order.BY_TAG);

    /** What every seed must reach. */
    private enum Event {
        LARGE_UNDO,
        WRITE_DURING_SCAN,
        OUTDATED_VIEW,
        RESTORE,
        LATER_PAGE
    }

    private static final class Machine extends Bare {
        final StateTable<Key, Row> rows = declareTable("rows", Key.codec(), Row.CODEC);
        final transient Map<Order, TableIndex<Key, Row>> indexes = new EnumMap<>(Order.class);
        transient Runnable action = () -> {};

        Machine(List<Order> declared) {
            declared.forEach(order -> indexes.put(order, declare(order)));
        }

        private TableIndex<Key, Row> declare(Order order) {
            return switch (order) {
                case BY_OWNER -> rows.index("by-owner", (key, row) -> Key.of(row.owner(), row.due()));
                case BY_DUE -> rows.index("by-due", (key, row) -> row.due() == null ? null : Key.of(row.due()));
                default ->
                    rows.multiIndex(
                            "by-tag",
                            (key, row) -> row.tags().stream()
                                    .map(tag -> Key.of(tag, row.owner()))
                                    .toList());
            };
        }

        TableIndex<Key, Row> select(Selection selection) {
            TableIndex<Key, Row> found = indexes.get(selection.order());
            for (Object part : selection.fixed()) {
                found = found == null ? rows.with(part) : found.with(part);
            }
            for (Limit limit : selection.limits()) {
                found = switch (limit.kind()) {
                    case AT_LEAST -> found.atLeast(limit.part());
                    case ABOVE -> found.above(limit.part());
                    case AT_MOST -> found.atMost(limit.part());
                    case BELOW -> found.below(limit.part());
                    case STARTING_WITH -> found.startingWith((String) limit.part());
                };
            }
            return selection.isReversed() ? found.reversed() : found;
        }

        void command(Runnable body) {
            action = body;
            var _ = apply(new Command(1, 1, ByteBuffer.allocate(0)));
        }

        @Override
        protected String execute(String command) {
            action.run();
            return command;
        }

        @Override
        protected String read(String query) {
            return execute(query);
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }
    }

    private interface Later {
        void run() throws IOException;
    }

    private final Random random = new Random(0);
    private final Set<Event> reached = EnumSet.noneOf(Event.class);
    private final List<Later> later = new ArrayList<>();
    private final Machine withoutIndexes = new Machine(List.of());
    private final List<Runnable> writesWithoutIndexes = new ArrayList<>();
    private Machine machine = new Machine(DECLARED);
    private Map<RowId, Row> model = new HashMap<>();
    private int numbers;

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 10", "3, 30", "4, 100"})
    void indexesAgreeWithTheModel(long seed, int numbersOfRows) throws IOException {
        random.setSeed(seed);
        numbers = numbersOfRows;

        for (int step = 0; step < 300; step++) {
            switch (random.nextInt(12)) {
                case 0 -> captureView();
                case 1 -> captureSnapshot();
                case 2, 3 -> useACapture();
                case 4 -> page();
                case 5 -> check(anySelection(), machine, model);
                default -> command();
            }
        }

        assertThat(reached).containsExactly(Event.values());
    }

    private static void check(Selection selection, Machine source, Map<RowId, Row> rows) {
        List<Map.Entry<Key, Row>> expected = entries(selection.in(rows));
        TableIndex<Key, Row> index = source.select(selection);

        assertEquals(expected, index.stream().toList(), selection::toString);
        assertEquals(
                expected.stream().map(Map.Entry::getKey).toList(), index.keys().toList());
        assertEquals(expected.stream().findFirst(), index.first());
        assertEquals(expected.isEmpty(), index.isEmpty());
    }

    private static List<Map.Entry<Key, Row>> entries(List<Hit> hits) {
        return hits.stream().map(hit -> Map.entry(hit.id().key(), hit.row())).toList();
    }

    // --- commands ---

    private void command() {
        writesWithoutIndexes.clear();
        boolean isLarge = random.nextInt(25) == 0;
        if (random.nextInt(isLarge ? 2 : 4) > 0) {
            machine.command(() -> writeAndRead(isLarge));
            withoutIndexes.command(() -> writesWithoutIndexes.forEach(Runnable::run));
            return;
        }
        Map<RowId, Row> before = new HashMap<>(model);
        assertThrows(
                CommandFailedException.class,
                () -> machine.command(() -> {
                    writeAndRead(isLarge);
                    throw new CommandFailedException(1, "refused", null);
                }));
        model = before;
        check(Selection.all(any(DECLARED)), machine, model);
        reachIf(isLarge, Event.LARGE_UNDO);
    }

    private void writeAndRead(boolean isLarge) {
        RowId id = anyId();
        for (int left = isLarge ? 3 : 0; left > 0; left--) { // beyond 1 MiB of undo steps, a capture undoes the rest
            write(id, anyRow(left == 1 ? 0 : 600_000));
        }
        for (int left = random.nextInt(10); left > 0; left--) {
            write(anyId(), random.nextInt(3) == 0 ? null : anyRow(0));
        }
        switch (random.nextInt(6)) {
            case 0 -> check(anySelection(), machine, model);
            case 1 -> writeWhileScanning(anySelection());
            default -> {}
        }
    }

    /** A null row is a removal. */
    private void write(RowId id, Row row) {
        if (row == null) {
            assertEquals(model.remove(id) != null, machine.rows.remove(id.key()));
            writesWithoutIndexes.add(() -> withoutIndexes.rows.remove(id.key()));
        } else {
            assertEquals(model.put(id, row.stored()) == null, machine.rows.put(id.key(), row));
            writesWithoutIndexes.add(() -> withoutIndexes.rows.put(id.key(), row));
        }
    }

    private void writeWhileScanning(Selection selection) {
        List<Hit> hits = selection.in(model);
        Iterator<Map.Entry<Key, Row>> scan = machine.select(selection).iterator();
        for (Hit hit : hits) {
            Row now = model.get(hit.id());
            if (now == null || !selection.order().keysOf(hit.id(), now).contains(hit.key())) {
                continue;
            }
            assertEquals(Map.entry(hit.id().key(), now), scan.next());
            if (random.nextInt(hits.size()) < 10) {
                Hit other = any(hits);
                Row withSameKeys = new Row(
                        other.row().owner(), other.row().due(), other.row().tags(), 1);
                write(other.id(), any(Arrays.asList(null, anyRow(0), withSameKeys)));
                reached.add(Event.WRITE_DURING_SCAN);
            }
        }
        assertThat(scan).isExhausted();
    }

    // --- captures ---

    private void captureView() {
        Machine source = machine;
        Map<RowId, Row> then = new HashMap<>(model);
        QueryHandler view = source.captureView().orElseThrow();
        later.add(() -> {
            source.action = () -> check(anySelection(), source, then);
            view.query(new byte[0]);
            reachIf(!then.equals(model), Event.OUTDATED_VIEW);
        });
    }

    private void captureSnapshot() {
        Map<RowId, Row> then = new HashMap<>(model);
        SnapshotWriter writer = machine.snapshot().orElseThrow();
        SnapshotWriter plain = withoutIndexes.snapshot().orElseThrow();
        later.add(() -> {
            byte[] snapshot = written(writer);
            assertArrayEquals(written(plain), snapshot);
            if (random.nextInt(4) == 0) {
                model = then;
                restore(snapshot);
            }
        });
    }

    private void useACapture() throws IOException {
        if (!later.isEmpty()) {
            later.remove(random.nextInt(later.size())).run();
        }
    }

    private void restore(byte[] snapshot) throws IOException {
        List<Order> shuffled = new ArrayList<>(DECLARED);
        Collections.shuffle(shuffled, random);
        machine = restored(random.nextBoolean() ? machine : new Machine(shuffled), snapshot);

        DECLARED.forEach(order -> check(Selection.all(order), machine, model));
        assertEquals(compared(restored(withoutIndexes, snapshot)), compared(machine));
        reached.add(Event.RESTORE);
    }

    // --- pages ---

    private void page() throws IOException {
        Selection selection = anySelection();
        String cursor = "";
        Hit last = null;
        for (int pages = 0; pages < 4; pages++) {
            int limit = random.nextInt(1, 10);
            List<Hit> rest = selection.behind(last, model);
            List<Hit> expected = rest.stream().limit(limit).toList();

            Page<Key, Row> page = machine.select(selection).page(cursor, limit);

            assertEquals(entries(expected), page.rows(), selection::toString);
            assertEquals(rest.size() > limit, page.hasMore());
            reachIf(last != null && !expected.isEmpty(), Event.LATER_PAGE);
            cursor = page.cursor();
            last = expected.isEmpty() ? last : expected.get(expected.size() - 1);
            command();
            if (random.nextInt(20) == 0) {
                restore(saved(machine));
            }
        }
        if (last != null) {
            useElsewhere(cursor, selection, last);
        }
    }

    private void useElsewhere(String cursor, Selection origin, Hit last) {
        Selection other = anySelection();
        TableIndex<Key, Row> index = machine.select(other);
        if (other.order() == origin.order() && other.isReversed() == origin.isReversed()) {
            assertEquals(
                    entries(other.behind(last, model)),
                    index.page(cursor, Integer.MAX_VALUE).rows());
        } else {
            assertThrows(IllegalArgumentException.class, () -> index.page(cursor, 1));
        }
    }

    // --- random values ---

    private void reachIf(boolean isReached, Event event) {
        if (isReached) {
            reached.add(event);
        }
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private RowId anyId() {
        return new RowId(any(TEXTS), random.nextInt(numbers) - 1);
    }

    private Row anyRow(int padding) {
        List<String> tags =
                Stream.generate(() -> any(TEXTS)).limit(random.nextInt(4)).toList();
        return new Row(any(TEXTS), random.nextInt(3) == 0 ? null : any(NUMBERS), tags, padding);
    }

    private Selection anySelection() {
        Order order = any(List.of(Order.values()));
        List<Class<?>> types = order.types();
        List<Object> fixed = new ArrayList<>();
        for (Class<?> type : types.subList(0, random.nextInt(order == Order.OWN ? 1 : 0, types.size() + 1))) {
            fixed.add(random.nextInt(8) == 0 ? null : anyPart(type));
        }
        List<Limit> limits = new ArrayList<>();
        for (int left = fixed.size() < types.size() ? random.nextInt(3) : 0; left > 0; left--) {
            Class<?> next = types.get(fixed.size());
            List<Limit.Kind> kinds = new ArrayList<>(List.of(Limit.Kind.values()));
            kinds.removeIf(kind -> kind == Limit.Kind.STARTING_WITH && next != String.class);
            limits.add(new Limit(kinds.get(random.nextInt(kinds.size())), anyPart(next)));
        }
        return new Selection(order, fixed, limits, random.nextBoolean());
    }

    private Object anyPart(Class<?> type) {
        return type == String.class ? any(TEXTS) : any(NUMBERS);
    }
}
