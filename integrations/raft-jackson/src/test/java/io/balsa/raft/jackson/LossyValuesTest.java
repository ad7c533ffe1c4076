package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

/** Which values the codecs refuse because they would come back changed, and which they must not refuse. */
final class LossyValuesTest {

    record Box<T>(T content) {}

    record Case<T>(TypeReference<Box<T>> type, T content, String complaint) {
        Box<T> copy() {
            Codec<Box<T>> codec = JacksonCodec.of(type);
            return codec.decode(Scopes.snapshot(codec, new Box<>(content)));
        }

        @Override
        public String toString() {
            return type.getType().getTypeName();
        }
    }

    interface Open {}

    record Point(int x, int y) implements Open {}

    record Masked(String id) {
        @Override
        public String toString() {
            return "***";
        }
    }

    record Doubling(long amount) {
        Doubling {
            amount *= 2;
        }
    }

    record Token(@JsonValue String text) {}

    static class Account {
        long cents;
        Set<String> tags = new HashSet<>();
        transient Object cache = new Object();

        @JsonIgnore
        Object lock = new Object();
    }

    static final class Savings extends Account {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Ring {
        Ring next = this;
    }

    record Cell(int row, int column) {
        @Override
        public String toString() {
            return row + ":" + column;
        }
    }

    static final class CellParser extends KeyDeserializer {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            return new Cell(key.charAt(0) - '0', key.charAt(2) - '0');
        }
    }

    record Sheet(
            @JsonDeserialize(keyUsing = CellParser.class) Map<Cell, Long> cells) {}

    static final class Lru extends LinkedHashMap<String, Long> {
        private static final long serialVersionUID = 1L;

        private final int capacity;
        private final transient AtomicLong evictions = new AtomicLong();

        Lru() {
            this(2, true);
        }

        Lru(int capacity, boolean accessOrder) {
            super(16, 0.75f, accessOrder);
            this.capacity = capacity;
        }

        Lru filled() {
            put("a", 1L);
            put("b", 2L);
            return this;
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > capacity && evictions.incrementAndGet() > 0;
        }
    }

    @SuppressWarnings("serial")
    static final class Page extends ArrayList<String> {
        final StringBuilder scratch = new StringBuilder();
        Point cursor;

        Page at(Point next) {
            cursor = next;
            return this;
        }
    }

    @SuppressWarnings("serial")
    static final class WriteOnce extends LinkedHashMap<String, Long> {
        WriteOnce() {
            super(Map.of("a", 1L, "b", 2L));
        }

        @Override
        public Long replace(String key, Long value) {
            throw new UnsupportedOperationException();
        }
    }

    record Put(Object document, Collection<String> tags, Optional<String> note) {}

    private static final Codec<Put> COMMANDS =
            JacksonCodec.protocol(Put.class, Long.class, Long.class, Long.class).commands();

