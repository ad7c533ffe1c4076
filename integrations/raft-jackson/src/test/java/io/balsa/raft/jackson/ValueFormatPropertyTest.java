package io.balsa.raft.jackson;

import static io.balsa.raft.internal.shared.call.ValueFormat.ORIGINAL;
import static io.balsa.raft.internal.shared.call.ValueFormat.STABLE;
import static io.balsa.raft.jackson.RoundTripPropertyTest.assertSame;
import static io.balsa.raft.jackson.Scopes.OUTSIDE;
import static io.balsa.raft.jackson.Scopes.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.Levels;
import io.balsa.raft.jackson.UserTypes.Circle;
import io.balsa.raft.jackson.UserTypes.Colour;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.jackson.UserTypes.PlainKeys;
import io.balsa.raft.jackson.UserTypes.RecordKeys;
import io.balsa.raft.jackson.UserTypes.Sample;
import io.balsa.raft.typed.Codec;
import java.time.LocalDate;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stored values at each library level, in a new group and in one that an earlier release ran below level 3. {@link ReleasedBytesTest}
 * shows that level 2 of the latter writes what release aa17bb19 did, and the stable format what release 145d76c5 did.
 */
@Tag("long")
final class ValueFormatPropertyTest {

    private static final int SEEDS = Integer.getInteger("codec.seeds", 150);
    private static final Codec<Sample> VALUES = JacksonCodec.of(Sample.class);

    record Ticket(long number, Colour colour, UUID id, LocalDate day, Circle area, boolean paid) {}

    record Tickets(Map<Ticket, Long> byTicket, Map<Name, Long> byName) {}

    record Pair(String left, String right) {}

    record Pairs(Map<Pair, Long> counts) {}

