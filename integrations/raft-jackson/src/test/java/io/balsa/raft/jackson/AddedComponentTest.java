package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Two releases of an application, of which the later adds optional components, as the tutorial describes. */
final class AddedComponentTest {

    record Old(String account) {}

    record New(String account, Optional<String> memo, OptionalLong limit) {}

    record Explicit(
            @JsonInclude(JsonInclude.Include.ALWAYS) Optional<String> always,
            @JsonProperty(required = true) Optional<String> required) {}

    static final class Fields {
        Optional<String> memo = Optional.empty();
    }

    @Test
    void whileTheyAreEmptyBothReleasesWriteAndReadTheSameBytes() {
        New value = new New("ann", Optional.empty(), OptionalLong.empty());
        List<Codec<Old>> before = codecs(Old.class);
        List<Codec<New>> after = codecs(New.class);

        for (int i = 0; i < before.size(); i++) {
            byte[] bytes = before.get(i).encode(new Old("ann"));

            assertThat(after.get(i).encode(value)).isEqualTo(bytes);
            assertThat(after.get(i).decode(bytes)).isEqualTo(value);
        }
    }

    @Test
    void anEmptyValueIsStillWrittenWhereAMissingOneCouldNotBeRead() {
        byte[] explicit = JacksonCodec.of(Explicit.class).encode(new Explicit(Optional.empty(), Optional.empty()));
        byte[] fields = JacksonCodec.of(Fields.class).encode(new Fields());

        assertThat(explicit).asString(UTF_8).isEqualTo("{\"always\":null,\"required\":null}");
        assertThat(fields).asString(UTF_8).isEqualTo("{\"memo\":null}");
    }

    private static <T> List<Codec<T>> codecs(Class<T> type) {
        Protocol<T, T, T, T> protocol = JacksonCodec.protocol(type, type, type, type);
        return List.of(protocol.commands(), protocol.results(), protocol.queries(), JacksonCodec.of(type));
    }
}
