package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.internal.shared.adapter.HeapShortageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A large command is refused before it is decoded if the heap cannot hold it, and only then. */
final class ValidationHeapTest {

    sealed interface Change {}

    record Put(Optional<List<String>> rows) implements Change {}

    record Batch(List<Change> all) implements Change {}

    record Custom(
            @JsonDeserialize(contentUsing = Discarding.class)
            List<String> rows) {}

    static final class Discarding extends ValueDeserializer<String> {
        @Override
        public String deserialize(JsonParser in, DeserializationContext context) {
            return "";
        }
    }

    private static final String THOUSAND_STRINGS = "[" + "\"RED\",".repeat(999) + "\"RED\"]";

    private final ValidationHeap heap = new ValidationHeap(1000);

    @Tag("long")
    @Test
    void aCommandThatCannotFitIsRefusedWithoutExhaustingTheHeap(@TempDir Path directory) throws Exception {
        assertThat(validate(LargeImports.MAPS, 5, 12, directory)).contains("TOO_LARGE", "the heap has 60 MiB");
    }

    @ParameterizedTest
    @Tag("soak")
    @CsvSource({"BYTES, 8", "STRING, 11", "RECORDS, 12", "NUMBERS, 13", "MAPS, 28", "TREE, 31"})
    void theManualsHeapFactorsHold(LargeImports kind, int factor, @TempDir Path directory) throws Exception {
        int margin = 3; // large arrays fragment the heap differently in each run

        assertThat(validate(kind, 16, factor + margin, directory)).isEqualToIgnoringWhitespace("valid");
    }

    private static String validate(LargeImports kind, int mebibytes, int factor, Path directory) throws Exception {
        Launcher launcher = Launcher.jdkTool(
                        "java",
                        "-Xmx" + mebibytes * factor + "m",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1")
                .mainClass(LargeImports.class, kind.name(), Integer.toString(mebibytes));
        try (ChildProcess process = launcher.start(directory)) {
            return process.result(Duration.ofMinutes(2)).succeeded().out();
        }
    }

    @Test
    void aLargeCommandThatFitsIsStillCompared() {
        byte[] json = ("{\"any\":[\"" + "a".repeat(ValidationHeap.LARGE_BYTES) + "\",1e999]}").getBytes(UTF_8);

        assertThatThrownBy(() -> CodecComparison.codecsOf(ShortcutTypes.Untyped.class)
                        .get(0)
                        .validate(json))
                .hasMessageStartingWith("cannot store");
    }

    @Test
    void aLargeMalformedCommandGetsTheParsersMessage() {
        byte[] json = ("{\"rows\":\"" + "a".repeat(ValidationHeap.LARGE_BYTES)).getBytes(UTF_8);

        assertThatThrownBy(() ->
                        CodecComparison.codecsOf(LargeImports.Text.class).get(0).validate(json))
                .hasMessageContaining("end-of-input");
    }

    @Test
    void onlyTheLowerBoundMakesACommandTooLarge() {
        assertThat(heap.admit(100, new DecodedSize(5000, 300, 500), () -> "valid"))
                .isEqualTo("valid");
        assertRefused(() -> heap.admit(100, new DecodedSize(5000, 300, 501), () -> "valid"), Reason.TOO_LARGE);
    }

    @Test
    void validationsRunAtOnceOnlyWhileTheyFitTogether() {
        DecodedSize half = new DecodedSize(200, 200, 200);
        Supplier<String> two = () -> heap.admit(25, half, () -> heap.admit(25, half, () -> "valid"));

        assertRefused(() -> heap.admit(25, half, two), Reason.OVERLOADED);

        assertThat(two.get()).isEqualTo("valid");
    }

    @Test
    void theDeclaredTypeDecidesWhatATokenCosts() {
        assertThat(count(new TypeReference<List<String>>() {}, THOUSAND_STRINGS).peakBytes())
                .isBetween(44_000L, 44_100L);
        assertThat(count(new TypeReference<Object>() {}, THOUSAND_STRINGS).peakBytes())
                .isBetween(44_000L, 44_100L);
        assertThat(count(new TypeReference<List<ShortcutTypes.Colour>>() {}, THOUSAND_STRINGS)
                        .peakBytes())
                .isBetween(4000L, 4100L);
        assertThat(count(new TypeReference<Set<String>>() {}, THOUSAND_STRINGS).peakBytes())
                .isLessThan(200);
        assertThat(count(new TypeReference<Custom>() {}, "{\"rows\":" + THOUSAND_STRINGS + "}")
                        .peakBytes())
                .isBetween(4000L, 4100L);
    }

    @Test
    void eachConstructorOfARecursiveSealedTypeMayShareItsStrings() {
        String put = "{\"@type\":\"Put\",\"rows\":" + THOUSAND_STRINGS + "}";

        DecodedSize size =
                count(new TypeReference<Change>() {}, "{\"@type\":\"Batch\",\"all\":[" + put + "," + put + "]}");

        assertThat(size.builtBytes()).isBetween(88_000L, 88_200L);
        assertThat(size.keptBytes()).isBetween(8000L, 8200L);
        assertThat(size.peakBytes()).isBetween(48_000L, 48_200L);
    }

    @Test
    void countingSurvivesAnyCorruption() {
        RandomInputs inputs = new RandomInputs(4);
        ObjectMapper mapper = Mappers.REQUESTS.current();
        for (int i = 0; i < 1000; i++) {
            LargeImports kind = inputs.any(LargeImports.values());

            DecodedSize size = TokenCount.of(mapper, mapper.constructType(kind.type), inputs.mutate(kind.json(100)));

            assertThat(size.peakBytes()).isBetween(size.keptBytes(), size.builtBytes());
        }
    }

    private static DecodedSize count(TypeReference<?> type, String json) {
        ObjectMapper mapper = Mappers.REQUESTS.current();
        return TokenCount.of(mapper, mapper.constructType(type), json.getBytes(UTF_8));
    }

    private static void assertRefused(Runnable validation, Reason reason) {
        assertThatThrownBy(validation::run)
                .isInstanceOfSatisfying(
                        HeapShortageException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
