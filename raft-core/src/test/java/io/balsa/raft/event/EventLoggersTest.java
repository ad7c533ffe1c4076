package io.balsa.raft.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("EventLoggersTest: An event logger")
@Timeout(60)
class EventLoggersTest {

    private static final Origin ORIGIN =
            new Origin(Instant.parse("2026-05-01T10:00:00.123Z"), NodeId.of(3), Optional.empty());

    private static final RaftEvent LEADER =
            new RoleEvent.LeaderChanged(ORIGIN, Optional.empty(), Optional.of(NodeId.of(2)));

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @TempDir
    private Path directory;

    private static RaftEvent custom(String name, Map<String, ?> fields) {
        return new CustomEvent(ORIGIN, name, EventLevel.INFO, fields);
    }

    private List<String> written() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    @DisplayName("writes one line of text per event")
    void writesText() {
        EventLogger logger = EventLoggers.lines(EventLevel.INFO, EventFormat.text(), out);

        logger.log(LEADER);
        logger.log(custom("upload", Map.of("file", "my \"own\" file")));

        assertThat(written())
                .containsExactly(
                        "2026-05-01T10:00:00.123Z INFO  node=3 leader_changed old_leader=0 new_leader=2",
                        "2026-05-01T10:00:00.123Z INFO  node=3 upload file=\"my \\\"own\\\" file\"");
    }

    @Test
    @DisplayName("writes valid JSON, whatever fields the application supplies")
    void writesJson() {
        EventLogger logger = EventLoggers.lines(EventLevel.INFO, EventFormat.json(), out);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("event_type", "forged");
        fields.put("text", "a\"b\\c\n\t\u0001\ud83d\ude00\ud800");
        fields.put("number", 1.5);
        fields.put("none", Double.NaN);
        fields.put("more", Map.of("yes", true));

        logger.log(LEADER);
        logger.log(custom("upload", fields));

        String head = "{\"timestamp\":\"2026-05-01T10:00:00.123Z\",\"level\":\"INFO\",\"event_type\":";
        assertThat(written())
                .containsExactly(
                        head + "\"leader_changed\",\"node_id\":3,\"old_leader\":0,\"new_leader\":2}",
                        head + "\"upload\",\"node_id\":3,\"text\":\"a\\\"b\\\\c\\n\\t\\u0001\ud83d\ude00\\ud800\","
                                + "\"number\":1.5,\"none\":\"NaN\",\"more\":{\"yes\":true}}");
    }

