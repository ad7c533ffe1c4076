package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import io.balsa.raft.jackson.ShortcutTypes.Any;
import io.balsa.raft.jackson.ShortcutTypes.Plain;
import io.balsa.raft.typed.Codec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** The shortcut is taken, and changes no outcome. */
final class ShortcutTest {

    private static final ThreadLocal<List<String>> CONSTRUCTIONS = ThreadLocal.withInitial(ArrayList::new);

    /** Notes which path has called its constructor. */
    record Witness(String text) {
        Witness {
            String path = StackWalker.getInstance()
                    .walk(frames -> frames.filter(frame -> frame.getClassName().equals(Shortcut.class.getName()))
                            .map(StackWalker.StackFrame::getMethodName)
                            .findFirst()
                            .orElse("mapper"));
            CONSTRUCTIONS.get().add(path);
        }
    }

    private final Codec<Object> witnesses =
            CodecComparison.codecsOf(Witness.class).get(0);

    @Test
    @Tag("long")
    void generatedAndMutatedInputsHaveTheSameOutcomeWithoutTheShortcut() {
        compare(3, 1000);
    }

    @Tag("long")
    @Test
    void moreInputsHaveTheSameOutcomeWithoutTheShortcut() {
        compare(1, 8000);
    }

    @Test
    @Tag("soak")
    void manyMoreInputsHaveTheSameOutcomeWithoutTheShortcut() {
        compare(2, 200_000);
    }

    private static void compare(long seed, int inputs) {
        CodecComparison comparison = new CodecComparison(
                seed,
                type -> CodecComparison.codecsOf(type).stream()
                        .map(codec -> ((JacksonCodec<Object>) codec).withoutShortcut())
                        .toList());

        comparison.run(inputs);

        assertThat(comparison.accepted()).isGreaterThan(inputs / 3);
        assertThat(comparison.refused()).isGreaterThan(inputs / 3);
    }

    @Test
    void theGeneratedValuesOfEachPlainRecordAndOfNoOtherTakeTheShortcut() {
        ObjectMapper mapper = Mappers.REQUESTS.current();
        Shortcut shortcut = Shortcut.of(Mappers.REQUESTS, mapper.constructType(Any.class));
        RandomInputs inputs = new RandomInputs(3);
        Set<Class<?>> taken = new HashSet<>();

        for (int i = 0; i < 2000; i++) {
            Object value = inputs.valueOf(mapper.constructType(Any.class));
            if (value != null && shortcut.survives(value, Likeness.MESSAGE)) {
                String json = JsonText.of(mapper.writerFor(Any.class).writeValueAsBytes(value));
                assertThat(shortcut.isAlike(value, shortcut.read(json), Likeness.MESSAGE))
                        .as(json)
                        .isTrue();
                taken.add(value.getClass());
            }
        }

        assertThat(taken).containsExactlyInAnyOrderElementsOf(RandomInputs.classesOf(Plain.class));
    }

    @Test
    void everyCodecOfTheLibraryDecodesByTheShortcutInEveryScope() {
        for (Codec<Object> codec : CodecComparison.codecsOf(Witness.class)) {
            Scopes.everywhere(
                    () -> assertThat(pathsOf(() -> codec.decode(witness("a")))).containsExactly("read"));
        }
    }

    @Test
    void aCommandIsCheckedWithoutJson() {
        Witness command = new Witness("a");

        assertThat(pathsOf(() -> witnesses.encode(command))).containsExactly("survives");
        assertThat(pathsOf(() -> witnesses.validate(witness("a")))).containsExactly("read", "survives");
    }

    @Test
    void aLongCommandIsValidatedWithACopyThatSharesNothing() {
        byte[] json = witness("a".repeat(64 << 10));

        assertThat(pathsOf(() -> witnesses.validate(json))).containsExactly("read", "read");
    }

    @Test
    void anUnusualCommandDoesNotSlowTheNext() {
        assertThat(pathsOf(() -> witnesses.decode("{\"text\":1}".getBytes(UTF_8))))
                .containsExactly("mapper");
        assertThat(pathsOf(() -> witnesses.decode(witness("a")))).containsExactly("read");
    }

    @Test
    void anApplicationsMapperIsNotBypassed() {
        Codec<Witness> codec = JacksonCodec.of(JacksonCodec.mapperBuilder().build(), Witness.class);

        assertThat(pathsOf(() -> codec.decode(witness("a")))).containsExactly("mapper");
    }

    @Test
    void theParsersLimitOnNamesHolds() {
        Codec<Object> codec = CodecComparison.codecsOf(ShortcutTypes.Maps.class).get(0);
        byte[] json = ("{\"byName\":{\"" + "k".repeat(50_001) + "\":{\"text\":\"\"}},\"sorted\":{}}").getBytes(UTF_8);

        assertThatThrownBy(() -> codec.decode(json)).hasMessageContaining("Name length");
    }

    private static byte[] witness(String text) {
        return ("{\"text\":\"" + text + "\"}").getBytes(UTF_8);
    }

    private static List<String> pathsOf(Runnable call) {
        CONSTRUCTIONS.remove();
        call.run();
        return CONSTRUCTIONS.get();
    }
}
