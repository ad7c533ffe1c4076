package io.balsa.raft.fuzzing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.text.Durations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches with Jazzer. {@code fuzz.seed}, {@code fuzz.duration} and {@code fuzz.families} select the runs. */
@DisplayName("FuzzSearchTest: Jazzer")
class FuzzSearchTest {

    private static final long SEED = Long.getLong("fuzz.seed", 1);
    private static final Duration DURATION = Durations.parse(System.getProperty("fuzz.duration", "10m"));
    private static final int MAX_FINDINGS = 50;

    private static final Path CODEC =
            Path.of("../../raft-core/src/main/java/io/balsa/raft/internal/core/message/NodeMessageCodec.java");

    /**
     * The check that the mutant lacks. The codec then still refuses the message, but first allocates the announced
     * length.
     */
    private static final String LENGTH_CHECK = " || length > in.remaining()";

    static Stream<Family> families() {
        String names = System.getProperty("fuzz.families");
        return names == null
                ? Stream.of(Family.values())
                : Stream.of(names.toUpperCase(Locale.ROOT).split(",", -1)).map(Family::valueOf);
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("families")
    @DisplayName("finds no input that breaks a parser's contract")
    void findsNothing(Family family) throws Exception {
        Search search = new Search(family, newDirectory(family.name()));

        List<Path> findings = search.run(SEED, DURATION, MAX_FINDINGS);

        assertThat(findings)
                .as("findings; jazzer.log and jazzer.out in %s have their stack traces", search.directory())
                .isEmpty();
        System.out.print(search.summary());
    }

    @Tag("soak")
    @Test
    @DisplayName("finds a removed length check")
    void findsARemovedLengthCheck() throws Exception {
        Search search = new Search(Family.PEER, newDirectory("mutant"));
        Path source = search.patchedClasses().resolve(CODEC.getFileName());
        Search.write(source, Files.readString(CODEC).replace(LENGTH_CHECK, "").getBytes(UTF_8));
        String[] arguments = {
            "-proc:none", "-encoding", "UTF-8", "-d", search.patchedClasses().toString(), source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();

        List<Path> findings = search.run(SEED, Duration.ofMinutes(10), 1);

        assertThat(findings).isNotEmpty();
        for (Path finding : findings) {
            assertThatThrownBy(() -> MessageCodec.decode(ByteBuffer.wrap(Files.readAllBytes(finding))))
                    .as("the intact codec refuses it with that check")
                    .hasMessageStartingWith("an array of ");
        }
    }

    @Test
    @DisplayName("has a length check to remove")
    void theMutantApplies() throws IOException {
        assertThat(Files.readString(CODEC)).containsOnlyOnce(LENGTH_CHECK);
    }

    private static Path newDirectory(String name) throws IOException {
        return Files.createTempDirectory(
                Files.createDirectories(Path.of("target/fuzz").toAbsolutePath()), name.toLowerCase(Locale.ROOT) + "-");
    }
}
