package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Call.Kind;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** What becomes of a value that a codec would change, by who encodes it and at which library level. */
final class ExactValuesTest {

    private static final Timestamp PRECISE = Timestamp.from(Instant.parse("2020-01-01T00:00:00.123456Z"));
    private static final Timestamp ROUNDED = Timestamp.from(Instant.parse("2020-01-01T00:00:00.123Z"));

    record Tag(String name) {}

    record Event(Timestamp at) {}

    record Order(List<String> lines) {}

    static class Account {
        long cents;
    }

    static final class Savings extends Account {
        long interest = 1;
    }

    static final class Cart {
        final List<String> items = new ArrayList<>();
    }

    @SuppressWarnings("serial")
    static final class Bounded extends ArrayList<String> {
        @Override
        public boolean add(String element) {
            return size() < 2 && super.add(element);
        }
    }

    /** Every part has the classes of a faulty one, so that only the values differ. */
    static final class Part {
        Timestamp at = ROUNDED;
        Map<Tag, Long> counts = Map.of(new Tag("a"), 1L);
        Map<String, Long> sorted = new TreeMap<>(Map.of("a", 1L));
        Set<String> linked = new LinkedHashSet<>(Set.of("a"));
        List<String> names = new ArrayList<>();
        List<Account> accounts = List.of(new Account(), new Account());
        List<Cart> carts = List.of(new Cart(), new Cart());
        List<AtomicLong> counters = List.of(new AtomicLong(), new AtomicLong());
        List<Order> orders = List.of();
    }

    record State(List<Part> parts) {}

    record Change(String complaint, Consumer<Part> action) {
        State in(int parts) {
            List<Part> all = Stream.generate(Part::new).limit(parts).toList();
            action.accept(all.get(parts * 2 / 3));
            return new State(all);
        }

        @Override
        public String toString() {
            return complaint;
        }
    }

    private static final int MANY_PARTS = 1500;

    private final Codec<State> states = JacksonCodec.of(State.class);
    private final List<String> reported = new ArrayList<>();

    static Stream<Change> losses() {
        return Stream.of(
                new Change("in at is a java.sql.Timestamp", part -> part.at = PRECISE),
                new Change("Tag of null", part -> part.counts = Map.of(new Tag(null), 1L)),
                new Change("sorted is a java.util.TreeMap", part -> part.sorted.put("b", 2L)),
                new Change("linked is a java.util.LinkedHashSet", part -> part.linked.add("b")),
                new Change("without its methods", part -> part.names = new Bounded()),
                new Change("SynchronizedMap", part -> part.sorted = Collections.synchronizedMap(new TreeMap<>())),
                new Change("Part.accounts", part -> part.accounts = Collections.nCopies(2, new Account())),
                new Change("Cart.items", part -> part.carts = Collections.nCopies(2, new Cart())),
                new Change("Part.counters", part -> part.counters = Collections.nCopies(2, new AtomicLong())));
    }

    /** The sample holds each null, so a snapshot refuses the null key at every level. */
    static Stream<Change> tolerated() {
        return losses().filter(loss -> !loss.complaint().contains("null"));
    }

    static Stream<Change> harmless() {
        return Stream.of(
                new Change("a plain wrapper", part -> part.sorted = Collections.synchronizedMap(new HashMap<>())),
                new Change("a list's wrapper", part -> part.names = Collections.synchronizedList(new ArrayList<>())),
                new Change(
                        "one record twice",
                        part -> part.orders = Collections.nCopies(2, new Order(new ArrayList<>(List.of("a"))))));
    }

