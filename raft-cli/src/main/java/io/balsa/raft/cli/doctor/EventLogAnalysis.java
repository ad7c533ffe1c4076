package io.balsa.raft.cli.doctor;

import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import tools.jackson.databind.JsonNode;

/** Summarizes event logs. Malformed lines, such as one truncated by a crash, are skipped and counted. */
final class EventLogAnalysis {

    /** A line of the timeline, or a slow operation. */
    record Entry(Instant time, long node, String type, JsonNode event) {}

    /** The event types that the timeline shows. */
    private static final Set<String> OF_THE_TIMELINE = Set.of(
            "node_starting",
            "node_stopped",
            "term_changed",
            "election_started",
            "election_won",
            "election_lost",
            "leader_changed",
            "member_added",
            "member_removed",
            "member_decision",
            "snapshot_completed",
            "warning",
            "error");

    private static final int MAX_LINE_BYTES = 4 << 20;
    private static final int SLOWEST = 10;
    private static final int MAX_TIMELINE = 100_000;

    private final Map<String, Long> counts = new TreeMap<>();
    private final PriorityQueue<Entry> timeline =
            new PriorityQueue<>(Comparator.comparing(Entry::time).thenComparingLong(Entry::node));
    private final PriorityQueue<Entry> slowest =
            new PriorityQueue<>(Comparator.comparingDouble(EventLogAnalysis::millisOf));
    private long skipped;
    private long leftOff;

    /** Reads one more log, compressed or not. If that fails, the events before the failure are kept. */
    void read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                InputStream plain = file.toString().endsWith(".gz") ? new GZIPInputStream(in) : in) {
            addLines(plain);
        }
    }

    /** Keeps only the start of an overlong line. A run of zeros, which a crash can leave in a file, ends a line. */
    private void addLines(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        int previous = -1;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            for (int i = 0; i < count; i++) {
                byte next = buffer[i];
                if (next == '\n' || next == '\r' || next == 0) {
                    boolean sameEnd = previous == 0 || (previous == '\r' && next == '\n');
                    if (!sameEnd) {
                        add(line.toByteArray());
                        line.reset();
                    }
                } else if (line.size() <= MAX_LINE_BYTES) {
                    line.write(next);
                }
                previous = next;
            }
        }
        if (line.size() > 0) {
            add(line.toByteArray());
        }
    }

    private void add(byte[] line) {
        if (line.length > MAX_LINE_BYTES) {
            skipped++;
            return;
        }
        try {
            JsonNode event = StrictJson.readObject(line);
            String type = event.path("event_type").asString("");
            Instant time = Instant.parse(event.path("timestamp").asString(""));
            if (type.isEmpty()) {
                skipped++;
                return;
            }
            counts.merge(type, 1L, Long::sum);
            Entry entry = new Entry(time, event.path("node_id").asLong(0), type, event);
            if (OF_THE_TIMELINE.contains(type)) {
                timeline.add(entry);
                if (timeline.size() > MAX_TIMELINE) {
                    timeline.remove();
                    leftOff++;
                }
            }
            if (event.path("duration").isNumber()) {
                slowest.add(entry);
                if (slowest.size() > SLOWEST) {
                    slowest.remove();
                }
            }
        } catch (IllegalArgumentException | DateTimeException _) {
            skipped++;
        }
    }

    static double millisOf(Entry entry) {
        return entry.event.path("duration").asDouble(0);
    }

    /** How many lines were no events. */
    long skipped() {
        return skipped;
    }

    /** How many events were too old for the timeline. */
    long leftOff() {
        return leftOff;
    }

    /** How many events there are of each type, in the order of their names. */
    Map<String, Long> counts() {
        return counts;
    }

    /**
     * The events about elections, leaders, members and problems, ordered by the clocks of the servers that logged them.
     */
    List<Entry> timeline() {
        return timeline.stream().sorted(timeline.comparator()).toList();
    }

    /** The events with the longest durations, the slowest first. */
    List<Entry> slowest() {
        return slowest.stream()
                .sorted(Comparator.comparingDouble(EventLogAnalysis::millisOf).reversed())
                .toList();
    }
}
