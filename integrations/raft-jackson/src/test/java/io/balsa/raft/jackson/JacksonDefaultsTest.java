package io.balsa.raft.jackson;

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
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

@DisplayName("JacksonDefaultsTest: On every Jackson, the codec")
final class JacksonDefaultsTest {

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
            var _ = features.setter().set(builder, feature, !features.enabled().contains(feature.name()));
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

    /** A key that was stored at one level must be found at the next, and by a caller. */
    @Test
    void writesItsJacksonsDigitsAtEveryLevel() {
        Codec<Map<Double, Double>> codec = JacksonCodec.canonical(new TypeReference<Map<Double, Double>>() {});
        String digits = JacksonVersion.SHORTENS_DIGITS ? "5.0E-324" : "4.9E-324";

        Scopes.everywhere(() -> assertThat(codec.encode(Map.of(Double.MIN_VALUE, Double.MIN_VALUE)))
                .asString(UTF_8)
                .isEqualTo("{\"%s\":%s}", digits, digits));
    }
}
