package io.balsa.raft.jackson;

import static io.balsa.raft.jackson.Scopes.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.jackson.LossyValuesTest.Case;
import io.balsa.raft.jackson.UserTypes.Sample;
import io.balsa.raft.typed.Codec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** The check of a state that is too large to decode a second time. */
@Tag("long")
final class LargeStateTest {

    private static final int SIZE = 20_000;

    /** Not a position that the sample would keep anyway. */
    private static final int ODD_ONE = 12_345;

    private static final AtomicInteger CREATED = new AtomicInteger();

    record Counted(String owner, List<String> tags) {
        Counted {
            CREATED.incrementAndGet();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // applications declare them
    record Bank(Map<String, Counted> map, List<List<Counted>> lists, Set<Counted> set, Counted[] array) {}

    record Totalled(List<Long> amounts, long total, Map<Long, Long> remaining) {
        Totalled {
            total = amounts.stream().mapToLong(Long::longValue).sum();
            remaining = new HashMap<>();
            for (int i = 0; i < amounts.size(); i++) {
                remaining.put(amounts.get(i), (long) amounts.size() - i);
            }
        }
    }

    record Fixed(List<String> slots) {
        Fixed {
            if (slots.size() != SIZE) {
                throw new IllegalArgumentException("wrong size");
            }
        }
    }

    interface Animal {}

    record Cat(String name) implements Animal {}

    record Zoo(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Cat.class))
            List<Animal> animals) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
    static final class Customer {
        int id;
        Customer referrer;
    }

    static final class Shop {
        List<Customer> customers = many(i -> new Customer());

        @JsonIdentityReference(alwaysAsId = true)
        List<Customer> orders = many(i -> customers.get(i * 7 / 11));
    }

    record Link(Optional<Link> next) {}

    @Test
    void onlyASmallPartIsDecoded() {
        List<Counted> accounts = many(i -> new Counted("owner " + i, List.of("tag")));
        Map<String, Counted> byOwner = new HashMap<>();
        accounts.forEach(account -> byOwner.put(account.owner(), account));
        List<List<Counted>> lists = Collections.nCopies(40, accounts.subList(0, 500));
        Bank bank = new Bank(byOwner, lists, new HashSet<>(accounts), accounts.toArray(Counted[]::new));
        CREATED.set(0);

        snapshot(JacksonCodec.of(Bank.class), bank);

        assertThat(CREATED.get()).isBetween(4, 100);
    }

    @Test
    void fewOfAWritersManySmallValuesAreDecoded() {
        List<Counted> accounts = many(i -> new Counted("owner".repeat(40) + i, List.of("tag")));
        Codec<Counted> codec = JacksonCodec.of(Counted.class);
        CREATED.set(0);

        Scopes.within(
                Scopes.SNAPSHOT_WRITER,
                ValueFormat.STABLE,
                () -> accounts.stream().map(codec::encode).toList());

        assertThat(CREATED.get()).isBetween(1000, SIZE / 10);
    }

    @Test
    void oneValueOfAnotherClassIsFound() {
        Map<String, Object> documents = new LinkedHashMap<>();
        IntStream.range(0, SIZE).forEach(i -> documents.put("key " + i, List.of(i == ODD_ONE ? (Object) 5L : "text")));

        assertRefused(new TypeReference<>() {}, documents, "java.lang.Long but would come back as");
    }

    @Test
    void oneComparatorIsFound() {
        List<TreeSet<String>> sets = many(i -> new TreeSet<>(i == ODD_ONE ? Comparator.<String>reverseOrder() : null));
        sets.forEach(set -> set.add("a rather long element"));

        assertRefused(new TypeReference<>() {}, sets, "lose its comparator");
    }

    @Test
    void oneChainThatIsTooDeepIsFound() {
        Link chain = new Link(Optional.empty());
        List<Link> links = new ArrayList<>(Collections.nCopies(2 * SIZE, new Link(Optional.of(chain))));
        for (int depth = 0; depth < RoundTrip.MAX_STATE_DEPTH; depth++) {
            chain = new Link(Optional.of(chain));
        }
        links.set(ODD_ONE, chain);

        assertRefused(new TypeReference<>() {}, links, "nested more than");
    }

