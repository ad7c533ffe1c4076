package io.balsa.raft.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventLogAnalysisTest {

    private static final String EVENT = "{\"event_type\":\"warning\",\"timestamp\":\"2026-01-01T00:00:00Z\"}";
    private static final long HOLE_BYTES = 96 << 20;

    @Test
    void skipsAHugeLineWithoutHoldingIt(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("events.log");
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.write((EVENT + "\r\n").getBytes(UTF_8));
            file.seek(HOLE_BYTES);
            file.write(("\n" + EVENT).getBytes(UTF_8));
        }
        EventLogAnalysis analysis = new EventLogAnalysis();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        analysis.read(log);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(HOLE_BYTES);
        assertThat(analysis.counts()).isEqualTo(Map.of("warning", 2L));
        assertThat(analysis.skipped()).isEqualTo(1);
    }
}
