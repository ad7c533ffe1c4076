package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.adapter.ValueLoss;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The check of a table's rows, over seeded random nests of containers. {@code -Dcodec.seeds=N} tries more. */
final class NestedRowsPropertyTest {

    private static final int SEEDS = Integer.getInteger("codec.seeds", 200);
    private static final List<Codec<Row>> CODECS =
            List.of(JacksonCodec.canonical(Row.class), JacksonCodec.of(Row.class));

    record Row(Node root) {}

    sealed interface Node {}

    record Names(Collection<String> any, SortedSet<String> sorted) implements Node {}

    record Bag(Collection<Node> members) implements Node {}

    record Distinct(Set<Node> members) implements Node {}

    record Sequence(List<Node> members) implements Node {}

    record Grid(Collection<Collection<Integer>> cells) implements Node {}

    record Maybe(Optional<Node> inner) implements Node {}

    record ByName(Map<String, Node> members) implements Node {}

    record ByNumber(Map<Long, Node> members) implements Node {}

    record ByPoint(Map<Point, Node> members) implements Node {}

    record ByLabel(Map<Label, Node> members) implements Node {}

    record ByAnything(Map<Object, Node> members) implements Node {}

    record Untyped(Object document) implements Node {}

    record Wrapped(Tags tags) implements Node {}

    record Prices(Collection<Price> prices) implements Node {}

    record Price(BigDecimal amount, double change) {}

    record Pet(Animal animal) implements Node {}

    /** It has no {@code equals}. */
    static final class Plain implements Node {
        Collection<Node> members = List.of();
        byte[] bytes = {};
    }

    /** It loses a value. */
    static final class Clamped implements Node {
        final int count;

        Clamped() {
            count = -1;
        }

        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        Clamped(@JsonProperty("count") int count) {
            this.count = Math.max(0, count);
        }
    }

    /** It loses the order of a list. */
    static final class Resorted implements Node {
        final List<Integer> steps;

        Resorted() {
            steps = List.of(2, 1);
        }

        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        Resorted(@JsonProperty("steps") List<Integer> steps) {
            this.steps = steps.stream().sorted().toList();
        }
    }

    record Point(int x, int y) {}

    record Team(Set<String> members, List<Integer> ranks) {}

    /** A key without {@code equals}. */
    static final class Label {
        final String text;

        Label(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text.replace("!", "");
        }
    }

    /** It has no {@code equals}, and is written as its set. */
    static final class Tags {
        @JsonValue
        final Set<String> names;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Tags(Set<String> names) {
            this.names = names;
        }
    }

    static class Animal {
        String name = "Rex";
    }

    static final class Dog extends Animal {
        int tricks = 3;
    }

    @Test
    @Tag("long")
    void aRowThatKeepsItsDataIsAccepted() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Row row = new Row(new Nests(seed).good(3));

