package io.balsa.raft.cli.doctor;

import io.balsa.raft.fuzzing.Target;
import java.util.stream.Stream;

/** The parser of event logs, which skips the lines that it cannot read. */
public final class EventTargets {

    private EventTargets() {}

    public static Target<?> eventLog() {
        return Target.ofFile("event-log", file -> {
                    EventLogAnalysis analysis = new EventLogAnalysis();
                    analysis.read(file);
                    return Stream.concat(analysis.timeline().stream(), analysis.slowest().stream())
                            .findFirst();
                })
                .allocatingPerInputByte(16 << 10) // each skipped line costs an exception, and an empty line is one byte
                .seededWith("""
                        {"timestamp":"2026-01-02T03:04:05Z","event_type":"election_won","node_id":1,"duration":1.5}
                        {"timestamp":"2026-01-02T03:04:06Z","event_type":"warning","node_id":2,"duration":2e1}
                        """);
    }
}
