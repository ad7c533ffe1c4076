package io.balsa.raft.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DataPathTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                   | is empty
            ${RAFT_DATA}/raft    | unresolved variable
            /data/node$ID        | unresolved variable
            /data/$(POD)         | unresolved variable
            %APPDATA%/raft       | unresolved variable
            /data/{{.Release}}   | unresolved variable
            ~/raft               | begins with ~
            "/var/lib/raft"      | has quotes
            '/var/lib'/raft      | has quotes
            `/var/lib/raft `     | white space
            file:/var/lib/raft   | is a URL
            """)
    void refusesWhatShouldHaveBeenExpanded(String path, String message) {
        assertThatThrownBy(() -> DataPath.check("--data", Path.of(path)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("--data [" + path + "] ")
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "data/1", "/srv/o'brien/my data", "/PROGRA~1/raft", "/srv/svc$/raft", "caf%C3%A9"})
    void acceptsOrdinaryNames(String path) {
        assertThat(DataPath.check("--data", Path.of(path))).isEqualTo(Path.of(path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "identity.restoring"})
    void acceptsAnyNameOnceTheDirectoryHoldsAStore(String file, @TempDir Path directory) throws IOException {
        Path literal = Files.createDirectory(directory.resolve("${RAFT_DATA}"));
        assertThatThrownBy(() -> DataPath.check("--data", literal)).hasMessageContaining("unresolved");

        Files.createFile(literal.resolve(file));

        assertThat(DataPath.check("--data", literal)).isEqualTo(literal);
    }
}
