package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.compared;
import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a unit test of the application gets for each mistake with an index. {@link IndexesOnANodeTest} has what a node does. */
class IndexMistakesTest {

    private static final class Machine extends TimedTypedStateMachine<String, String, String, String> {
        final StateTable<Long, String> rows = declareTable("rows", Codec.int64(), TableMachines.DIGITS);
        final State<Long> counter = state(0L, Codec.int64());
        final TableIndex<Long, String> index;

        Machine(BiFunction<Machine, String, Key> function) {
            super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
            index = rows.index("by-x", (key, value) -> function.apply(this, value));
        }

        @Override
        protected String execute(String command) {
            rows.put(1L, "1");
            return command;
        }

        @Override
        protected String read(String query) {
            return query;
        }

        @Override
        public long nextDeadline() {
            return NO_DEADLINE;
        }

        @Override
        protected void expire() {}

        Object use(String what) {
            return switch (what) {
                case "get" -> rows.get(1L);
                case "size" -> rows.size();
                case "scan" -> rows.range().keys().count();
                case "index" -> index.isEmpty();
                case "put" -> rows.put(2L, "2");
                case "remove" -> rows.remove(2L);
                case "state" -> counter.get();
                case "set" -> counter.set(1L);
                case "now" -> now();
                default -> ApplicationLevel.current();
            };
        }
    }

    private static Machine byValue() {
        return new Machine((machine, value) -> Key.of(value));
    }

    @Test
    void keysDoNotDependOnTheLibraryLevelOfTheWriteOrTheRestore() throws IOException {
        class ByLevel extends TypedStateMachine<String, String, String, String> {
            final StateTable<Long, Long> rows =
                    declareTable("rows", Codec.int64(), Codec.of(Codec.int64()::encode, bytes ->
                            (long) Call.current().format().libraryLevel()));
            final TableIndex<Long, Long> index = rows.index("by-level", (key, level) -> Key.of(level));

            ByLevel() {
                super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
            }

            @Override
            protected String execute(String command) {
                return command;
            }

            @Override
            protected String read(String query) {
                return query;
            }
        }
        ByLevel written = new ByLevel();
        ByLevel restored = new ByLevel();

        var _ = Call.ofCommand(5).run(() -> written.rows.put(1L, 0L));
        byte[] snapshot = saved(written);
        Call outer = Call.of(Call.Kind.RESTORE, ValueFormat.at(6), 1).enter();
        try {
            restored.restore(new ByteArrayInputStream(snapshot));
        } finally {
            Call.leave(outer);
        }

        assertThat(written.index.with(Levels.LATEST_LIBRARY).keys()).containsExactly(1L);
        assertThat(restored.index.with(Levels.LATEST_LIBRARY).keys()).containsExactly(1L);
    }

    @Test
    void aFunctionThatChangesItsCopyAffectsNoOtherIndex() throws IOException {
        class Buffers extends TypedStateMachine<String, String, String, String> {
            final StateTable<Long, ByteBuffer> rows = declareTable(
                    "rows",
                    Codec.int64(),
                    Codec.of(value -> new byte[] {value.get(0), value.get(1)}, ByteBuffer::wrap));
            final TableIndex<Long, ByteBuffer> first = rows.index("first", (key, value) -> Key.of(value.get()));
            final TableIndex<Long, ByteBuffer> second = rows.index("second", (key, value) -> Key.of(value.get()));

            Buffers() {
                super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
            }

            @Override
            protected String execute(String command) {
                return command;
            }

            @Override
            protected String read(String query) {
                return query;
            }
        }
        Buffers written = new Buffers();
        Buffers restored = new Buffers();

        written.rows.put(1L, ByteBuffer.wrap(new byte[] {7, 8}));
        restored.restore(new ByteArrayInputStream(saved(written)));

        for (Buffers machine : List.of(written, restored)) {
            assertThat(machine.first.with(7).keys()).containsExactly(1L);
            assertThat(machine.second.with(7).keys()).containsExactly(1L);
        }
    }