    @Test
    @DisplayName("rotates and compresses its file at the size limit, and keeps the configured number of backups")
    void rotates() throws IOException {
        Path file = directory.resolve("logs").resolve("events.log");
        int count = 200;
        try (EventLogger logger =
                EventLoggers.json(EventLevel.INFO, file, new FileRotation(1024, 3, Duration.ZERO, true))) {
            IntStream.range(0, count).forEach(i -> logger.log(custom("event-" + i, Map.of())));
        }

        assertThat(Files.size(file)).isLessThanOrEqualTo(1024);
        List<Path> backups = backupsOf(file);
        assertThat(backups).hasSize(3).allMatch(backup -> backup.toString().endsWith(".gz"));
        List<String> lines = new ArrayList<>();
        for (Path backup : backups) {
            try (InputStream in = new GZIPInputStream(Files.newInputStream(backup))) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(lines::add);
            }
        }
        lines.addAll(Files.readAllLines(file));
        int first = count - lines.size();
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i)).contains("\"event-" + (first + i) + "\"").endsWith("}");
        }
    }

    @Test
    @DisplayName("appends to an existing file, and deletes only expired backups")
    void deletesOldBackups() throws IOException {
        Path file = directory.resolve("events.log");
        Path old = directory.resolve("events.log.20200101T000000.000Z");
        Path stranger = directory.resolve("events.log.mine");
        Files.writeString(file, "before\n");
        for (Path each : List.of(old, stranger)) {
            Files.writeString(each, "x");
            Files.setLastModifiedTime(each, FileTime.from(Instant.now().minus(Duration.ofDays(9))));
        }

        try (EventLogger logger =
                EventLoggers.json(EventLevel.INFO, file, new FileRotation(1 << 20, 0, Duration.ofDays(8), false))) {
            logger.log(LEADER);
        }

        assertThat(Files.readAllLines(file)).hasSize(2).startsWith("before");
        assertThat(old).doesNotExist();
        assertThat(stranger).exists();
    }

    @Test
    @DisplayName("continues after another program has rotated its file, or after an unfinished compression")
    void survivesOthers() throws IOException {
        Path file = directory.resolve("events.log");
        Path part = directory.resolve("events.log.20200101T000000.000Z.part");
        Files.writeString(part, "x");
        try (EventLogger logger =
                EventLoggers.json(EventLevel.INFO, file, new FileRotation(1024, 0, Duration.ZERO, true))) {
            logger.log(LEADER);
            logger.flush();
            Files.move(file, directory.resolve("mine"));
            logger.log(custom("download", Map.of("data", "x".repeat(1000)))); // to where the file is now
            logger.log(custom("upload", Map.of()));
        }

        assertThat(Files.readString(file)).contains("upload");
        assertThat(part).doesNotExist();
    }

    private static List<Path> backupsOf(Path file) throws IOException {
        try (Stream<Path> all = Files.list(file.resolveSibling(""))) {
            return all.filter(path -> !path.equals(file)).sorted().toList();
        }
    }

    @Test
    @DisplayName("can have children with their own levels, and a failing child does not affect the others")
    void isolatesItsChildren() {
        ByteArrayOutputStream everything = new ByteArrayOutputStream();
        EventLogger broken = new EventLogger() {
            @Override
            public EventLevel level() {
                return EventLevel.INFO;
            }

            @Override
            public void log(RaftEvent event) {
                throw new IllegalStateException("broken");
            }
        };
        EventLogger logger = EventLoggers.multi(
                broken,
                EventLoggers.lines(EventLevel.WARN, EventFormat.text(), out),
                EventLoggers.lines(EventLevel.DEBUG, EventFormat.text(), everything));

        assertThatThrownBy(() -> logger.log(LEADER)).hasMessage("broken");

        assertThat(logger.level()).isEqualTo(EventLevel.DEBUG);
        assertThat(written()).isEmpty();
        assertThat(everything.toString(StandardCharsets.UTF_8)).contains("leader_changed");
    }

    @Test
    @DisplayName("with its own thread drops excess events, reports how many, and writes the rest before it closes")
    void dropsWhatIsTooMuch() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        OutputStream slow = new OutputStream() {
            @Override
            public void write(int b) {
                throw new AssertionError("a line is written at once");
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    stuck.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                out.write(bytes, offset, length);
            }
        };
        EventLogger logger = EventLoggers.async(
                EventLoggers.lines(EventLevel.INFO, EventFormat.text(), slow), 10, EventLoggers.WhenFull.DROP);

        IntStream.range(0, 100).forEach(i -> logger.log(custom("event-" + i, Map.of())));
        stuck.countDown();
        logger.close();

        // The logger reports drops with the next event that it writes. It reports more than once if it began writing
        // before all events were emitted.
        Pattern dropped = Pattern.compile("\"(\\d+) events were dropped");
        List<String> lines = written();
        int told = lines.stream()
                .flatMap(line -> dropped.matcher(line).results())
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .sum();
        assertThat(told).isGreaterThan(80);
        assertThat(lines.stream().filter(line -> line.contains(" event-")).count() + told)
                .isEqualTo(100);
    }

    @Test
    @DisplayName("with its own thread can block the caller instead of dropping events")
    @Tag("long")
    void blocks() {
        EventLogger logger = EventLoggers.async(
                EventLoggers.lines(EventLevel.INFO, EventFormat.text(), out), 10, EventLoggers.WhenFull.BLOCK);

        IntStream.range(0, 5000).forEach(i -> logger.log(custom("event-" + i, Map.of())));
        logger.close();

        assertThat(written()).hasSize(5000);
    }

    @Test
    @DisplayName("can be implemented by the application, with a custom format and custom events")
    void isOpen() {
        final class Upload extends CustomEvent {
            private final long bytes;

            Upload(long bytes) {
                super(ORIGIN, "upload", EventLevel.WARN, Map.of("bytes", bytes));
                this.bytes = bytes;
            }
        }
        EventFormat mine = event -> event instanceof Upload upload ? "! " + upload.bytes : event.name();
        EventLogger logger = EventLoggers.lines(EventLevel.INFO, mine, out);

        logger.log(new Upload(7));
        logger.log(LEADER);

        assertThat(written()).containsExactly("! 7", "leader_changed");
    }
}
