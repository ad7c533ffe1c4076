package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.adapter.LoggedCommand;
import io.balsa.raft.internal.shared.adapter.ValueLoss;
import io.balsa.raft.internal.shared.adapter.ValueLoss.Purpose;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The order of collections, and missing primitives, in rows, results and commands. Each seed shuffles some numbers. */
@SuppressWarnings("JdkObsolete") // every collection of the JDK is meant
final class DeclaredOrderTest {

    record Ordered(
            SequencedCollection<Long> any,
            SequencedSet<Long> set,
            LinkedHashSet<Long> linkedSet,
            SequencedMap<Long, Long> map,
            LinkedHashMap<Long, Long> linkedMap,
            Optional<List<SequencedSet<Long>>> nested) {

        List<List<Long>> orders() {
            return List.of(
                    List.copyOf(any),
                    List.copyOf(set),
                    List.copyOf(linkedSet),
                    List.copyOf(map.keySet()),
                    List.copyOf(linkedMap.keySet()),
                    List.copyOf(nested.orElseThrow().getFirst()));
        }
    }

    record Plain(
            Set<Long> set,
            Map<Long, Long> map,
            Map<LocalDate, Set<Long>> byDate,
            Map<BigDecimal, Long> byAmount,
            Map<DayOfWeek, EnumSet<DayOfWeek>> byDay,
            Object untyped,
            @JsonAnyGetter Map<String, Long> rest) {}

    record Seats(Set<Long> numbers) {}

    record Sale(
            String item,
            int count,
            @JsonSetter(nulls = Nulls.AS_EMPTY) int discount) {}

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    private static List<Long> numbers(Random random) {
        return random.longs(-50, 5000)
                .distinct()
                .limit(2 + random.nextInt(30))
                .boxed()
                .toList();
    }

    private static <M extends Map<Long, Long>> M filled(M map, Collection<Long> keys) {
        keys.forEach(key -> map.put(key, -key));
        return map;
    }

    private static List<SequencedSet<Long>> sequencedSets(List<Long> numbers) {
        return List.of(
                new LinkedHashSet<>(numbers),
                new LinkedHashSet<>(numbers).reversed(),
                Collections.unmodifiableSequencedSet(new LinkedHashSet<>(numbers)),
                new TreeSet<>(numbers),
                new TreeSet<>(numbers).descendingSet(),
                new ConcurrentSkipListSet<>(numbers),
                filled(new LinkedHashMap<>(), numbers).sequencedKeySet());
    }

    private static List<SequencedMap<Long, Long>> sequencedMaps(List<Long> numbers) {
        return List.of(
                filled(new LinkedHashMap<>(), numbers),
                filled(new LinkedHashMap<>(), numbers).reversed(),
                Collections.unmodifiableSequencedMap(filled(new LinkedHashMap<>(), numbers)),
                filled(new TreeMap<>(), numbers),
                filled(new TreeMap<>(Comparator.reverseOrder()), numbers),
                filled(new ConcurrentSkipListMap<>(), numbers));
    }

    private static <T> byte[] encode(Codec<T> codec, Purpose purpose, int level, T value) {
        return Call.ofCommand(level)
                .run(() -> ValueLoss.encode(purpose, codec::encode, value))
                .bytes();
    }

    private static <T> Codec<T> results(Class<T> type) {
        return JacksonCodec.protocol(type, type, type, type).results();
    }

    private static <T> Codec<T> commands(Class<T> type) {
        return JacksonCodec.protocol(type, type, type, type).commands();
    }

