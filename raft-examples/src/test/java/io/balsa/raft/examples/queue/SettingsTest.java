package io.balsa.raft.examples.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.fixtures.CapturedLog;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue's properties file, as people save it. */
class SettingsTest {

    @TempDir
    private Path directory;

    @Test
    void shippedFileDescribesThreeServers() throws IOException {
        Settings settings = new Settings(Path.of("src/main/config/queue.properties"), 2);

        assertThat(settings.path("data")).isEqualTo(Path.of("data/2"));
        assertThat(settings.members()).containsOnlyKeys(1L, 2L, 3L).containsEntry(3L, "https://127.0.0.1:7003");
    }

    @Test
    void byteOrderMarkHidesNoSetting() throws IOException {
        Settings settings = read("\uFEFFmember.1=a:1\r\ndata=donn\u00e9es\r\n", UTF_8);

        assertThat(settings.members()).isEqualTo(Map.of(1L, "a:1"));
        assertThat(settings.text("data")).isEqualTo("donn\u00e9es");
    }

    @Test
    void commentMayHoldBackslashes() throws IOException {
        Settings settings = read("# caf\u00e9\n  ! queue\\users\\\ndata=d\n", UTF_8);

        assertThat(settings.text("data")).isEqualTo("d");
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, data=donn\u00e9es", "UTF-16, data=d", "UTF-16LE, data=d", "UTF-16BE, data=d"})
    void anotherEncodingIsRefused(Charset charset, String text) {
        assertThatThrownBy(() -> read(text, charset))
                .hasMessageEndingWith("queue.properties: the file is not UTF-8 text; save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue\\data", "queue\\users\\ada", "data\\{id}", "tls\\n1.pem", "\\\\server\\share"})
    void windowsPathThatWouldBeMisreadIsNamed(String path) {
        assertThatThrownBy(() -> read("data=" + path, UTF_8).path("data"))
                .hasMessageEndingWith("data has a single backslash; write / or \\\\ in a path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data=d\\\n# a comment", "data=d\\\r\nmember.1=a:1", "  data=d\\\n  member.1=a:1"})
    void backslashThatWouldSwallowTheNextLineIsNamed(String lines) {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThatThrownBy(() -> read("# first\n" + lines, UTF_8).path("data"))
                    .hasMessageContaining("data has a single backslash");
            assertThat(log.containing("line 2 ends with a backslash")).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "receiver=http://127\\.0\\.0\\.1\\:9/a\\-b\\_c\\?d",
                "receiver=http://\\localhost/{id}",
                "receiver=http://a/?\\\nb=1",
                "note=a\\\n# a comment\nreceiver=http://a/",
                "an\\other=1\nreceiver=http://a/"
            })
    void addressMeansWhatPropertiesReads(String lines) throws IOException {
        Properties plain = new Properties();
        plain.load(new StringReader(lines.replace("{id}", "7")));

        assertThat(read(lines, UTF_8).text("receiver")).isEqualTo(plain.getProperty("receiver"));
    }

    @Test
    void punctuationMayBeEscapedInANameAndInANewPath() throws IOException {
        Settings settings = read("member\\.1=a:1\ndata=queue\\-{id}\\.d", UTF_8);

        assertThat(settings.members()).isEqualTo(Map.of(1L, "a:1"));
        assertThat(settings.path("data")).isEqualTo(Path.of("queue-7.d"));
    }

    @Test
    void addressInQuotesIsKeptWithAWarning() throws IOException {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(read("member.1='a:1'", UTF_8).members()).isEqualTo(Map.of(1L, "'a:1'"));
            assertThat(log.containing("member.1 is in quotes")).hasSize(1);
        }
    }

    @Test
    void misreadPathThatExistsIsKeptWithAWarning() throws IOException {
        Path used = Files.createDirectory(directory.resolve("queue7"));
        Settings settings = read("data=" + directory.toString().replace('\\', '/') + "/queue\\{id}", UTF_8);

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(settings.path("data")).isEqualTo(used);
            assertThat(log.containing("data has a single backslash")).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"data=d\\", "data=d\\\n\nkey=k"})
    void backslashThatSwallowsNothingIsDropped(String lines) throws IOException {
        assertThat(read(lines, UTF_8).text("data")).isEqualTo("d");
    }

    @Test
    void indentedLineContinuesAValueEvenIfItLooksLikeASetting() throws IOException {
        Settings settings = read("receiver=http://a/?\\\n    b=1&\\\n    c=2\n", UTF_8);

        assertThat(settings.text("receiver")).isEqualTo("http://a/?b=1&c=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"note=one\\ntwo\\tthree", "owner=Ada\\'s team", "password=s3\\cret"})
    void settingThatTheServerDoesNotReadMayHoldAnyBackslash(String line) throws IOException {
        assertThat(read(line + "\ndata=d", UTF_8).text("data")).isEqualTo("d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue\\\\users\\\\{id}", "queue\\\\users\\\\\\u0037", "queue\\\\us\\\n    ers\\\\7"})
    void escapesAndContinuedLinesKeepTheirMeaning(String path) throws IOException {
        assertThat(read("data=" + path, UTF_8).text("data")).isEqualTo("queue\\users\\7");
    }

    @Test
    void fileThatJavaHasStoredIsRead() throws IOException {
        Properties properties = new Properties();
        properties.setProperty("receiver", "http://a:1/?b=c#d!\\");
        StringWriter stored = new StringWriter();
        properties.store(stored, "a comment");

        assertThat(read(stored.toString(), UTF_8).text("receiver")).isEqualTo("http://a:1/?b=c#d!\\");
    }

    @Test
    void commentAfterAValueStaysInTheValueWithAWarning() throws IOException {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(read("data=disk #2", UTF_8).text("data")).isEqualTo("disk #2");
            assertThat(log.containing("a comment needs a line of its own")).hasSize(1);
        }
    }

    @Test
    void otherMistakesAreNamed() throws IOException {
        Settings settings = read("data=\"my data\"\nkey= \nmember.one=a:1", UTF_8);

        assertThatThrownBy(() -> settings.path("data")).hasMessageContaining("data is in quotes");
        assertThatThrownBy(() -> settings.path("key")).hasMessageContaining("lacks key");
        assertThatThrownBy(settings::members).hasMessageContaining("member.one must end with a server's id");
        assertThatThrownBy(() -> read("", UTF_8)).hasMessageContaining("the file is empty");
    }

    private Settings read(String text, Charset charset) throws IOException {
        return new Settings(Files.writeString(directory.resolve("queue.properties"), text, charset), 7);
    }
}
