package io.balsa.raft.jackson;

import static io.balsa.raft.internal.shared.call.ValueFormat.STABLE;
import static io.balsa.raft.jackson.Scopes.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.typed.Codec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.DeserializationFeature;

@DisplayName("MissingPrimitivesTest: A missing primitive")
final class MissingPrimitivesTest {

    sealed interface Op {}

    record Deposit(String account, long cents) implements Op {}

    record Flag(boolean on) implements Op {}

    record Batch(List<Deposit> deposits) implements Op {}

    record Keyed(Map<Deposit, String> notes) implements Op {}

    static final class Rate implements Op {
        final double percent;

        @JsonCreator
        Rate(@JsonProperty("percent") double percent) {
            this.percent = percent;
        }
    }

    record Defaulted(@JsonSetter(nulls = Nulls.AS_EMPTY) long cents) {}

    record Derived(String text, @JsonIgnore int length) {}

    record Counted(Object note, long cents) {
        static final AtomicInteger CREATED = new AtomicInteger();

        Counted {
            CREATED.incrementAndGet();
        }
    }

    private static final byte[] NO_CENTS = json("{'@type':'Deposit','account':'a'}");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'@type':'Deposit','account':'a'}",
                "{'account':'a','@type':'Deposit'}",
                "{'@type':'Flag'}",
                "{'@type':'Rate'}",
                "{'@type':'Batch','deposits':[{'@type':'Deposit','account':'a'}]}",
                "{'@type':'Keyed','notes':{'{\\'@type\\':\\'Deposit\\',\\'account\\':\\'a\\'}':''}}"
            })
    void isRefusedInValidation(String command) {
        for (Codec<Op> codec : codecs(Op.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.validate(json(command)))
                    .withMessageContaining("FAIL_ON_NULL_FOR_PRIMITIVES");
        }
    }

    @Test
    void isNamedInTheRefusalWithItsRemedy() {
        for (Codec<Op> codec : codecs(Op.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.validate(NO_CENTS))
                    .withMessageContaining("Deposit[\"cents\"] is missing or null")
                    .withMessageContaining("@JsonSetter(nulls = Nulls.AS_EMPTY)");
        }
    }

    @Test
    void isNotNamedInsideACommandWhoseResultMayHoldTheMessage() {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> within(5, STABLE, () -> codecs(Op.class).get(0).validate(NO_CENTS)))
                .withMessageStartingWith("cannot decode Op: Cannot map `null`");
    }

    @Test
    void inALogOrARowIsReadAsThisJacksonReadsIt() {
        for (Codec<Op> codec : codecs(Op.class)) {
            if (JacksonVersion.FILLS_IN_PRIMITIVES) {
                try (CapturedLog log = CapturedLog.ofWarnings()) {
                    assertThat(within(6, STABLE, () -> codec.decode(NO_CENTS))).isEqualTo(new Deposit("a", 0));
                    assertThat(log.containing("")).isEmpty();
                }
            } else {
                assertThatIllegalArgumentException().isThrownBy(() -> within(6, STABLE, () -> codec.decode(NO_CENTS)));
            }
        }
    }

    @Test
    void isAcceptedWhereTheApplicationAsksForZero() {
        var lenient = JacksonCodec.mapperBuilder()
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build();

        assertThat(JacksonCodec.of(lenient, Op.class).validate(NO_CENTS)).isEqualTo(new Deposit("a", 0));
        assertThat(codecs(Defaulted.class).get(0).validate(json("{}"))).isEqualTo(new Defaulted(0));
    }

    @Test
    void isAcceptedIfItIsIgnoredAndThisJacksonFillsItIn() {
        assumeTrue(JacksonVersion.FILLS_IN_PRIMITIVES);

        assertThat(codecs(Derived.class).get(0).validate(json("{'text':'a'}"))).isEqualTo(new Derived("a", 0));
    }

    @Test
    void costsValidationNoFurtherDecoding() {
        Counted.CREATED.set(0);

        codecs(Counted.class).get(0).validate(json("{'note':'a','cents':0}"));

        assertThat(Counted.CREATED)
                .as("the command, and the copy that shows it can be stored")
                .hasValue(2);
    }

    private static <T> List<Codec<T>> codecs(Class<T> type) {
        return List.of(
                JacksonCodec.protocol(type, type, type, type).commands(),
                JacksonCodec.of(type),
                JacksonCodec.canonical(type));
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }
}
