package io.balsa.raft.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("EventLogConfigTest: The event log configuration")
class EventLogConfigTest {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("is read from the nested maps of a configuration file")
    void isRead() {
        Map<String, ?> values = Map.of(
                "type",
                "multi",
                "children",
                List.of(
                        Map.of("type", "console", "level", "warn", "output", Map.of("target", "stderr")),
                        Map.of(
                                "type",
                                "slog",
                                "level",
                                "debug",
                                "format",
                                Map.of("add_source", true, "time_format", "HH:mm"),
                                "output",
                                Map.of(
                                        "target",
                                        "file",
                                        "file",
                                        Map.of(
                                                "path", "raft.log",
                                                "max_size", 5,
                                                "max_backups", 2,
                                                "max_age", 7,
                                                "compress", false)))));

        EventLogConfig config = EventLogConfig.of(values);

        assertThat(config.type()).isEqualTo(EventLogConfig.Type.MULTI);
        assertThat(config.children().get(0).output().target()).isEqualTo(EventLogConfig.Target.STDERR);
        assertThat(config.children().get(1))
                .isEqualTo(new EventLogConfig(
                        EventLogConfig.Type.STRUCTURED,
                        EventLevel.DEBUG,
                        new EventLogConfig.Output(
                                EventLogConfig.Target.FILE,
                                Optional.of(Path.of("raft.log")),
                                new FileRotation(5 << 20, 2, Duration.ofDays(7), false)),
                        new EventLogConfig.Format(Optional.empty(), Optional.of("HH:mm"), true),
                        List.of()));
        assertThat(EventLogConfig.of(Map.of())).isEqualTo(EventLogConfig.defaults());
        Map<String, ?> file = Map.of("path", "x", "max_backups", 2.0); // as some parsers have it
        assertThat(EventLogConfig.of(Map.of("output", Map.of("file", file)))
                        .output()
                        .rotation()
                        .maxBackups())
                .isEqualTo(2);
    }

    static List<List<Object>> mistakes() {
        return List.of(
                List.of(Map.of("type", "syslog"), "type must be one of [console, structured, slf4j, multi, nop]"),
                List.of(Map.of("levl", "info"), "levl is unknown"),
                List.of(Map.of("level", "loud"), "there is no level 'loud'"),
                List.of(Map.of("format", Map.of("json", "yes")), "format.json must be true or false, not yes"),
                List.of(Map.of("output", Map.of("target", "file")), "target FILE requires a file"),
                List.of(Map.of("output", "stdout"), "output must be a map"),
                List.of(
                        Map.of("output", Map.of("file", Map.of("path", "x", "max_size", 1.5))),
                        "output.file.max_size must be a whole number of MiB or a size such as 512KiB, not 1.5"),
                List.of(
                        Map.of("output", Map.of("file", Map.of("max_size", (1L << 44) + 1))),
                        "output.file.max_size must be"),
                List.of(
                        Map.of("output", Map.of("file", Map.of("max_backups", 1L << 32))),
                        "output.file.max_backups must be"),
                List.of(Map.of("output", Map.of("file", Map.of("max_age", "soon"))), "output.file.max_age must be"),
                List.of(Map.of("children", List.of("x")), "each of children must be a map, not x"),
                List.of(Map.of("children", List.of(Map.of())), "only a logger of type MULTI has children"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    @DisplayName("reports exactly which value is invalid")
    void tellsMistakes(List<Object> mistake) {
        @SuppressWarnings("unchecked")
        Map<String, ?> values = (Map<String, ?>) mistake.get(0);

        assertThatThrownBy(() -> EventLogConfig.of(values))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith((String) mistake.get(1));
    }

    @Test
    @DisplayName("creates the logger that it describes")
    void makesALogger() throws IOException {
        Path file = directory.resolve("events.log");
        EventLogConfig config = EventLogConfig.multi(
                EventLogConfig.test(file),
                EventLogConfig.defaults().withLevel(EventLevel.OFF),
                new EventLogConfig(
                        EventLogConfig.Type.NOP,
                        EventLevel.INFO,
                        EventLogConfig.defaults().output(),
                        EventLogConfig.Format.USUAL,
                        List.of()));

        try (EventLogger logger = config.create()) {
            assertThat(logger.level()).isEqualTo(EventLevel.DEBUG);
            logger.log(new EntryEvent.Committed(Origin.now(NodeId.of(1)), 5, 1));
        }

        assertThat(Files.readString(file)).contains("\"event_type\":\"log_entry_committed\"");
        try (LeveledLogger logger = config.withLevel(EventLevel.ERROR).create()) {
            assertThat(logger.level()).isEqualTo(EventLevel.ERROR);
            logger.level(EventLevel.INFO);
            assertThat(logger.level()).isEqualTo(EventLevel.INFO);
        }
        assertThat(EventLogConfig.development().create().wantsSource()).isTrue();
        assertThat(EventLogConfig.production(file).children()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"100, 7, 104857600, P7D", "512KiB, 12h, 524288, PT12H", "'1 GB ', P2D, 1000000000, P2D"})
    @DisplayName("accepts every value as text")
    void acceptsText(String size, String age, long bytes, Duration duration) {
        Map<String, ?> file =
                Map.of("path", "x", "max_size", size, "max_age", age, "max_backups", "3", "compress", "False ");

        EventLogConfig config =
                EventLogConfig.of(Map.of("type", "structured ", "level", "warn ", "output", Map.of("file", file)));

        assertThat(config.level()).isEqualTo(EventLevel.WARN);
        assertThat(config.output().rotation()).isEqualTo(new FileRotation(bytes, 3, duration, false));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @DisplayName("closes the files of earlier children when a later child cannot be created")
    void closesChildrenOnFailure() throws IOException {
        Path file = directory.toRealPath().resolve("events.log");
        EventLogConfig config = EventLogConfig.multi(EventLogConfig.test(file), EventLogConfig.test(directory));

        assertThatThrownBy(config::create).isInstanceOf(UncheckedIOException.class);

        assertThat(file).exists();
        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            assertThat(descriptor.getCanonicalPath()).isNotEqualTo(file.toString());
        }
    }
}
