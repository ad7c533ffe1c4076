package io.balsa.raft.jackson;

import static io.balsa.raft.jackson.Scopes.within;
import static io.balsa.raft.runtime.state.ValueFormat.STABLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.jackson.JacksonDefaults.Features;
import io.balsa.raft.typed.Codec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.io.NumberOutput;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.DoubleNode;

@DisplayName("JacksonDefaultsTest: On every Jackson, the codec")
final class JacksonDefaultsTest {

    @SuppressWarnings("ArrayRecordComponent") // Jackson writes an array in one call
    record Smallest(double d, float f, double[] array, Map<Double, Float> byKey, JsonNode tree) {}

    @Test
    void namesEveryFeatureWithTheDefaultThatJacksonHas() throws ReflectiveOperationException {
        for (Features<?> features : JacksonDefaults.FEATURES) {
            for (Enum<?> feature : features.type().getEnumConstants()) {
                boolean isEnabled =
                        (boolean) features.type().getMethod("enabledByDefault").invoke(feature);

                assertThat(isEnabled ? features.enabled() : features.disabled())
                        .as("%s is new or has another default; list it so that the codec behaves as before", feature)
                        .contains(feature.name());
            }
        }
    }

    @Test
    void overridesAnyOtherDefault() {
        JsonMapper.Builder changed = JsonMapper.builder();
        JacksonDefaults.FEATURES.forEach(features -> invert(features, changed));
        var values = new UserTypes(1, 1);
        List<UserTypes.Sample> samples = Stream.generate(() -> values.next(UserTypes.Sample.class))
                .limit(50)
                .toList();
        JsonMapper plain = new JsonMapper();

        JsonMapper reset = JacksonDefaults.setIn(changed).build();

        assertThat(reset.writeValueAsString(samples)).isEqualTo(plain.writeValueAsString(samples));
        assertThat(reset.deserializationConfig().getDeserializationFeatures())
                .isEqualTo(plain.deserializationConfig().getDeserializationFeatures());
        assertThat(reset.deserializationConfig().getDatatypeFeatures())
                .usingRecursiveComparison()
                .comparingOnlyFields("_enabledFor1", "_enabledFor2", "_enabledFor3")
                .isEqualTo(plain.deserializationConfig().getDatatypeFeatures());
    }

    private static <F extends Enum<F>> void invert(Features<F> features, JsonMapper.Builder builder) {
        for (F feature : features.type().getEnumConstants()) {
            var unused =
                    features.setter().set(builder, feature, !features.enabled().contains(feature.name()));
        }
    }

    @Test
    void hasTheSameLimitsOnRequests() {
        StreamReadConstraints limits =
                Mappers.REQUESTS.current().tokenStreamFactory().streamReadConstraints();

        assertThat(List.of(limits.getMaxNestingDepth(), limits.getMaxNameLength(), limits.getMaxNumberLength()))
                .containsExactly(500, 50_000, 1_000);
        assertThat(limits.hasMaxDocumentLength() || limits.hasMaxTokenCount()).isFalse();
    }

    @Test
    void writesTheSameDigitsFromLevel6() {
        Smallest value = new Smallest(
                Double.MIN_VALUE,
                -Float.MIN_VALUE,
                new double[] {1, 2 * Double.MIN_VALUE, 1e-310},
                Map.of(20 * Double.MIN_VALUE, 71 * Float.MIN_VALUE),
                DoubleNode.valueOf(Double.MIN_VALUE));
        var protocol = JacksonCodec.protocol(Smallest.class, Smallest.class, Smallest.class, Smallest.class);

        for (Codec<Smallest> codec :
                List.of(protocol.results(), JacksonCodec.of(Smallest.class), JacksonCodec.canonical(Smallest.class))) {
            assertThat(within(6, STABLE, () -> codec.encode(value)))
                    .asString(UTF_8)
                    .isEqualTo("{\"d\":4.9E-324,\"f\":-1.4E-45,\"array\":[1.0,9.9E-324,1.0E-310],"
                            + "\"byKey\":{\"9.9E-323\":9.9E-44},\"tree\":4.9E-324}");
        }
    }

    @Test
    void writesTheDigitsOfEarlierReleasesBelowLevel6() {
        Codec<List<Double>> codec = JacksonCodec.canonical(new TypeReference<List<Double>>() {});

        assertThat(within(5, STABLE, () -> codec.encode(List.of(Double.MIN_VALUE))))
                .asString(UTF_8)
                .isEqualTo(JacksonVersion.SHORTENS_DIGITS ? "[5.0E-324]" : "[4.9E-324]");
    }

    /** The checksum is that of Jackson 3.1's own digits. */
    @Test
    void printsEachOfTheSmallestNumbersAsJackson31Does() {
        StringBuilder text = new StringBuilder();
        StringBuilder jacksons = new StringBuilder();

        for (int bits = 0; bits < 10_000; bits++) {
            double wide = Double.longBitsToDouble(bits);
            float narrow = -Float.intBitsToFloat(bits);
            text.append(StableDigits.toString(wide)).append(StableDigits.toString(narrow));
            jacksons.append(NumberOutput.toString(wide, true)).append(NumberOutput.toString(narrow, true));
        }

        if (!JacksonVersion.SHORTENS_DIGITS) {
            assertThat(text.toString()).isEqualTo(jacksons.toString());
        }
        assertThat(text.toString().hashCode()).isEqualTo(1185501625);
    }
}
