package io.balsa.raft.jackson;

import static io.balsa.raft.internal.shared.call.ValueFormat.ORIGINAL;
import static io.balsa.raft.internal.shared.call.ValueFormat.STABLE;
import static io.balsa.raft.jackson.Scopes.OUTSIDE;
import static io.balsa.raft.jackson.Scopes.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.jackson.UserTypes.Colour;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.jackson.UserTypes.Shape;
import io.balsa.raft.typed.Codec;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;

/** The order of the sets and maps in stored values. Each test run is a new process, with its own hash codes and {@link Set#of}. */
final class StableOrderPropertyTest {

    private static final int SEEDS = 100;

    /** Writes collections as every release has. */
    private static final ObjectMapper RELEASED = JacksonCodec.mapperBuilder().build();

    record Chat(Set<String> members) {
        Chat {
            members = Set.copyOf(members);
        }
    }

    record Shift(DayOfWeek day, String who) {}

    record Rota(Optional<List<Shift>> shifts, Colour colour) {}

    record Immutable(Set<Shape> shapes, Set<Long> numbers, Map<String, Chat> chats, Map<Chat, Name> names) {
        Immutable {
            shapes = Set.copyOf(shapes);
            numbers = Collections.unmodifiableSet(Set.copyOf(numbers));
            chats = Collections.unmodifiableMap(Map.copyOf(chats));
            names = Map.copyOf(names);
        }
    }

    record Hashed(Set<Month> months, Set<Shift> shifts, Map<DayOfWeek, Long> byDay, Map<Rota, Long> byRota) {
        Hashed {
            months = new HashSet<>(months);
            shifts = Collections.unmodifiableSet(new HashSet<>(shifts));
            byDay = new ConcurrentHashMap<>(byDay);
            byRota = new HashMap<>(byRota);
        }
    }

    record Key(Immutable immutable, Hashed hashed) {}

