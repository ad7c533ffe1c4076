package io.balsa.raft.fuzzing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the seeds and the stored findings, without Jazzer. */
@Timeout(value = 2 * Search.TIMEOUT_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisplayName("ReplayTest: A parser")
class ReplayTest {

    private static final List<Target<?>> TARGETS = Stream.of(Family.values())
            .flatMap(family -> family.targets().stream())
            .toList();

    static List<Target<?>> targets() {
        return TARGETS;
    }

    static List<Path> findings() throws IOException {
        return Directories.filesBelow(Path.of("src/test/findings"));
    }

    @ParameterizedTest
    @MethodSource("targets")
    @DisplayName("accepts its seeds, whose checksums the target computes as the encoder does")
    void acceptsItsSeeds(Target<?> target) throws Exception {
        assertThat(target.seeds()).isNotEmpty();
        for (byte[] seed : target.seeds()) {
            byte[] input = target.withChecksums(seed);

            assertThat(input).startsWith(seed);
            assertThat(target.accepts(input)).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("findings")
    @DisplayName("keeps its contract for an input that once broke it")
    void survivesAFinding(Path finding) throws Exception {
        Target<?> target = TARGETS.stream()
                .filter(candidate -> finding.getParent().endsWith(candidate.name()))
                .findFirst()
                .orElseThrow();

        target.accepts(Files.readAllBytes(finding));
    }
}
