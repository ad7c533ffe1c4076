package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.typed.TableMachines.Bare;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs random commands with ranges, failures and restores against a sorted map, while snapshots hold earlier states. */
@Tag("long")
class TableModelTest {

    private static final class Machine extends Bare {
        final StateTable<Long, Long> rows = declareTable("rows", Codec.int64(), Codec.int64());
        final State<Long> counter = state(0L, Codec.int64());
        Runnable next = () -> {};

        @Override
        protected String execute(String command) {
            next.run();
            return command;
        }
    }

    private record Model(TreeMap<Long, Long> rows, long counter) {
        Model copy() {
            return new Model(new TreeMap<>(rows), counter);
        }
    }

    private record Capture(SnapshotWriter writer, Model model) {}

    private final Machine machine = new Machine();
    private final List<Capture> captures = new ArrayList<>();
    private Model model = new Model(new TreeMap<>(), 0);
    private SplittableRandom random;
    private int keys;

    @ParameterizedTest
    @CsvSource({"1, 6, 12", "2, 6, 400", "3, 6, 9000", "4, 5, 400"})
    void tableAgreesWithTheModel(long seed, int level, int keyCount) throws IOException {
        random = new SplittableRandom(seed);
        keys = keyCount;
        apply(level, () -> random.ints(2L * keys).forEach(_ -> write()));

        for (int command = 0; command < 150; command++) {
            if (random.nextInt(10) == 0) {
                captures.add(new Capture(machine.snapshot().orElseThrow(), model.copy()));
            }
            if (random.nextInt(3) == 0) {
                applyAndFail(level);
            } else {
                apply(level, this::steps);
            }
            expect(machine, model);
        }

        assertThat(captures).hasSizeGreaterThan(5);
        for (Capture capture : captures) {
            expect(restored(new Machine(), written(capture.writer)), capture.model);
        }
    }

    private void applyAndFail(int level) {
        Model before = model.copy();
        assertThatThrownBy(() -> apply(level, () -> {
                    steps();
                    throw new CommandFailedException(1, "refused", null);
                }))
                .isInstanceOf(CommandFailedException.class);
        if (level >= 6) {
            model = before;
        }
    }

    private void apply(int level, Runnable body) {
        machine.next = body;
        Call.ofCommand(level).enter();
        try {
            machine.apply(new Command(1, 1, ByteBuffer.allocate(0)));
        } finally {
            Call.leave(Call.NONE);
        }
    }

    private void steps() {
        if (random.nextInt(30) == 0) {
            random.ints(25_000).forEach(_ -> write()); // so many that a capture replaces their undo steps
        }
        for (int step = random.nextInt(8); step > 0; step--) {
            int kind = random.nextInt(40);
            if (kind == 0 && !captures.isEmpty()) {
                restore(captures.get(random.nextInt(captures.size())));
            } else if (kind < 5) {
                model = new Model(model.rows, machine.counter.set(random.nextLong()));
            } else if (kind < 15) {
                scan();
            } else {
                write();
            }
        }
    }

    private void restore(Capture capture) {
        try {
            restored(machine, written(capture.writer));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        model = capture.model.copy();
    }

    private void write() {
        long key = random.nextInt(keys);
        if (random.nextInt(3) == 0) {
            assertThat(machine.rows.remove(key)).isEqualTo(model.rows.remove(key) != null);
        } else {
            long value = random.nextLong();
            assertThat(machine.rows.put(key, value)).isEqualTo(model.rows.put(key, value) == null);
        }
    }

    private void scan() {
        TableRange<Long, Long> range = machine.rows.range();
        LongPredicate inRange = key -> true;
        for (int bounds = random.nextInt(4); bounds > 0; bounds--) {
            long bound = random.nextInt(keys);
            int kind = random.nextInt(4);
            range = List.of(range.atLeast(bound), range.above(bound), range.atMost(bound), range.below(bound))
                    .get(kind);
            inRange = inRange.and(key -> List.of(key >= bound, key > bound, key <= bound, key < bound)
                    .get(kind));
        }
        List<Long> expected = new ArrayList<>(
                model.rows.keySet().stream().filter(inRange::test).toList());
        if (random.nextBoolean()) {
            range = range.reversed();
            Collections.reverse(expected);
        }

        assertThat(range.keys().toList()).isEqualTo(expected);
        assertThat(range.first()).isEqualTo(expected.stream().findFirst().flatMap(this::modelRow));
        scanWhileWriting(range.iterator(), expected);
    }

    private void scanWhileWriting(Iterator<Map.Entry<Long, Long>> scan, List<Long> keysAtStart) {
        for (long key : keysAtStart) {
            modelRow(key).ifPresent(row -> {
                assertThat(scan.next()).isEqualTo(row);
                if (random.nextInt(4) == 0) {
                    write();
                }
            });
        }
        assertThat(scan.hasNext()).isFalse();
    }

    private Optional<Map.Entry<Long, Long>> modelRow(long key) {
        return Optional.ofNullable(model.rows.get(key)).map(value -> Map.entry(key, value));
    }

    private static void expect(Machine actual, Model expected) {
        assertThat(actual.rows.range().stream().toList()).isEqualTo(List.copyOf(expected.rows.entrySet()));
        assertThat(actual.rows.size()).isEqualTo(expected.rows.size());
        assertThat(actual.counter.get()).isEqualTo(expected.counter);
    }
}
