package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.jackson.UserTypes.Primitives;
import io.balsa.raft.jackson.UserTypes.Sample;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Properties of the codecs over seeded random values. {@code -Dtest.tags=long -Dcodec.seeds=N} tries more. */
@Tag("long")
final class RoundTripPropertyTest {

    private static final int SEEDS = Integer.getInteger("codec.seeds", 500);

    record Store(Map<String, List<Sample>> history) {}

    private static final Protocol<Sample, Sample, Sample, Sample> PROTOCOL =
            JacksonCodec.protocol(Sample.class, Sample.class, Sample.class, Sample.class);
    private static final Codec<Store> STATE = JacksonCodec.of(Store.class);

    @Test
    void aCommandIsValidatedAppliedSnapshottedAndReturnedUnchanged() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Sample sent = new UserTypes(seed, seed).next(Sample.class);

            Sample applied = PROTOCOL.commands().validate(PROTOCOL.commands().encode(sent));
            Store restored = STATE.decode(Scopes.snapshot(STATE, new Store(Map.of("k", List.of(applied)))));

            assertSame(seed, sent, applied);
            assertSame(seed, sent, restored.history().get("k").get(0));
            assertSame(seed, sent, copy(PROTOCOL.results(), applied));
            assertSame(seed, sent, copy(PROTOCOL.queries(), applied));
            assertSame(seed, sent, copy(PROTOCOL.queryResults(), applied));
        }
    }

    @Test
    void theBytesOfAResultDoNotDependOnIterationOrder() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Sample one = new UserTypes(seed, 1).next(Sample.class);
            Sample other = new UserTypes(seed, 2).next(Sample.class);

            assertThat(PROTOCOL.results().encode(one))
                    .as("seed %d", seed)
                    .isEqualTo(PROTOCOL.results().encode(other));
        }
    }

    /** Nodes compare these bytes, so a change, such as one in Jackson, needs a new library level. */
    @Test
    void theBytesOfResultsAreTheSameOnEveryJdk() {
        CRC32 checksum = new CRC32();

        for (int seed = 0; seed < 500; seed++) {
            checksum.update(JacksonVersion.withOlderDigits(
                    PROTOCOL.results().encode(new UserTypes(seed, seed).next(Sample.class))));
        }

        assertThat(checksum.getValue()).isEqualTo(2996742604L);
    }

    private static <T> T copy(Codec<T> codec, T value) {
        return codec.decode(codec.encode(value));
    }

    static void assertSame(int seed, Sample expected, Sample actual) {
        assertThat(comparable(actual)).as("seed %d", seed).isEqualTo(comparable(expected));
    }

    /** A record compares arrays by identity. */
    private static Object comparable(Sample sample) {
        return sample instanceof Primitives arrays
                ? Arrays.deepToString(new Object[] {arrays.bytes(), arrays.doubles(), arrays.grid(), arrays.chars()})
                : sample;
    }
}
