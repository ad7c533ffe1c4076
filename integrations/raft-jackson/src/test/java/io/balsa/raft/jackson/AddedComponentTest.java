package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two releases of an application, of which the later adds optional components, as the manual describes. */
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
    void aSnapshotLeavesThemOutWhileTheyAreEmpty(@TempDir Path directory) throws Exception {
        New state = new New("ann", Optional.empty(), OptionalLong.empty());
        StateMachine machine = JacksonCodec.protocol(String.class, String.class, String.class, String.class)
                .stateMachine(state, JacksonCodec.of(New.class), (current, command) -> "", (current, query) -> "");
        Path backup = directory.resolve("backup");

        try (Nodes nodes = new Nodes("c")) {
            RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(machine));
            node.snapshots().backup(1, backup).get(30, TimeUnit.SECONDS);
        }

        assertThat(Files.readString(backup, ISO_8859_1)).contains("{\"account\":\"ann\"}");
    }

    @ParameterizedTest
    @ValueSource(ints = {Scopes.OUTSIDE, 2, 3})
    void aStoredKeyKeepsItsBytes(int level) {
        Call.ofCommand(level).enter();
        try {
            assertThat(JacksonCodec.of(New.class).encode(new New("ann", Optional.empty(), OptionalLong.empty())))
                    .asString(UTF_8)
                    .isEqualTo("{\"account\":\"ann\",\"memo\":null,\"limit\":null}");
        } finally {
            Call.leave(Call.NONE);
        }
    }

    @Test
    void anEmptyValueIsStillWrittenWhereAMissingOneCouldNotBeRead() {
        byte[] explicit = codecs(Explicit.class).get(0).encode(new Explicit(Optional.empty(), Optional.empty()));
        byte[] fields = codecs(Fields.class).get(0).encode(new Fields());

        assertThat(explicit).asString(UTF_8).isEqualTo("{\"always\":null,\"required\":null}");
        assertThat(fields).asString(UTF_8).isEqualTo("{\"memo\":null}");
    }

    private static <T> List<Codec<T>> codecs(Class<T> type) {
        Protocol<T, T, T, T> protocol = JacksonCodec.protocol(type, type, type, type);
        return List.of(protocol.commands(), protocol.results(), protocol.queries());
    }
}