    record ById(long id, Colour colour) {
        @Override
        public boolean equals(Object other) {
            return other instanceof ById that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    record Stable(Set<String> texts, Set<Name> names, Set<ById> ids, Map<String, Colour> colours, Set<Month> months) {}

    record Annotated(
            @JsonPropertyOrder(alphabetic = true) Map<Short, Long> one,

            @JsonFormat(with = JsonFormat.Feature.WRITE_SORTED_MAP_ENTRIES)
            Map<Short, Long> other) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Peer {
        Set<Peer> peers = new HashSet<>();
    }

    @Test
    void anOrderThatDiffersBetweenProcessesNeverReachesTheBytes() {
        Codec<Key> codec = JacksonCodec.of(Key.class);
        CRC32 checksum = new CRC32();

        for (int seed = 0; seed < SEEDS; seed++) {
            Key key = new UserTypes(seed, 1).next(Key.class);
            Key equal = new UserTypes(seed, 2).next(Key.class);
            byte[] stored = within(4, STABLE, () -> codec.encode(key));

            assertThat(codec.encode(equal)).as("seed %d", seed).isEqualTo(stored);
            assertThat(codec.decode(stored)).as("seed %d", seed).isEqualTo(key);
            checksum.update(JacksonVersion.withOlderDigits(stored));
        }

        assertThat(checksum.getValue()).isEqualTo(3141401442L);
    }

    @Test
    void everyFormatAndLevelSortsSuchACollection() {
        Codec<Collection<String>> codec = JacksonCodec.of(new TypeReference<Collection<String>>() {});
        List<String> sorted = IntStream.range(10, 40).mapToObj(n -> "m" + n).toList();
        Map<String, String> map = Map.copyOf(sorted.stream().collect(Collectors.toMap(Function.identity(), m -> m)));

        for (Set<String> set : List.of(Set.copyOf(sorted), map.keySet(), Collections.synchronizedSet(map.keySet()))) {
            for (int level = OUTSIDE; level <= 4; level++) {
                assertThat(within(level, ORIGINAL, () -> codec.encode(set)))
                        .isEqualTo(within(level, STABLE, () -> codec.encode(set)))
                        .isEqualTo(RELEASED.writeValueAsBytes(sorted));
            }
        }
    }

    @Test
    void aWrappedPairIsRecognised() {
        assertThat(IterationOrder.of(Collections.unmodifiableSet(Set.of("a", "b"))))
                .isEqualTo(IterationOrder.RANDOM);
    }

    @Test
    void anApplicationsSetKeepsItsOrderBehindAWrapper() {
        Set<String> listed = new AbstractSet<>() {
            @Override
            public Iterator<String> iterator() {
                return List.of("b", "a").iterator();
            }

            @Override
            public boolean contains(Object element) {
                return Set.of("a", "b").contains(element);
            }

            @Override
            public int size() {
                return 2;
            }
        };

        assertThat(JacksonCodec.of(Object.class).encode(Collections.unmodifiableSet(listed)))
                .asString(UTF_8)
                .isEqualTo("[\"b\",\"a\"]");
    }

    @Test
    void enumsHaveTheOrderOfAnEnumSet() {
        Codec<Set<Month>> codec = JacksonCodec.of(new TypeReference<Set<Month>>() {});
        Set<Month> all = EnumSet.allOf(Month.class);

        assertThat(codec.encode(new HashSet<>(all))).isEqualTo(codec.encode(all));
    }

    @Test
    void anOrderThatWasStableKeepsItsReleasedBytes() {
        Codec<Stable> codec = JacksonCodec.of(Stable.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            Stable linked = new UserTypes(seed, seed).next(Stable.class);
            Stable hashed = new Stable(
                    new HashSet<>(linked.texts),
                    Collections.unmodifiableSet(new HashSet<>(linked.names)),
                    new HashSet<>(linked.ids),
                    new HashMap<>(linked.colours),
                    new TreeSet<>(linked.months).descendingSet());
            Stable wrapped = new Stable(
                    Collections.unmodifiableSet(linked.texts),
                    linked.names,
                    linked.ids,
                    Collections.unmodifiableMap(new LinkedHashMap<>(linked.colours)),
                    Collections.synchronizedSet(new LinkedHashSet<>(linked.months)));

            for (Stable value : List.of(linked, hashed, wrapped)) {
                assertThat(within(4, STABLE, () -> codec.encode(value)))
                        .as("seed %d", seed)
                        .isEqualTo(within(2, ORIGINAL, () -> codec.encode(value)))
                        .isEqualTo(RELEASED.writeValueAsBytes(value));
            }
        }
    }

    @Test
    void aMapThatTheApplicationHadSortedKeepsItsReleasedBytes() {
        Map<Short, Long> map = Map.of((short) 9, 1L, (short) 10, 2L);
        ObjectMapper sorting = JacksonCodec.mapperBuilder()
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .build();

        assertThat(JacksonCodec.of(Annotated.class).encode(new Annotated(map, map)))
                .asString(UTF_8)
                .isEqualTo("{\"one\":{\"9\":1,\"10\":2},\"other\":{\"9\":1,\"10\":2}}");
        assertThat(JacksonCodec.of(sorting, Object.class).encode(map))
                .asString(UTF_8)
                .isEqualTo("{\"9\":1,\"10\":2}");
    }

    @Test
    void objectsWithIdsStillPrecedeTheirReferences() {
        Peer first = new Peer();
        List<Peer> all = List.of(first, new Peer(), new Peer(), new Peer());
        all.forEach(peer -> peer.peers.addAll(all));

        assertThat(JacksonCodec.of(Peer.class).encode(first)).isEqualTo(RELEASED.writeValueAsBytes(first));
    }

    @Test
    void aKeptHashOrderIsReported() {
        List<Class<?>> reported = new ArrayList<>();
        StableOrder.Listener listener = reported::add;
        Set<String> texts = Set.of("Aa", "BB");

        Mappers.VALUES
                .stored()
                .writer()
                .withAttribute(StableOrder.Listener.class, listener)
                .writeValueAsBytes(List.of(texts, new TreeSet<>(texts), new HashSet<>(texts)));

        assertThat(reported).containsExactly(HashSet.class);
    }
}
