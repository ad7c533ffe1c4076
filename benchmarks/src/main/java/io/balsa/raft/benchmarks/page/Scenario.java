package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.RateCurve;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The measurements other than commit rates on loopback that the page shows. */
enum Scenario {
    ZONES("zones cluster", "Across zones", Run.REQUEST_FIGURES),
    ZONES_TLS("zones cluster tls", "Across zones with TLS", Run.REQUEST_FIGURES),
    REGIONS("regions cluster", "Across regions", Run.REQUEST_FIGURES),
    THIN_LINK("thin snapshot", "A snapshot at 4 Mbit/s", Run.TRANSFER_FIGURES),
    LONG_LINK("long snapshot", "A snapshot at 400 Mbit/s and 150 ms", Run.TRANSFER_FIGURES),
    COLD_START(
            "cold-start",
            "Cold start",
            Stream.concat(RateCurve.COMPARED.stream(), Stream.of(RateCurve.JIT_SECONDS))
                    .toList()),
    BURST(
            "overload burst",
            "Overload",
            List.of(
                    Run.USEFUL,
                    "p50 5 s after ms",
                    "slowest read ms",
                    "elections",
                    "% of time OVERLOADED",
                    "% of time all ready")),
    SLOW_LEADER("overload slow-leader", "One slow leader", List.of(Run.USEFUL, "seconds to full service", "elections")),
    READS("reads", "Reads at the leader", List.of("reads/s", Run.P50, Run.P99)),
    FAILOVER("failover", "Failure of the leader", List.of("first commit ms")),
    RESTART("restart", "Restart of all nodes", List.of("first commit ms")),
    IDLE_HOSTS("groups idle", "Idle host", List.of("heap KiB/replica", "live heap MiB", "% of a core", "Java threads")),
    GROUP_CREATION("groups creation", "Creation of all groups", List.of("all have leaders ms", "all created ms")),
    HOST_STARTUP("groups startup", "Restart of all hosts", List.of("all have leaders ms")),
    HOST_FAILOVER("groups failover", "Failure of a host", List.of("all have leaders ms", "leaders lost")),
    LOCKS("coordination locks", "Lock handovers", List.of("handovers/s", Run.P50, Run.P99, "CPU s/million handovers")),
    NOTIFICATIONS(
            "coordination notifications",
            "From a write to its watcher",
            List.of(Run.P50, Run.P99, "CPU s/million notifications")),
    WATCHES(
            "coordination watches",
            "Writes beside watches",
            List.of(Run.RATE, Run.P99, Run.CPU, "answers/s", "catch-up ms")),
    LEASES(
            "coordination leases",
            "Leases that expire together",
            List.of(
                    "all gone ms",
                    "slowest write ms",
                    "slowest write of all trials ms",
                    "slowest write before ms",
                    "term before",
                    "term after"));

    private final String command;
    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
    private final List<String> figures;

    Scenario(String command, String title, List<String> figures) {
        this.command = command;
        this.title = title;
        this.figures = figures;
    }

    /** The scenario that a command measures; a part of {@code groups} follows that name, and a network precedes it. */
    static Optional<Scenario> of(String command) {
        return Stream.of(values())
                .filter(known -> known.command.equals(command))
                .findFirst();
    }

    /** Whether the page shows it in the section on coordination. */
    boolean isCoordination() {
        return command.startsWith("coordination ");
    }

    /** Whether the page gives it a heading, and a column for each subject. */
    boolean hasOwnSection() {
        return switch (this) {
            case ZONES, ZONES_TLS, REGIONS, THIN_LINK, LONG_LINK, COLD_START, BURST, SLOW_LEADER -> true;
            default -> false;
        };
    }

    String title() {
        return title;
    }

    /** The names of the values shown, the main one first. */
    List<String> figures() {
        return figures;
    }
}