    @Test
    void throwingFunctionFailsThePutAndTheRestore() throws IOException {
        Machine machine = new Machine((self, value) -> Key.of(10 / Long.parseLong(value)));
        machine.rows.put(1L, "5");
        Machine other = byValue();
        other.rows.put(3L, "0");
        byte[] snapshot = saved(other);

        assertThatIllegalStateException()
                .isThrownBy(() -> machine.rows.put(1L, "0"))
                .withMessageContaining("index by-x of table rows has no key for row 1")
                .withCauseInstanceOf(ArithmeticException.class);
        assertThat(machine.index.with(2).page("", 5).values()).containsExactly("5");
        assertThatIOException().isThrownBy(() -> restored(machine, snapshot)).withMessageContaining("no key for row 3");
    }

    @ParameterizedTest
    @CsvSource({
        "get, only its arguments",
        "size, only its arguments",
        "scan, only its arguments",
        "index, only its arguments",
        "put, only its arguments",
        "remove, only its arguments",
        "state, only its arguments",
        "set, only its arguments",
        "now, only its arguments",
        "level, level"
    })
    void functionThatUsesTheStateThrows(String what, String message) {
        Machine machine = new Machine((self, value) -> Key.of(self.use(what).toString()));

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        ApplicationLevel.callAt(1, () -> machine.apply(new Command(1, 1, 5, ByteBuffer.allocate(0)))))
                .withMessageContaining("has no key for row 1")
                .havingCause()
                .withMessageContaining(message);
        assertThat(machine.rows.size()).isZero();
    }

    @Test
    void impureFunctionFailsTheComparisonAndLeavesNoEntryBehind() {
        AtomicLong clock = new AtomicLong();
        Machine machine = new Machine((self, value) -> Key.of(clock.incrementAndGet()));
        machine.rows.put(1L, "1");
        machine.rows.put(1L, "1");

        assertThat(machine.index.keys()).containsExactly(1L);
        assertThatIllegalStateException()
                .isThrownBy(() -> compared(machine))
                .withMessageContaining("index by-x of table rows now gives row 1 another key");
        machine.rows.remove(1L);
        assertThat(machine.index.isEmpty()).isTrue();
    }

    @Test
    void functionGetsTheValueAsItsCodecGivesItBack() throws IOException {
        Machine machine = byValue();

        machine.rows.put(1L, "007");

        assertThat(machine.index.with("7").keys()).containsExactly(1L);
        assertThat(restored(byValue(), saved(machine)).index.with("7").keys()).containsExactly(1L);
    }

    @Test
    void lookupThatNoKeyCouldMatchThrows() {
        Machine machine = byValue();
        machine.rows.put(1L, "7");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> machine.index.with(7))
                .withMessageEndingWith("its keys have a String at position 0");
        assertThatIllegalArgumentException().isThrownBy(() -> machine.index.atMost(7));
        assertThat(machine.index.with("7", "8"))
                .as("a later row may have a longer key")
                .isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> machine.index.atLeast(Optional.empty()));
        assertThatIllegalStateException()
                .isThrownBy(() -> machine.rows.with(1L))
                .withMessageContaining("Key.codec()");
    }

    @Test
    void indexIsDeclaredDuringConstructionUnderANameOfItsOwn() {
        class Named extends TableMachines.Tables {
            Named(String second) {
                var unused = names.index("first", (key, value) -> null);
                unused = names.index(second, (key, value) -> null);
            }
        }

        assertThatIllegalStateException()
                .isThrownBy(() -> new Named("first"))
                .withMessageEndingWith("already declared");
        assertThatIllegalArgumentException().isThrownBy(() -> new Named("a, reversed"));
        assertThatIllegalStateException()
                .isThrownBy(() -> new Named("second").names.index("third", (key, value) -> null))
                .withMessageContaining("too late");
    }
}
