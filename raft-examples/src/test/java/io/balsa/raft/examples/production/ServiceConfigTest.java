package io.balsa.raft.examples.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.fixtures.CapturedLog;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("ServiceConfigTest: The configuration of the production example")
class ServiceConfigTest {

    private static final Path SHIPPED = Path.of("src", "main", "config", "server.jsonc");

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"\"1500ms\"", "\"PT1.5S\"", "1.5"})
    @DisplayName("accepts the common spellings of a duration")
    void parsesDurations(String json) throws IOException {
        assertThat(readWith("\"1s\"", json).electionTimeout()).hasMillis(1500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/data", "${DATA}/1"})
    @DisplayName("refuses a data directory that only a shell would expand")
    void refusesUnexpandedPaths(String path) {
        assertThatThrownBy(() -> readWith("data/1", path)).hasMessageContaining("data [" + path + "]");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"2", "2.0", "\"2\""})
    @DisplayName("accepts the common spellings of an id")
    void parsesIds(String json) throws IOException {
        assertThat(readWith("\"id\": 1", "\"id\": " + json).id()).isEqualTo(2);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({"electionTimeout, electionTimout, electionTimout", "http, listen, Duplicate"})
    @DisplayName("refuses a setting that it would ignore")
    void refusesIgnoredSettings(String name, String replacement, String error) {
        assertThatThrownBy(() -> readWith('"' + name + '"', '"' + replacement + '"'))
                .hasMessageContaining(error);
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            "id": 1,    | "id": 1    | config, line 12: Unexpected character
            "id": 1,    | "id": one, | config, line 7: Unrecognized token
            "id": 1,    | "id": 1.5, | config, line 7: id must be a 64-bit whole number
            "3":        | "3":null// | the setting members.3 is missing
            "1s"        | "soon"     | config, line 36:
            "cluster":  | //         | the setting cluster is missing
            "id":       | //         | the setting id is missing
            """)
    @DisplayName("names the file and the line of a mistake")
    void locatesMistakes(String text, String replacement, String error) {
        assertThatThrownBy(() -> readWith(text, replacement))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(directory.resolve("config").toString())
                .hasMessageContaining(error);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            data/1      | data\\raft    | line 33: data has a single backslash
            n1.pem      | tls\\n1.pem   | line 24: certificate has a single backslash
            events.json | logs\\bt.json | line 46: path has a single backslash
            data/1      | my\\data      | line 33: Unrecognized character escape 'd'
            """)
    @DisplayName("names the line of a Windows path that JSON would misread")
    void refusesSingleBackslashes(String path, String replacement, String error) {
        assertThatThrownBy(() -> readWith(path, replacement)).hasMessageContaining(error);
    }

    @Test
    @DisplayName("accepts a tab in the time format of events")
    void acceptsATabInATimeFormat() throws IOException {
        ServiceConfig config = readWith("\"output\"", "\"format\": {\"time_format\": \"15:04\\t\"}, \"output\"");

        assertThat(config.events().toString()).contains("15:04\t");
    }

    @Test
    @DisplayName("accepts a Windows path with doubled backslashes")
    void acceptsDoubledBackslashes() throws IOException {
        assertThat(readWith("data/1", "data\\\\raft").data()).isEqualTo(Path.of("data\\raft"));
    }

    @Test
    @DisplayName("accepts a byte order mark")
    void acceptsAByteOrderMark() throws IOException {
        Path file = Files.writeString(directory.resolve("marked"), "\uFEFF" + Files.readString(SHIPPED));

        assertThat(ServiceConfig.read(file)).isEqualTo(ServiceConfig.read(SHIPPED));
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @DisplayName("is read from a named pipe, which gives its text only once")
    void readsANamedPipe() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        var written = ForkJoinPool.commonPool().submit(() -> Files.write(pipe, Files.readAllBytes(SHIPPED)));

        ServiceConfig config = ServiceConfig.read(pipe);

        written.get();
        assertThat(config).isEqualTo(ServiceConfig.read(SHIPPED));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"ISO-8859-1, Z\u00fcrich", "UTF-16, Bern", "UTF-16LE, Bern", "UTF-16BE, Bern"})
    @DisplayName("is refused in another encoding than UTF-8")
    void namesTheEncoding(Charset charset, String comment) throws IOException {
        String text = "// " + comment + "\n" + Files.readString(SHIPPED);
        Path file = Files.writeString(directory.resolve("other"), text, charset);

        assertThatThrownBy(() -> ServiceConfig.read(file))
                .hasMessage(file + ": the file is not UTF-8 text; save it as UTF-8");
    }

    @Test
    @DisplayName("limits the queue delay, unless the file omits that setting")
    void queueDelayIsOptional() throws IOException {
        assertThat(readWith("", "").maxQueueDelay()).hasSeconds(1);
        assertThat(readWith("\"maxQueueDelay\"", "//").maxQueueDelay()).isZero();
    }

    @Test
    @DisplayName("names a file that holds only null, as jq prints for a missing key")
    void refusesNull() throws IOException {
        Path file = Files.writeString(directory.resolve("config"), "null\n");

        assertThatThrownBy(() -> ServiceConfig.read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(file + ": expected an object");
    }

    @Test
    @DisplayName("accepts a comma after the last entry")
    void acceptsATrailingComma() throws IOException {
        assertThat(readWith("7003\"", "7003\",").members()).hasSize(3);
    }

    @Test
    @DisplayName("accepts a secret beside certificate paths, with a warning")
    void warnsOfSecretAndCertificates() throws IOException {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(readWith("\"key\"", "\"secret\": \"s\", \"key\"")
                            .security()
                            .secret())
                    .contains(Path.of("s"));
            assertThat(log.containing("")).singleElement().asString().contains("WARN", "ignored");
        }
    }

    @Test
    @DisplayName("refuses incomplete credentials")
    void refusesIncompleteCredentials() {
        Optional<Path> file = Optional.of(directory);

        assertThatThrownBy(() -> new ServiceConfig.Security(file, file, Optional.empty(), Optional.empty()))
                .hasMessageContaining("either secret");
    }

    private ServiceConfig readWith(String text, String replacement) throws IOException {
        String config = Files.readString(SHIPPED);
        return ServiceConfig.read(Files.writeString(directory.resolve("config"), config.replace(text, replacement)));
    }
}