    private static <C, R> R run(Codec<C> codec, int level, byte[] command, Function<C, R> handler) {
        List<R> result = new ArrayList<>();
        var _ = Call.ofCommand(level)
                .run(() -> LoggedCommand.apply(
                        new Command(1, 1, ByteBuffer.wrap(command)),
                        codec::decode,
                        decoded -> result.add(handler.apply(decoded)),
                        _ -> command));
        return result.getFirst();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDeclaredOrderSurvivesInRowsResultsAndCommands(int seed) {
        List<Long> numbers = numbers(new Random(seed));
        List<SequencedSet<Long>> sets = sequencedSets(numbers);
        List<SequencedCollection<Long>> all = new ArrayList<>(sets);
        all.addAll(List.of(
                numbers, new ArrayDeque<>(numbers), new LinkedList<>(numbers), new CopyOnWriteArrayList<>(numbers)));
        Codec<Ordered> rows = JacksonCodec.canonical(Ordered.class);
        Codec<Ordered> results = results(Ordered.class);
        Codec<Ordered> commands = commands(Ordered.class);
        for (int i = 0; i < all.size(); i++) {
            SequencedSet<Long> set = sets.get(i % sets.size());
            SequencedMap<Long, Long> map = sequencedMaps(numbers).get(i % 6);
            Ordered value = new Ordered(
                    all.get(i),
                    set,
                    new LinkedHashSet<>(set),
                    map,
                    new LinkedHashMap<>(map),
                    Optional.of(List.of(set)));

            assertThat(rows.decode(encode(rows, Purpose.ROW, 8, value)).orders())
                    .isEqualTo(value.orders());
            assertThat(results.decode(encode(results, Purpose.RESULT, 8, value)).orders())
                    .isEqualTo(value.orders());
            assertThat(run(commands, 8, encode(commands, Purpose.UNCHECKED, 8, value), Ordered::orders))
                    .isEqualTo(value.orders());
        }
    }

    @Test
    void keysDirectCallsAndEarlierLevelsKeepTheirBytes() {
        record Queue(SequencedSet<String> names) {}
        Queue queue = new Queue(new LinkedHashSet<>(List.of("zoe", "abe")));

        for (Codec<Queue> codec : List.of(JacksonCodec.canonical(Queue.class), results(Queue.class))) {
            assertThat(List.of(
                            codec.encode(queue),
                            Call.ofCommand(8).run(() -> codec.encode(queue)),
                            encode(codec, Purpose.UNCHECKED, 8, queue),
                            encode(codec, Purpose.ROW, 7, queue),
                            encode(codec, Purpose.RESULT, 7, queue)))
                    .allSatisfy(
                            bytes -> assertThat(new String(bytes, UTF_8)).isEqualTo("{\"names\":[\"abe\",\"zoe\"]}"));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aResultWithoutADeclaredOrderKeepsTheBytesOfLevel7(int seed) {
        List<Long> numbers = numbers(new Random(seed));
        List<Set<Long>> sets = new ArrayList<>(sequencedSets(numbers));
        sets.addAll(List.of(Set.copyOf(numbers), new HashSet<>(numbers), new CopyOnWriteArraySet<>(numbers)));
        List<Map<Long, Long>> maps = new ArrayList<>(sequencedMaps(numbers));
        maps.addAll(List.of(
                Map.copyOf(maps.getFirst()),
                filled(new HashMap<>(), numbers),
                filled(new Hashtable<>(), numbers),
                filled(new ConcurrentHashMap<>(), numbers)));
        Codec<Plain> results = results(Plain.class);
        for (int i = 0; i < sets.size(); i++) {
            Map<LocalDate, Set<Long>> byDate = new LinkedHashMap<>();
            Map<BigDecimal, Long> byAmount = new LinkedHashMap<>();
            Map<DayOfWeek, EnumSet<DayOfWeek>> byDay = new EnumMap<>(DayOfWeek.class);
            Map<String, Long> rest = new LinkedHashMap<>();
            for (long number : numbers) {
                byDate.put(LocalDate.ofEpochDay(number), sets.get(i));
                byAmount.put(BigDecimal.valueOf(number, 1), number);
                byDay.put(DayOfWeek.of(1 + Math.floorMod(number, 7)), EnumSet.allOf(DayOfWeek.class));
                rest.put("n" + number, number);
            }
            Plain value = new Plain(
                    sets.get(i), maps.get(i), byDate, byAmount, byDay, List.of(sets.get(i), maps.get(i)), rest);

            assertThat(new String(encode(results, Purpose.RESULT, 8, value), UTF_8))
                    .isEqualTo(new String(encode(results, Purpose.RESULT, 7, value), UTF_8));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aCommandsSetIteratesAsItWasEncodedAndAfterwardsAsARestoredOne(int seed) {
        List<Long> numbers = numbers(new Random(seed));
        byte[] json = ("{\"numbers\":" + numbers + "}").getBytes(UTF_8);
        Set<Long> hashed = new HashSet<>();
        hashed.addAll(numbers);
        Codec<Seats> fast = commands(Seats.class);
        Codec<Seats> stored = JacksonCodec.of(Seats.class);

        for (Codec<Seats> codec : List.of(fast, ((JacksonCodec<Seats>) fast).withoutShortcut(), stored)) {
            Set<Long> kept = run(codec, 8, json, seats -> {
                assertThat(seats.numbers()).containsExactlyElementsOf(numbers);
                assertThat(seats.numbers().stream().toList()).isEqualTo(numbers);
                assertThat(List.copyOf(seats.numbers())).isEqualTo(numbers);
                assertThat(stored.encode(seats)).as("as a key").isEqualTo(stored.encode(new Seats(hashed)));
                return seats.numbers();
            });

            assertThat(kept).containsExactlyElementsOf(hashed);
            List<Long> earlier = run(codec, 7, json, seats -> List.copyOf(seats.numbers()));
            assertThat(earlier).containsExactlyElementsOf(hashed);
        }
    }

    @Test
    void aCommandMayChangeItsSet() {
        List<Long> left = run(commands(Seats.class), 8, "{\"numbers\":[9,3,7,3,1]}".getBytes(UTF_8), seats -> {
            seats.numbers().removeIf(number -> number == 3);
            seats.numbers().remove(9L);
            seats.numbers().addAll(List.of(9L, 7L, 5L, 2L));
            seats.numbers().removeIf(number -> number == 5);
            return List.copyOf(seats.numbers());
        });

        assertThat(left).containsExactly(7L, 1L, 9L, 2L);
    }

    @Test
    void aLoggedCommandMustHaveItsPrimitivesUnlessAnAnnotationSaysOtherwise() {
        for (Codec<Sale> codec : List.of(commands(Sale.class), JacksonCodec.canonical(Sale.class))) {
            assertThatThrownBy(() -> run(codec, 8, "{\"item\":\"a\"}".getBytes(UTF_8), sale -> sale))
                    .hasMessageContaining("FAIL_ON_NULL_FOR_PRIMITIVES");
            assertThat(run(codec, 8, "{\"item\":\"a\",\"count\":2}".getBytes(UTF_8), Sale::count))
                    .isEqualTo(2);
        }
    }

    @Test
    void aKeyWithADateNeedsLevel8() {
        Codec<Key> keys = commands(Key.class);
        Key key = Key.of(LocalDate.of(2027, 1, 5), 1);
        byte[] json = keys.encode(key);

        assertThat(new String(json, UTF_8)).isEqualTo("[{\"date\":\"2027-01-05\"},1]");
        assertThat(run(keys, 8, json, Key::parts)).isEqualTo(key.parts());
        assertThatThrownBy(() -> Call.ofValidation(7).run(() -> keys.validate(json)))
                .hasMessageContaining("uuid, instant or base64");
    }
}
