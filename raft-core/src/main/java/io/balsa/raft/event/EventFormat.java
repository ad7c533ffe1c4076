package io.balsa.raft.event;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Formats an event as one line. Called by one thread at a time per logger. */
@FunctionalInterface
public interface EventFormat {

    /** Returns the line, without a terminator. */
    String format(RaftEvent event);

    /**
     * Plain text: {@code 2026-05-01T10:00:00.123Z INFO node=1 leader_changed old_leader=0 new_leader=2}. Values with
     * spaces are quoted.
     */
    static EventFormat text() {
        return text(DateTimeFormatter.ISO_INSTANT);
    }

    /** Plain text with this time format; the zone defaults to the system's. */
    static EventFormat text(DateTimeFormatter time) {
        DateTimeFormatter zoned = zoned(time);
        return event -> {
            StringBuilder out = new StringBuilder(128);
            out.append(zoned.format(event.timestamp())).append(' ');
            out.append(event.level().name())
                    .append(" ".repeat(Math.max(1, 6 - event.level().name().length())));
            return out.append(EventText.of(event)).toString();
        };
    }

    /**
     * A JSON object with {@code timestamp}, {@code level}, {@code event_type} and {@code node_id}, followed by the
     * event's fields.
     */
    static EventFormat json() {
        return json(DateTimeFormatter.ISO_INSTANT);
    }

    /** JSON with this time format. */
    static EventFormat json(DateTimeFormatter time) {
        DateTimeFormatter zoned = zoned(time);
        return event -> {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("timestamp", zoned.format(event.timestamp()));
            all.put("level", event.level().name());
            all.put("event_type", event.name());
            all.put("node_id", event.nodeId().value());
            event.origin().source().ifPresent(source -> all.put("source", source));
            event.fields().forEach(all::putIfAbsent); // an event's field cannot replace a standard field
            StringBuilder out = new StringBuilder(192);
            Json.write(out, all);
            return out.toString();
        };
    }

    private static DateTimeFormatter zoned(DateTimeFormatter time) {
        return Objects.requireNonNull(time, "time").getZone() == null ? time.withZone(ZoneId.systemDefault()) : time;
    }
}