    @Test
    void anAccessOrderIsFoundAndLeftAsItWas() {
        Map<String, Long> cache = new LinkedHashMap<>(16, 0.75f, true);
        IntStream.range(0, SIZE).forEach(i -> cache.put("a long key " + i, 0L));
        List<String> order = List.copyOf(cache.keySet());

        assertRefused(new TypeReference<>() {}, cache, "lose its access order");

        assertThat(List.copyOf(cache.keySet())).isEqualTo(order);
    }

    @ParameterizedTest
    @MethodSource("io.balsa.raft.jackson.LossyValuesTest#lossy")
    <T> void whatASmallStateCannotHoldALargeOneCannot(Case<T> lossy) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> snapshotPadded(lossy))
                .withMessageContaining(lossy.complaint());
    }

    @ParameterizedTest
    @MethodSource("io.balsa.raft.jackson.LossyValuesTest#lossless")
    <T> void whatASmallStateCanHoldALargeOneCan(Case<T> lossless) {
        assertThat(snapshotPadded(lossless)).hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);
    }

    @Test
    void generatedValuesAreAccepted() {
        List<Sample> samples = IntStream.range(0, 2000)
                .mapToObj(seed -> new UserTypes(seed, seed).next(Sample.class))
                .toList();

        Codec<List<Sample>> codec = JacksonCodec.of(new TypeReference<>() {});

        // Level 7 refuses the generator's linked sets and maps, which come back in another order.
        assertThat(Scopes.within(Scopes.SNAPSHOT, ValueFormat.at(6), () -> codec.encode(samples)))
                .hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);
    }

    @Test
    void aConstructorMayDependOnAllElements() {
        assertRestored(Totalled.class, new Totalled(many(i -> 1_000_000L * i), 0, Map.of()));
        assertRestored(Fixed.class, new Fixed(many(i -> "the slot number " + i)));
    }

    @Test
    void partsMayReferToEachOther() {
        Shop shop = new Shop();
        for (int i = 1; i < SIZE; i++) {
            shop.customers.get(i).id = i;
            shop.customers.get(i).referrer = shop.customers.get(i / 3);
        }

        assertThat(snapshot(JacksonCodec.of(Shop.class), shop)).hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);
    }

    @Test
    void aPropertyKeepsItsAnnotations() {
        assertRestored(Zoo.class, new Zoo(many(i -> new Cat("cat " + i))));
    }

    @Test
    void oneLongStringIsAccepted() {
        assertRestored(String.class, "a".repeat(2 * StateCheck.MAX_WHOLE_BYTES));
    }

    /** The case's value as one of many elements, the rest of which are null. */
    private static <T> byte[] snapshotPadded(Case<T> content) {
        JavaType box = TypeFactory.createDefaultInstance().constructType(content.type());
        JavaType list = TypeFactory.createDefaultInstance().constructCollectionType(List.class, box);
        List<Object> elements = new ArrayList<>(Collections.nCopies(StateCheck.MAX_WHOLE_BYTES / 4, null));
        elements.set(ODD_ONE, new LossyValuesTest.Box<>(content.content()));
        return snapshot(
                JacksonCodec.of(new TypeReference<Object>() {
                    @Override
                    public JavaType getType() {
                        return list;
                    }
                }),
                elements);
    }

    private static <T> List<T> many(IntFunction<T> element) {
        return IntStream.range(0, SIZE).mapToObj(element).toList();
    }

    private static <T> void assertRefused(TypeReference<T> type, T state, String complaint) {
        assertThat(Mappers.VALUES.current().writeValueAsBytes(state)).hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> snapshot(JacksonCodec.of(type), state))
                .withMessageContaining(complaint);
    }

    private static <T> void assertRestored(Class<T> type, T state) {
        byte[] bytes = snapshot(JacksonCodec.of(type), state);

        assertThat(bytes).hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);
        assertThat(JacksonCodec.of(type).decode(bytes)).isEqualTo(state);
    }
}
