package io.balsa.raft.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class EventLogAnalysisTest {

    private static final String EVENT = "{\"event_type\":\"warning\",\"timestamp\":\"2026-01-01T00:00:00Z\"}";
    private static final int LINE_BYTES = 32 << 20;

    @Test
    void readsEventsAfterEveryLineEndAndAfterZeros(@TempDir Path directory) throws IOException {
        String text = EVENT + "\r" + EVENT + "\r\n" + EVENT + "\n" + "\0".repeat(10_000) + EVENT;
        EventLogAnalysis analysis = new EventLogAnalysis();

        analysis.read(Files.writeString(directory.resolve("events.log"), text));

        assertThat(analysis.counts()).isEqualTo(Map.of("warning", 4L));
        assertThat(analysis.skipped()).isEqualTo(1);
    }

    @Test
    void printsAnEventsControlCharactersAsText(@TempDir Path directory) throws IOException {
        String type = "a\\u001b[2J\\n\\u009b";
        Path file = Files.writeString(directory.resolve("events.log"), EVENT.replace("warning", type));

        Result text = InProcess.run(new CommandLine(new EventsCommand()), List.of(file));
        Result json = InProcess.run(new CommandLine(new EventsCommand()), List.of("--json", file));

        assertThat(text.out()).contains("a\\x1b[2J\\n\\xc2\\x9b");
        assertThat(json.out()).containsIgnoringCase(type);
    }

    @Test
    void summarizesWhatIsReadableAndFailsForTheRest(@TempDir Path directory) throws IOException {
        Path zeros = Files.write(directory.resolve("zeros.gz"), new byte[4096]);
        Path truncated = directory.resolve("truncated.gz");
        try (OutputStream zipped = new GZIPOutputStream(Files.newOutputStream(truncated))) {
            zipped.write((EVENT + "\n").repeat(3).getBytes(UTF_8));
        }
        byte[] whole = Files.readAllBytes(truncated);
        Files.write(truncated, Arrays.copyOf(whole, whole.length - 4));

        Result result = InProcess.run(new CommandLine(new EventsCommand()), List.of(zeros, truncated));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).containsPattern("warning +3\\R");
        assertThat(result.err()).contains(zeros + " cannot be read", truncated + " cannot be read");
    }

    @Test
    @Tag("long")
    void skipsAHugeLineWithoutHoldingIt(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("events.log");
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.write((EVENT + "\r\n").getBytes(UTF_8));
            file.write("x".repeat(LINE_BYTES).getBytes(UTF_8));
            file.write(("\n" + EVENT).getBytes(UTF_8));
        }
        new EventLogAnalysis().read(log); // loading classes allocates too
        EventLogAnalysis analysis = new EventLogAnalysis();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        analysis.read(log);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(LINE_BYTES);
        assertThat(analysis.counts()).isEqualTo(Map.of("warning", 2L));
        assertThat(analysis.skipped()).isEqualTo(1);
    }
}
