package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.jackson.UserTypes.Sample;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins what commands see below library level 3 to the bytes of release aa17bb19. */
final class ReleasedBytesTest {

    /** Computed with that release's jars, in the order of {@link #codecs}. */
    private static final List<Long> RELEASED =
            List.of(333717540L, 831820467L, 333717540L, 333717540L, 333717540L, 333717540L);

    record Receipt(Map<Name, Long> balances, Optional<String> memo) {}

    private static final Receipt RECEIPT = new Receipt(Map.of(new Name("ann"), 5L), Optional.empty());
    private static final Protocol<Receipt, Receipt, Receipt, Receipt> RECEIPTS =
            JacksonCodec.protocol(Receipt.class, Receipt.class, Receipt.class, Receipt.class);

    @AfterEach
    void leave() {
        Call.leave(Call.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyFactoryWritesTheReleasedBytes(int level) {
        Call.ofCommand(level).enter();

        List<Long> checksums =
                codecs().stream().map(ReleasedBytesTest::checksum).toList();

        assertThat(checksums).isEqualTo(RELEASED);
    }

    /** Computed with the jars of release 145d76c5. */
    @Test
    void stableValuesHaveTheBytesOfTheThirdRelease() {
        Call.ofCommand(Levels.LATEST_LIBRARY).enter(); // a caller's linked set would be refused

        assertThat(checksum(JacksonCodec.of(Sample.class))).isEqualTo(1593851946L);
    }

    @Test
    void aResultChangesAtLevel3() {
        Call.ofCommand(2).enter();
        byte[] before = RECEIPTS.results().encode(RECEIPT);
        Call.ofCommand(3).enter();
        byte[] after = RECEIPTS.results().encode(RECEIPT);

        assertThat(before).asString(UTF_8).isEqualTo("{\"balances\":{\"Name[text=ann]\":5},\"memo\":null}");
        assertThat(after).asString(UTF_8).isEqualTo("{\"balances\":{\"ann\":5}}");
    }

    @Test
    void aLoggedCommandKeepsItsMeaningEvenIfThatWasWrong() {
        byte[] logged = "{\"balances\":{\"Name[text=ann]\":5},\"memo\":null}".getBytes(UTF_8);

        assertThat(RECEIPTS.commands().decode(logged))
                .isEqualTo(new Receipt(Map.of(new Name("Name[text=ann]"), 5L), Optional.empty()));
    }

    @Test
    void aLossyValueDoesNotStopACommand() {
        Call.ofCommand(3).enter();

        assertThat(JacksonCodec.of(Object.class).encode(5L)).asString(UTF_8).isEqualTo("5");
    }

    private static List<Codec<Sample>> codecs() {
        var protocol = JacksonCodec.protocol(Sample.class, Sample.class, Sample.class, Sample.class);
        return List.of(
                protocol.commands(),
                protocol.results(),
                protocol.queries(),
                protocol.queryResults(),
                JacksonCodec.of(Sample.class),
                JacksonCodec.of(JacksonCodec.mapperBuilder().build(), Sample.class));
    }

    private static long checksum(Codec<Sample> codec) {
        CRC32 checksum = new CRC32();
        for (int seed = 0; seed < 200; seed++) {
            checksum.update(JacksonVersion.withOlderDigits(codec.encode(new UserTypes(seed, seed).next(Sample.class))));
        }
        return checksum.getValue();
    }
}
