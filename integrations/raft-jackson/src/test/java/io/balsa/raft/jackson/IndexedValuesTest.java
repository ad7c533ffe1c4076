package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** The functions of a table's indexes share a decoded value only if none of them can change it. */
class IndexedValuesTest {

    record Price(long number, BigDecimal amount) {}

    record Order(String customer, DayOfWeek day, Instant placed, Optional<Price> price) {}

    record Box<T>(T content) {}

    record Buffer(ByteBuffer bytes) {}

    @SuppressWarnings("ArrayRecordComponent") // it is the mutable part
    record Bytes(byte[] bytes) {}

    record Nested(String name, Optional<Bytes> inner) {}

    record Numbers(List<Long> list) {}

    record Totals(Map<String, Long> map) {}

    record Dated(Date date) {}

    sealed interface Cell {}

    record Filled(List<Long> list) implements Cell {}

    static final class Counter {
        long count = 7;
    }

    @Test
    void anImmutableRecordIsDecodedOnceForAllIndexes() throws IOException {
        Order order = new Order("Ann", DayOfWeek.MONDAY, Instant.EPOCH, Optional.of(new Price(7, BigDecimal.TEN)));
        List<Order> seen = new ArrayList<>();

        assertBothIndexesFindSeven(JacksonCodec.canonical(Order.class), order, value -> {
            seen.add(value);
            return value.price().orElseThrow().number();
        });

        assertThat(seen).hasSize(4).containsOnly(order);
        assertThat(seen.get(0)).as("in a write").isSameAs(seen.get(1)).isNotSameAs(order);
        assertThat(seen.get(2)).as("in a restore").isSameAs(seen.get(3));
    }

    @Test
    @SuppressWarnings("JavaUtilDate") // it is the mutable type
    void aRecordWithAMutablePartIsDecodedForEachIndex() throws IOException {
        assertCopied(new Buffer(ByteBuffer.wrap(new byte[] {7, 8})), value -> value.bytes.get());
        assertCopied(new Bytes(new byte[] {7}), value -> value.bytes[0]++);
        assertCopied(
                new Nested("n", Optional.of(new Bytes(new byte[] {7}))), value -> value.inner.orElseThrow().bytes[0]++);
        assertCopied(new Numbers(List.of(7L, 8L)), value -> value.list.remove(0));
        assertCopied(new Totals(Map.of("a", 7L)), value -> value.map.replace("a", 8L));
        assertCopied(new Dated(new Date(7)), value -> {
            long millis = value.date.getTime();
            value.date.setTime(8);
            return millis;
        });
    }

    @Test
    void aTypeThatDoesNotShowItsPartsIsDecodedForEachIndex() throws IOException {
        assertCopied(new Counter(), value -> value.count++);
        assertCopied(new Box<>(List.of(7, 8)), value -> (Integer) ((List<?>) value.content).remove(0));
        assertBothIndexesFindSeven(
                JacksonCodec.canonical(Cell.class),
                new Filled(List.of(7L, 8L)),
                value -> ((Filled) value).list.remove(0));
    }

    @SuppressWarnings("unchecked") // the value's own class
    private static <V> void assertCopied(V value, ToLongFunction<V> changingRead) throws IOException {
        assertBothIndexesFindSeven(JacksonCodec.canonical((Class<V>) value.getClass()), value, changingRead);
    }

    private static <V> void assertBothIndexesFindSeven(Codec<V> codec, V value, ToLongFunction<V> part)
            throws IOException {
        Rows<V> written = new Rows<>(codec, part);
        Rows<V> restored = new Rows<>(codec, part);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

        written.rows.put(1L, value);
        written.snapshot().orElseThrow().writeTo(snapshot);
        restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        for (Rows<V> machine : List.of(written, restored)) {
            assertThat(machine.first.with(7).keys()).as("first of %s", value).containsExactly(1L);
            assertThat(machine.second.with(7).keys()).as("second of %s", value).containsExactly(1L);
        }
    }

    private static final class Rows<V> extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, V> rows;
        final TableIndex<Long, V> first;
        final TableIndex<Long, V> second;

        Rows(Codec<V> values, ToLongFunction<V> part) {
            super(new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64()));
            rows = declareTable("rows", Codec.int64(), values);
            first = rows.index("first", (id, value) -> Key.of(part.applyAsLong(value)));
            second = rows.index("second", (id, value) -> Key.of(part.applyAsLong(value)));
        }

        @Override
        protected Long execute(Long command) {
            return command;
        }

        @Override
        protected Long read(Long query) {
            return query;
        }
    }
}