    static Stream<Case<?>> lossy() {
        Queue<Long> queue = new PriorityQueue<>(List.of(2L, 1L));
        return Stream.of(
                new Case<Object>(
                        new TypeReference<>() {}, 5L, "java.lang.Long but would come back as a java.lang.Integer"),
                new Case<Object>(new TypeReference<>() {}, new Point(1, 2), "come back as a java.util.LinkedHashMap"),
                new Case<Object>(new TypeReference<>() {}, new BigDecimal("0.10"), "come back as a java.lang.Double"),
                new Case<Object>(new TypeReference<>() {}, Map.of(1, "a"), "would not be found again"),
                new Case<Open>(new TypeReference<>() {}, new Point(1, 2), "could not be decoded again"),
                new Case<Account>(new TypeReference<>() {}, new Savings(), "Savings but would come back as"),
                new Case<Doubling>(new TypeReference<>() {}, new Doubling(1), "in content.amount"),
                new Case<Random>(new TypeReference<>() {}, new Random(1), "cannot encode"),
                new Case<Path>(new TypeReference<>() {}, Path.of("relative"), "with another value"),
                new Case<Optional<Long>>(new TypeReference<>() {}, null, "is null but"),
                new Case<Collection<Long>>(new TypeReference<>() {}, Set.of(1L), "as a java.util.ArrayList"),
                new Case<Queue<Long>>(new TypeReference<>() {}, queue, "as a java.util.LinkedList"),
                new Case<Map<Masked, Long>>(new TypeReference<>() {}, Map.of(new Masked("a"), 1L), "not be found"),
                new Case<Map<byte[], Long>>(new TypeReference<>() {}, Map.of(new byte[1], 1L), "not be found"),
                new Case<Map<String, Long>>(
                        new TypeReference<>() {}, new TreeMap<>(String.CASE_INSENSITIVE_ORDER), "lose its comparator"),
                new Case<Map<String, Long>>(
                        new TypeReference<>() {}, new LinkedHashMap<>(16, 0.75f, true), "lose its access order"),
                new Case<Map<String, Long>>(new TypeReference<>() {}, new Lru().filled(), "lose its access order"),
                new Case<Lru>(new TypeReference<>() {}, new Lru(2, false).filled(), "lose its access order"),
                new Case<Lru>(new TypeReference<>() {}, new Lru(100, true), "lose its field capacity"),
                new Case<Page>(new TypeReference<>() {}, new Page().at(new Point(1, 2)), "lose its field cursor"),
                new Case<TreeSet<Long>>(
                        new TypeReference<>() {}, new TreeSet<>(Comparator.reverseOrder()), "lose its comparator"));
    }