    static IntStream levels() {
        return IntStream.rangeClosed(1, Levels.LATEST_LIBRARY);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aNewGroupRoundTripsWithTheBytesOfAnyOtherThread(int level) {
        forEachSample((seed, value) -> {
            byte[] stored = within(level, STABLE, () -> VALUES.encode(value));

            assertThat(stored).as("seed %d", seed).isEqualTo(VALUES.encode(value));
            assertSame(seed, value, within(level, STABLE, () -> VALUES.decode(stored)));
            assertSame(seed, value, VALUES.decode(stored));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {OUTSIDE, 3, 4})
    void anUpgradedGroupRoundTripsInQueriesAndFromLevelThree(int level) {
        forEachSample((seed, value) ->
                assertSame(seed, value, within(level, ORIGINAL, () -> VALUES.decode(VALUES.encode(value)))));
    }

    @ParameterizedTest
    @MethodSource("levels")
    void anUpgradedGroupFindsAndReadsWhatTheFirstCodecStored(int level) {
        forEachSample((seed, value) -> {
            if (!(value instanceof RecordKeys)) { // some of those have no readable text; the next tests cover the rest
                byte[] stored = within(2, ORIGINAL, () -> VALUES.encode(value));

                assertThat(within(level, ORIGINAL, () -> VALUES.encode(value)))
                        .as("seed %d", seed)
                        .isEqualTo(stored);
                assertThat(within(OUTSIDE, ORIGINAL, () -> VALUES.encode(value)))
                        .as("seed %d", seed)
                        .isEqualTo(stored);
                assertSame(seed, value, within(level, ORIGINAL, () -> VALUES.decode(stored)));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {OUTSIDE, 3, 4})
    void anUpgradedGroupFindsAndReadsTheFirstCodecsRecordKeys(int level) {
        Codec<Tickets> codec = JacksonCodec.of(Tickets.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            Tickets value = new UserTypes(seed, seed).next(Tickets.class);
            byte[] stored = within(2, ORIGINAL, () -> codec.encode(value));

            assertThat(within(level, ORIGINAL, () -> codec.encode(value)))
                    .as("seed %d", seed)
                    .isEqualTo(stored);
            assertThat(within(level, ORIGINAL, () -> codec.decode(stored)))
                    .as("seed %d", seed)
                    .isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Scopes.SNAPSHOT, Scopes.SNAPSHOT_WRITER})
    void anUpgradedGroupRestoresItsSnapshots(int scope) {
        forEachSample((seed, value) -> {
            byte[] snapshot = within(scope, ORIGINAL, () -> VALUES.encode(value));

            assertSame(seed, value, within(OUTSIDE, ORIGINAL, () -> VALUES.decode(snapshot)));
        });
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aClientReadsTheResultsOfANewGroup(int level) {
        Codec<Sample> results = JacksonCodec.protocol(Long.class, Sample.class, Long.class, Long.class)
                .results();

        forEachSample((seed, value) -> {
            // Below level 3 a result must lose one of the keys 1.0 and 1.00, because an earlier release's does.
            boolean loses = level < 3
                    && value instanceof PlainKeys keys
                    && new TreeMap<>(keys.byDecimal()).size() < keys.byDecimal().size();
            if (!loses) {
                assertSame(seed, value, results.decode(within(level, STABLE, () -> results.encode(value))));
            }
        });
    }

    @Test
    void equalValuesHaveTheSameCanonicalBytesEverywhere() {
        Codec<Sample> codec = JacksonCodec.canonical(Sample.class);
        forEachSample((seed, value) -> {
            byte[] stored = codec.encode(
                    new UserTypes(seed, seed + 1L).withoutLostOrder().next(Sample.class));

            Scopes.everywhere(() -> {
                Sample copy = codec.decode(stored);
                assertSame(seed, value, copy);
                assertThat(stored)
                        .as("seed %d", seed)
                        .isEqualTo(codec.encode(value))
                        .isEqualTo(codec.encode(copy));
            });
        });
    }

    @Test
    void theCanonicalCodecReadsBothEarlierFormatsEverywhere() {
        Codec<Sample> samples = JacksonCodec.canonical(Sample.class);
        Codec<Tickets> tickets = JacksonCodec.canonical(Tickets.class);
        forEachSample((seed, value) -> {
            Tickets keys = new UserTypes(seed, seed).next(Tickets.class);
            byte[] originalKeys =
                    within(2, ORIGINAL, () -> JacksonCodec.of(Tickets.class).encode(keys));
            byte[] original = within(value instanceof RecordKeys ? 3 : 2, ORIGINAL, () -> VALUES.encode(value));
            byte[] stable = VALUES.encode(value);
            boolean isAmbiguous = value instanceof RecordKeys records
                    && records.byName().keySet().stream()
                            .anyMatch(name ->
                                    RecordText.unwrap(Name.class, name.text()).isPresent());

            Scopes.everywhere(() -> {
                assertThat(tickets.decode(originalKeys)).as("seed %d", seed).isEqualTo(keys);
                assertSame(seed, value, samples.decode(original));
                if (!isAmbiguous) {
                    assertSame(seed, value, samples.decode(stable));
                }
            });
        });
    }

    @Test
    void aTextWithTwoReadingsIsNeitherWrittenNorGuessed() {
        Codec<Pairs> codec = JacksonCodec.of(Pairs.class);
        Pairs value = new Pairs(Map.of(new Pair("a, right=b", "c"), 1L));
        byte[] original = within(2, ORIGINAL, () -> codec.encode(value));

        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(original));
        assertThat(within(4, ORIGINAL, () -> codec.decode(codec.encode(value)))).isEqualTo(value);
    }

    @Test
    void aCommandThatAnEarlierReleaseCouldNotDecodeStaysOutOfTheLog() {
        Codec<Pairs> codec = JacksonCodec.of(Pairs.class);
        byte[] command = "{\"counts\":{\"Pair[left=a, right=b]\":1}}".getBytes(UTF_8);

        assertThat(codec.decode(command)).isEqualTo(new Pairs(Map.of(new Pair("a", "b"), 1L)));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.validate(command));
    }

    @Test
    void belowLevelThreeACommandReadsARecordOfOneStringAsEarlierReleasesDo() {
        Codec<Tickets> codec = JacksonCodec.of(Tickets.class);
        byte[] stored = "{\"byTicket\":{},\"byName\":{\"Name[text=ann]\":1}}".getBytes(UTF_8);

        assertThat(within(2, ORIGINAL, () -> codec.decode(stored)).byName())
                .containsOnlyKeys(new Name("Name[text=ann]"));
    }

    private static void forEachSample(BiConsumer<Integer, Sample> check) {
        for (int seed = 0; seed < SEEDS; seed++) {
            check.accept(seed, new UserTypes(seed, seed).withoutLostOrder().next(Sample.class));
        }
    }
}