            for (Codec<Row> codec : CODECS) {
                assertThat(lossOf(codec, row)).as("seed %d", seed).isEmpty();
            }
        }
    }

    @Test
    void oneLossAnywhereIsFound() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Row row = new Row(new Nests(seed).lossy(3));

            for (Codec<Row> codec : CODECS) {
                assertThat(lossOf(codec, row))
                        .as("seed %d", seed)
                        .hasValueSatisfying(loss ->
                                assertThat(loss).containsAnyOf("cannot encode Row: a value in root", "\"tricks\""));
            }
        }
    }

    @Test
    void theCheckLeavesTheBytesAsTheyAre() {
        for (int seed = 0; seed < SEEDS / 10; seed++) {
            Row row = new Row(new Nests(seed).good(3));
            Codec<Row> codec = CODECS.get(0);
            byte[] before = codec.encode(row);

            var _ = lossOf(codec, row);

            assertThat(codec.encode(row)).as("seed %d", seed).isEqualTo(before);
        }
    }

    static final AtomicLong READS = new AtomicLong();

    /** It counts how often it is written or compared. */
    record Counter(String text) {
        @JsonValue
        @Override
        public String text() {
            READS.incrementAndGet();
            return text;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Counter counter && counter.text().equals(text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    record Counted(Counter first, Collection<String> names, List<Integer> order, Counter last) {}

    record Many(Collection<Counted> members) {}

    @Test
    void eachMemberOfALargeSetIsReadOnlyAFewTimes() {
        Random random = new Random(1);
        Set<Counted> permutations = new HashSet<>();
        while (permutations.size() < 2000) {
            List<Integer> order = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6, 7, 8));
            Collections.shuffle(order, random);
            permutations.add(
                    new Counted(new Counter("a"), new LinkedHashSet<>(List.of("b", "a")), order, new Counter("z")));
        }
        READS.set(0);

        Optional<String> loss = lossOf(JacksonCodec.canonical(Many.class), new Many(permutations));

        assertThat(loss).isEmpty();
        assertThat(READS.get()).isBetween(2000L, 20 * 2000L);
    }

    private static <T> Optional<String> lossOf(Codec<T> codec, T row) {
        return Optional.ofNullable(Scopes.within(
                        Levels.LATEST_LIBRARY,
                        ValueFormat.STABLE,
                        () -> ValueLoss.encode(ValueLoss.Purpose.ROW, codec::encode, row))
                .loss());
    }

    /** The leaves come from a few values, so that members often differ only in an order. */
    private static final class Nests {

        private final Random random;

        Nests(int seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
        }

        Node good(int depth) {
            return depth == 0 || random.nextInt(5) == 0 ? leaf() : around(good(depth - 1), depth);
        }

        Node lossy(int depth) {
            if (depth > 0 && random.nextInt(5) > 0) {
                return around(lossy(depth - 1), depth);
            }
            return switch (random.nextInt(4)) {
                case 0 -> new Pet(new Dog());
                case 1 -> new Clamped();
                case 2 -> new Resorted();
                default -> new ByLabel(Map.of(new Label("a!"), leaf(), new Label("b"), leaf()));
            };
        }

        private Node leaf() {
            return switch (random.nextInt(6)) {
                case 0 -> new Names(collection(names()), sorted(names()));
                case 1 -> new Grid(collection(several(() -> collection(numbers()))));
                case 2 -> new Untyped(document(2));
                case 3 -> new Wrapped(new Tags(set(names())));
                case 4 -> new Prices(collection(several(this::price)));
                default -> new Pet(new Animal());
            };
        }

        private Price price() {
            return new Price(BigDecimal.ONE.setScale(random.nextInt(3)), random.nextBoolean() ? 0.0 : -0.0);
        }

        private Object document(int depth) {
            return switch (random.nextInt(depth == 0 ? 3 : 6)) {
                case 0 -> (long) random.nextInt(3);
                case 1 -> new Team(set(names()), numbers());
                case 2 -> sorted(names());
                case 3, 4 -> collection(several(() -> document(depth - 1)));
                default -> map(several(() -> document(depth - 1)), this::anyKey);
            };
        }

        /** A container that holds this node among good ones. */
        private Node around(Node inner, int depth) {
            List<Node> members = several(() -> good(depth - 1));
            members.add(random.nextInt(members.size() + 1), inner);
            return switch (random.nextInt(10)) {
                case 0 -> new Bag(collection(members));
                case 1 -> new Distinct(set(distinct(members)));
                case 2 -> new Sequence(members);
                case 3 -> new Maybe(Optional.of(inner));
                case 4 -> new ByName(map(members, () -> "k" + random.nextInt()));
                case 5 -> new ByNumber(new TreeMap<>(map(members, random::nextLong)).descendingMap());
                case 6 -> new ByPoint(map(members, () -> new Point(random.nextInt(), random.nextInt())));
                case 7 -> new ByLabel(map(members, () -> new Label("l" + random.nextLong())));
                case 8 -> new ByAnything(map(members, this::anyKey));
                default -> plain(collection(members));
            };
        }

        /** Two records can become equal when their sets come back as lists. A set then really loses one of them. */
        private List<Node> distinct(List<Node> members) {
            return IntStream.range(0, members.size())
                    .<Node>mapToObj(i -> random.nextBoolean()
                            ? plain(List.of(members.get(i)))
                            : new ByName(Map.of("k" + i, members.get(i))))
                    .toList();
        }

        private Plain plain(Collection<Node> members) {
            Plain plain = new Plain();
            plain.members = members;
            plain.bytes = new byte[random.nextInt(2)];
            return plain;
        }

        private Object anyKey() {
            return switch (random.nextInt(4)) {
                case 0 -> random.nextLong();
                case 1 -> "k" + random.nextInt();
                case 2 -> new UUID(random.nextLong(), 0);
                default -> new Point(random.nextInt(), 0);
            };
        }

        private <T> List<T> several(Supplier<T> member) {
            List<T> members = new ArrayList<>();
            for (int left = random.nextInt(4); left > 0; left--) {
                members.add(member.get());
            }
            return members;
        }

        private List<String> names() {
            return several(() -> List.of("bob", "alice", "carol", "Zoë").get(random.nextInt(4)));
        }

        private List<Integer> numbers() {
            List<Integer> numbers = new ArrayList<>(List.of(1, 2, 10).subList(0, 2 + random.nextInt(2)));
            Collections.shuffle(numbers, random);
            return numbers;
        }

        private static SortedSet<String> sorted(List<String> names) {
            SortedSet<String> sorted = new TreeSet<>(Comparator.reverseOrder());
            sorted.addAll(names);
            return sorted;
        }

        private <T> Collection<T> collection(List<T> members) {
            return random.nextInt(3) == 0 ? members : set(members);
        }

        private <T> Set<T> set(List<T> members) {
            Set<T> set = random.nextBoolean() ? new LinkedHashSet<>() : new HashSet<>(1 << random.nextInt(8));
            set.addAll(members);
            return random.nextInt(4) == 0 ? Set.copyOf(set) : set;
        }

        private <K, V> Map<K, V> map(List<V> values, Supplier<K> key) {
            Map<K, V> map = random.nextBoolean() ? new LinkedHashMap<>() : new HashMap<>();
            values.forEach(value -> map.put(key.get(), value));
            return map;
        }
    }
}
