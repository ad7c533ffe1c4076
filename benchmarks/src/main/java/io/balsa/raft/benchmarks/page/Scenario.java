package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.RateCurve;
import io.balsa.raft.benchmarks.report.Rounds;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The measurements other than comparisons of commit rates on loopback that the data file stores. */
enum Scenario {
    ZONES("zones cluster", Run.REQUEST_FIGURES),
    ZONES_TLS("zones cluster tls", Run.REQUEST_FIGURES),
    REGIONS("regions cluster", Run.REQUEST_FIGURES),
    HUGE_COMMANDS("cluster huge", List.of(Run.RATE, Run.P50, Run.P99)),
    LARGEST_COMMAND(
            "large",
            List.of(Run.APPLIED, "elections", "% of checks with an unready leader", "bytes received per command byte")),
    COLD_START(
            "cold-start",
            Stream.concat(RateCurve.COMPARED.stream(), Stream.of(RateCurve.JIT_SECONDS))
                    .toList()),
    BURST(
            "overload burst",
            List.of(
                    Run.USEFUL,
                    "p50 5 s after ms",
                    "slowest read ms",
                    "elections",
                    "% of time OVERLOADED",
                    "% of time all ready")),
    SLOW_LEADER("overload slow-leader", List.of(Run.USEFUL, "seconds to full service", "elections")),
    READS("reads", List.of(Run.READ_RATE, Run.P50, Run.P99, Rounds.JIT_PERCENT)),
    SERVICE_RATES("service rates", List.of(Run.RATE, Run.READ_RATE, Run.P50, Run.P99, Run.CPU, Rounds.JIT_PERCENT)),
    SERVICE_SNAPSHOTS("service snapshots", List.of("slowest capture ms", "failed requests", "elections", "max us")),
    SERVICE_RESTORE("service restore", List.of("rows restored", "restore ms", "live heap MiB")),
    FAILOVER("failover", List.of("first commit ms")),
    IDLE_HOSTS("groups idle", List.of("heap KiB/replica", "live heap MiB", "% of a core", "Java threads")),
    GROUP_CREATION("groups creation", List.of("all have leaders ms", "all created ms")),
    HOST_STARTUP("groups startup", List.of("all have leaders ms")),
    HOST_FAILOVER("groups failover", List.of("all have leaders ms", "leaders lost"));

    private final String command;

    @SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
    private final List<String> figures;

    Scenario(String command, List<String> figures) {
        this.command = command;
        this.figures = figures;
    }

    /** The scenario that a command measures; a part of {@code groups} follows that name, and a network precedes it. */
    static Optional<Scenario> of(String command) {
        return Stream.of(values())
                .filter(known -> known.command.equals(command))
                .findFirst();
    }

    String command() {
        return command;
    }

    /** The names of the values stored, the main one first. */
    List<String> figures() {
        return figures;
    }
}
