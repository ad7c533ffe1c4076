package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TableRowsTest {

    static class Animal {
        String name = "Rex";
    }

    static final class Dog extends Animal {
        int tricks = 3;
    }

    record Varied(
            Set<String> tags,
            Map<Long, String> names,
            BigDecimal price,
            ZonedDateTime due,
            Optional<String> note,
            Object any) {}

    @Test
    void outsideANodeARowThatLosesDataIsRefused() {
        var machine = new Rows<>(JacksonCodec.canonical(Animal.class));

        assertThatThrownBy(() -> machine.rows.put(1L, new Dog())).hasMessageContainingAll("row 1 of table rows", "Dog");

        assertThat(machine.rows).isEmpty();
    }

    @Test
    void onANodeARowThatLosesDataFailsSnapshotsUntilItIsReplaced() throws IOException {
        Codec<Animal> json = JacksonCodec.canonical(Animal.class);
        var machine = new Rows<Animal>(Codec.of(json::encode, json::decode));

        machine.putInCommand(1, new Dog());
        machine.putInCommand(2, new Animal());

        assertThatThrownBy(machine::saved).hasMessageStartingWith("row 1 of table rows");
        machine.putInCommand(1, new Animal());
        assertThat(machine.saved()).isNotEmpty();
    }

    @Test
    @SuppressWarnings("NullOptional") // it returns as an empty one
    void anotherOrderOrClassIsNoLoss() throws IOException {
        var machine = new Rows<>(JacksonCodec.canonical(Varied.class));
        Varied value = new Varied(
                new LinkedHashSet<>(List.of("b", "a")),
                new TreeMap<>(Map.of(1L, "x", 2L, "y")).descendingMap(),
                new BigDecimal("1.50"),
                ZonedDateTime.parse("2020-01-01T10:00+01:00[Europe/Paris]"),
                null,
                5L);

        machine.rows.put(1L, value);
        machine.putInCommand(2, value);

        assertThat(machine.saved()).isNotEmpty();
    }

    record Team(Collection<String> members) {}

    @Test
    void aSetThatComesBackAsASortedListIsNoLoss() throws IOException {
        var machine = new Rows<>(JacksonCodec.canonical(Team.class));

        machine.putInCommand(1, new Team(new LinkedHashSet<>(List.of("bob", "alice", "carol"))));

        assertThat(machine.saved()).isNotEmpty();
    }

    /** A key that cannot be read from its text. */
    static final class Code {
        final String text;

        Code(String text) {
            if (text.startsWith("#")) {
                throw new IllegalArgumentException("bad code " + text);
            }
            this.text = text;
        }

        @Override
        public String toString() {
            return "#" + text;
        }
    }

    record Counts(Map<Code, Long> counts) {}

    @Test
    void aRefusalEscapesTheKeyThatItQuotes() {
        var machine = new Rows<>(JacksonCodec.of(Counts.class));
        Counts forged = new Counts(Map.of(new Code("x\nERROR forged\u2028"), 1L));

        assertThatThrownBy(() -> machine.rows.put(1L, forged))
                .hasMessageContaining("x\\u000aERROR forged\\u2028")
                .hasMessageNotContaining("\n");
    }

    @Test
    void aCommandSeesTheMessageOfEarlierReleases() {
        Codec<Team> codec = JacksonCodec.canonical(Team.class);
        byte[] unknownField = "{\"a\\nb\":1}".getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> Scopes.within(5, ValueFormat.STABLE, () -> codec.decode(unknownField)))
                .hasMessageContaining("a\nb");
        assertThatThrownBy(() -> codec.decode(unknownField)).hasMessageContaining("a\\u000ab");
    }

    private static final class Rows<V> extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, V> rows;

        Rows(Codec<V> values) {
            super(new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64()));
            rows = declareTable("rows", Codec.int64(), values);
        }

        void putInCommand(long key, V value) {
            Call.ofCommand(5).enter();
            try {
                rows.put(key, value);
            } finally {
                Call.leave(Call.NONE);
            }
        }

        byte[] saved() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            snapshot().orElseThrow().writeTo(out);
            return out.toByteArray();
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
