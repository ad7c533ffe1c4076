package io.balsa.raft.internal.shared.version;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("ReleaseTest: The release")
final class ReleaseTest {

    @ParameterizedTest
    @CsvSource({"0.10.0, 10", "0.123.0, 123", "0.11.0-rc.1, 11", "unknown, 0", "${project.version}, 0"})
    @DisplayName("has the number in its version")
    void hasTheNumberInItsVersion(String version, int number) {
        assertThat(Release.numberOf(version)).isEqualTo(number);
    }

    @Test
    @DisplayName("has the version that the POM and the README name")
    void hasTheVersionOfThePom() {
        assertThat(Release.version()).isEqualTo("0.%d.0", Release.number());
        assertThat(Path.of("../pom.xml")).content(UTF_8).contains("\n  <version>" + Release.version() + "<");
        assertThat(Path.of("../README.md"))
                .content(UTF_8)
                .contains("<version>" + Release.version() + "<", "raft-bom:" + Release.version());
    }

    @Test
    @DisplayName("follows the baseline, and is the first in the changelog")
    void followsTheBaseline() throws IOException {
        String baseline = Files.readString(Path.of("../.ci/baseline")).substring(0, 8);

        assertThat(Path.of("../docs/operating/upgrades.md"))
                .content(UTF_8)
                .contains("| %d | `%s` |".formatted(Release.number() - 1, baseline));
        assertThat(Files.readAllLines(Path.of("../CHANGELOG.md")))
                .filteredOn(line -> line.startsWith("## Release "))
                .startsWith("## Release " + Release.number());
    }
}