    @ParameterizedTest
    @MethodSource("losses")
    void aCallerGetsAnError(Change loss) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> states.encode(loss.in(1)))
                .withMessageContaining(loss.complaint());
    }

    @ParameterizedTest
    @MethodSource("losses")
    void fromLevel7ASnapshotFailsAtOneLossInALargeState(Change loss) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(Kind.CAPTURE, 7, states, loss.in(MANY_PARTS)))
                .withMessageContaining(loss.complaint());
    }

    @ParameterizedTest
    @MethodSource("tolerated")
    void belowLevel7ALargeSnapshotReportsTheLoss(Change loss) {
        assertThat(encode(Kind.CAPTURE, 6, states, loss.in(MANY_PARTS))).hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);

        assertThat(reported).singleElement().asString().contains(loss.complaint());
    }

    @ParameterizedTest
    @MethodSource("harmless")
    void aChangeOfClassOrASharedRecordIsNoLoss(Change change) {
        assertThat(encode(Kind.CAPTURE, 7, states, change.in(1))).isEqualTo(states.encode(change.in(1)));
    }

    record Queues(Map<TimeUnit, Long> byUnit) {}

    @Test
    void aSnapshotFailsIfAnInsertionOrderBecomesThatOfAnEnum() {
        Map<TimeUnit, Long> byUnit = new LinkedHashMap<>();
        byUnit.put(TimeUnit.DAYS, 1L);
        byUnit.put(TimeUnit.HOURS, 2L);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(Kind.CAPTURE, 7, JacksonCodec.of(Queues.class), new Queues(byUnit)))
                .withMessageContaining("without its order");
    }

    record Doubled(List<String> padding, long amount) {
        Doubled {
            amount *= 2;
        }
    }

    @Test
    void aChangeBesideALargeCollectionIsNotBlamedOnTheSample() {
        Doubled state = new Doubled(Collections.nCopies(StateCheck.MAX_WHOLE_BYTES / 4, "text"), 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(Kind.CAPTURE, 7, JacksonCodec.of(Doubled.class), state))
                .withMessageContaining("in amount");
    }

    @Test
    void theInitialStateIsRefusedLikeAnyCallersValue() {
        var protocol = new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> protocol.stateMachine(
                        new Event(PRECISE), JacksonCodec.of(Event.class), (state, n) -> n, (state, n) -> n))
                .withMessageContaining("Timestamp");
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMAND", "QUERY"})
    void aStoredKeyIsFoundAsItWasPutBelowLevel7AndAsItIsReadFromThen(Kind kind) {
        Codec<Event> keys = JacksonCodec.of(Event.class);
        byte[] stored = encode(Kind.COMMAND, 6, keys, new Event(PRECISE));

        assertThat(stored).asString().isEqualTo("{\"at\":\"2020-01-01T00:00:00.123Z\"}");
        assertThat(encode(kind, 6, keys, new Event(PRECISE))).isEqualTo(stored);
        assertThat(encode(kind, 7, keys, keys.decode(stored))).isEqualTo(stored);
        assertThatIllegalArgumentException().isThrownBy(() -> encode(kind, 7, keys, new Event(PRECISE)));
    }

    @Test
    void fromLevel7ACommandCannotEncodeASubclassForADatabase() {
        Codec<Account> codec = JacksonCodec.canonical(Account.class);

        assertThat(encode(Kind.COMMAND, 6, codec, new Savings())).isNotEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> encode(Kind.COMMAND, 7, codec, new Savings()));
    }

    @ParameterizedTest
    @EnumSource(names = {"TIME", "LEVEL_CHANGE", "RESTORE"})
    void whatCannotBeSkippedOnlyReportsTheLoss(Kind kind) {
        Codec<Event> codec = JacksonCodec.of(Event.class);

        assertThat(encode(kind, 7, codec, new Event(PRECISE))).isEqualTo(codec.encode(new Event(ROUNDED)));
        assertThat(reported).isNotEmpty().allMatch(loss -> loss.contains("Timestamp"));
    }

    record Link(Optional<Link> next) {}

    @Test
    void aDeepValueFailsACommandAlikeWhetherOrNotTheStackOverflows() {
        Codec<Link> codec = JacksonCodec.canonical(Link.class);
        Link chain = new Link(Optional.empty());
        for (int depth = 1; depth <= 900; depth++) {
            chain = new Link(Optional.of(chain));
            Link value = chain;
            if (depth % 300 == 0) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> encode(Kind.COMMAND, 7, codec, value))
                        .withMessage("cannot encode Link: its objects are nested more than 256 levels deep");
            }
        }
    }

    record Lookup(List<Optional<JsonNode>> documents) {}

    @Test
    void fromLevel7ACommandReadsAStoredResultAsEveryOtherThreadDoes() {
        Codec<Lookup> results = JacksonCodec.protocol(Long.class, Lookup.class, Long.class, Long.class)
                .results();
        byte[] stored = "{\"documents\":[null]}".getBytes(StandardCharsets.UTF_8);

        assertThat(results.decode(stored).documents().get(0)).isEmpty();
        assertThat(Call.ofCommand(7).run(() -> results.decode(stored))).isEqualTo(results.decode(stored));
        assertThat(Call.ofCommand(6)
                        .run(() -> results.decode(stored).documents().get(0)))
                .isPresent();
    }

    private <T> byte[] encode(Kind kind, int level, Codec<T> codec, T value) {
        return Call.of(kind, ValueFormat.at(level), 1)
                .reportingLossTo(reported::add)
                .run(() -> codec.encode(value));
    }
}
