package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the simulator finds in the functions of indexes. No result shows any of these faults. */
class IndexesTest {

    private static final Codec<Long> LONG = Codec.int64();

    enum Reader {
        COMMAND,
        EXPIRE,
        NEXT_DEADLINE,
        LEVEL_CHANGE,
        COMMAND_AT_LEVEL_2,
        QUERY
    }

    /** Each command adds a row, and the next deadline removes row 0. */
    private static final class Rows extends TimedTypedStateMachine<Long, Long, Long, Long> {
        private final StateTable<Long, Long> rows = declareTable("rows", LONG, LONG);
        private final TableIndex<Long, Long> index;
        private final Reader reader;

        Rows(String name, LongFunction<Key> function, Reader reader) {
            super(new Protocol<>(LONG, LONG, LONG, LONG));
            index = rows.index(name, (key, value) -> function.apply(value));
            this.reader = reader;
        }

        private void readAs(Reader caller) {
            if (caller == reader) {
                var _ = index.isEmpty();
            }
        }

        @Override
        protected Long execute(Long number) {
            rows.put(number, number);
            rows.put(0L, 0L);
            readAs(Reader.COMMAND);
            if (ApplicationLevel.current() == 2) {
                readAs(Reader.COMMAND_AT_LEVEL_2);
            }
            return number;
        }

        @Override
        public long nextDeadline() {
            readAs(Reader.NEXT_DEADLINE);
            return rows.contains(0L) ? 0 : NO_DEADLINE;
        }

        @Override
        protected void expire() {
            readAs(Reader.EXPIRE);
            rows.remove(0L);
        }

        @Override
        public void levelChanged(int from, int to) {
            readAs(Reader.LEVEL_CHANGE);
        }

        @Override
        protected Long read(Long part) {
            return index.with(part).keys().count();
        }
    }

    private static Simulation<Rows> simulation(Supplier<Rows> machines) {
        return Simulation.of(machines)
                .commands(random -> LONG.encode(random.nextLong(1, 50)))
                .queries(random -> machine -> machine.query(LONG.encode(1L)))
                .seeds(1, 1);
    }

    private static void assertEverySeedFails(Simulation<Rows> simulation, int seeds, Kind kind, String... texts) {
        assertThat(simulation.seeds(1, seeds).run().failures()).hasSize(seeds).allSatisfy(failure -> {
            assertThat(failure.message()).contains(texts);
            assertThat(failure.kind()).isEqualTo(kind);
        });
    }

    @Test
    void impureFunctionIsTheApplicationsFault() {
        AtomicLong clock = new AtomicLong();

        assertEverySeedFails(
                simulation(() -> new Rows("by-x", value -> Key.of(clock.incrementAndGet()), Reader.QUERY))
                        .queries(random -> machine -> ""),
                2,
                Kind.STATE,
                "the function of index by-x of table rows now gives row");
    }

    @Test
    void throwingFunctionIsTheApplicationsFault() {
        assertEverySeedFails(
                simulation(() -> new Rows("by-x", value -> Key.of(1 / value), Reader.QUERY)),
                2,
                Kind.EXCEPTION,
                "index by-x of table rows has no key for row 0");
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMAND", "EXPIRE", "NEXT_DEADLINE", "LEVEL_CHANGE"})
    @Tag("long")
    void changedIndexThatTheRulesReadFailsEverySeed(Reader reader) {
        int oldLevel = reader == Reader.LEVEL_CHANGE ? 2 : 1;

        assertEverySeedFails(
                simulation(() -> new Rows("by-x", modulo(7), reader))
                        .upgradeFrom(() -> new Rows("by-x", modulo(5), reader), oldLevel, oldLevel + 1),
                2,
                Kind.DIVERGENCE,
                "index by-x of table rows gives row",
                "declare the new one as a second index");
    }

    @ParameterizedTest
    @EnumSource(names = {"QUERY", "COMMAND_AT_LEVEL_2"})
    @Tag("long")
    void indexThatNoRuleOfTheOldLevelReadsMayChange(Reader reader) {
        simulation(() -> new Rows("by-x", modulo(7), reader))
                .upgradeFrom(() -> new Rows("by-x", modulo(5), Reader.QUERY), 1, 2)
                .run()
                .assertPassed();
    }

    @Test
    @Tag("long")
    void indexMayBeDroppedAndAnotherAdded() {
        simulation(() -> new Rows("by-y", modulo(7), Reader.COMMAND))
                .upgradeFrom(() -> new Rows("by-x", modulo(5), Reader.COMMAND), 1, 1)
                .run()
                .assertPassed();
    }

    @Test
    @Tag("long")
    void unchangedIndexThatCommandsReadPasses() {
        Supplier<Rows> build = () -> new Rows("by-x", modulo(5), Reader.COMMAND);

        simulation(build).upgradeFrom(build, 1, 2).run().assertPassed();
    }

    private static LongFunction<Key> modulo(int divisor) {
        return value -> Key.of(value % divisor);
    }
}