    static Stream<Case<?>> lossless() {
        JsonNode tree = JsonNodeFactory.instance.objectNode().put("n", 5L).put("text", "a");
        Set<Account> accounts = Set.of(account(1, "z", "a"), account(1, "b", "c"), account(2));
        return Stream.of(
                new Case<Set<Account>>(new TypeReference<>() {}, accounts, ""),
                new Case<Page>(new TypeReference<>() {}, new Page(), ""),
                new Case<WriteOnce>(new TypeReference<>() {}, new WriteOnce(), ""),
                new Case<Ring>(new TypeReference<>() {}, new Ring(), ""),
                new Case<JsonNode>(new TypeReference<>() {}, tree, ""),
                new Case<Token>(new TypeReference<>() {}, new Token("a"), ""),
                new Case<Sheet>(new TypeReference<>() {}, new Sheet(Map.of(new Cell(1, 2), 3L)), ""),
                new Case<AtomicLong>(new TypeReference<>() {}, new AtomicLong(5), ""),
                new Case<String[]>(new TypeReference<>() {}, new String[] {"a", null}, ""),
                new Case<Deque<Long>>(new TypeReference<>() {}, new ArrayDeque<>(List.of(2L, 1L)), ""),
                new Case<PriorityQueue<Long>>(new TypeReference<>() {}, new PriorityQueue<>(List.of(3L, 2L, 1L)), ""),
                new Case<Set<TimeUnit>>(new TypeReference<>() {}, EnumSet.allOf(TimeUnit.class), ""),
                new Case<Map<TimeUnit, Long>>(new TypeReference<>() {}, new EnumMap<>(Map.of(TimeUnit.DAYS, 1L)), ""),
                new Case<Map<Box<Long>, Long>>(new TypeReference<>() {}, Map.of(new Box<>(1L), 1L), ""),
                new Case<Map.Entry<String, Long>>(new TypeReference<>() {}, Map.entry("a", 1L), ""),
                new Case<TreeSet<Long>>(new TypeReference<>() {}, new TreeSet<>(Comparator.naturalOrder()), ""));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void stateThatWouldComeBackChangedIsRefused(Case<?> lossy) {
        assertThatIllegalArgumentException()
                .isThrownBy(lossy::copy)
                .withMessageStartingWith("cannot encode Box: ")
                .withMessageContaining(lossy.complaint());
    }

    @ParameterizedTest
    @MethodSource("lossless")
    void stateWithoutEqualsOrOfAnotherCollectionClassIsAccepted(Case<?> lossless) {
        assertThat(lossless.copy().content()).isNotNull();
    }

    @Test
    void aCacheWhoseConstructorSetsTheOrderEvictsTheSameEntryAfterARestore() {
        Lru cache = new Lru().filled();
        cache.replace("a", 3L);

        Lru copy = new Case<Lru>(new TypeReference<>() {}, cache, "").copy().content();
        copy.put("c", 4L);

        assertThat(copy.keySet()).containsExactly("a", "c");
        assertThat(cache.keySet()).containsExactly("b", "a");
        assertThat(cache.evictions).hasValue(0);
    }

    @Test
    void aMapperFromTheBuilderIsCheckedAndAnyOtherIsUsedAsItIs() {
        Codec<Object> ours = JacksonCodec.of(JacksonCodec.mapperBuilder().build(), Object.class);
        Codec<Object> foreign = JacksonCodec.of(new JsonMapper(), Object.class);

        assertThatIllegalArgumentException().isThrownBy(() -> Scopes.snapshot(ours, 5L));
        assertThat(foreign.decode(Scopes.snapshot(foreign, 5L))).isEqualTo(5);
    }

    @Test
    @SuppressWarnings("NullOptional") // applications do pass null
    void aCommandMayChangeTheClassesOfItsNumbersAndCollections() {
        Put sent = new Put(Map.of("n", 5L), new HashSet<>(Set.of("a")), null);

        assertThat(COMMANDS.decode(COMMANDS.encode(sent)))
                .isEqualTo(new Put(Map.of("n", 5), List.of("a"), Optional.empty()));
    }

    record Counted(int id) {
        static final AtomicLong WRITES = new AtomicLong();

        @JsonValue
        @Override
        public int id() {
            WRITES.incrementAndGet();
            return id;
        }
    }

    record Basket(Collection<Counted> items) {}

    @Test
    void aSetInACommandsCollectionIsCheckedAsCheaplyAsAList() {
        Codec<Basket> codec = JacksonCodec.protocol(Basket.class, Long.class, Long.class, Long.class)
                .commands();
        List<Counted> items = Stream.of(3, 1, 2).map(Counted::new).toList();
        codec.encode(new Basket(items));
        long writesOfList = Counted.WRITES.getAndSet(0);

        codec.encode(new Basket(new HashSet<>(items)));

        assertThat(Counted.WRITES.get()).isPositive().isEqualTo(writesOfList);
    }

    @Test
    void aCommandMayHoldTypedValuesInADocument() {
        Put sent = new Put(Map.of(1, new Point(1, 2), 2, TimeUnit.DAYS), List.of(), Optional.empty());

        assertThat(COMMANDS.validate(COMMANDS.encode(sent)).document())
                .isEqualTo(Map.of("1", Map.of("x", 1, "y", 2), "2", "DAYS"));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    <T> void belowLevel7ACommandEncodesItAndAQueryGetsTheSameBytes(Case<T> lossy) {
        Codec<Box<T>> codec = JacksonCodec.of(lossy.type());
        Box<T> value = new Box<>(lossy.content());

        assertThat(Scopes.within(Scopes.OUTSIDE, ValueFormat.at(6), () -> codec.encode(value)))
                .isEqualTo(Scopes.within(6, ValueFormat.STABLE, () -> codec.encode(value)));
    }

    @Test
    void aCommandThatWouldLoseDataIsRefused() {
        Put sent = new Put(new BigDecimal("0.12345678901234567890"), List.of(), Optional.empty());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> COMMANDS.encode(sent))
                .withMessageStartingWith("cannot encode Put: a value in document is a java.math.BigDecimal");
    }

    @Test
    void validationRefusesWhatASnapshotWouldChangeButALogMayHoldIt() {
        byte[] command = "{\"document\":[1e999],\"tags\":[]}".getBytes(UTF_8);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> COMMANDS.validate(command))
                .withMessageContaining("would come back as a java.lang.String");
        assertThat(COMMANDS.decode(command).document()).isEqualTo(List.of(Double.POSITIVE_INFINITY));
    }

    private static Account account(long cents, String... tags) {
        Account account = new Account();
        account.cents = cents;
        account.tags.addAll(List.of(tags));
        return account;
    }
}
