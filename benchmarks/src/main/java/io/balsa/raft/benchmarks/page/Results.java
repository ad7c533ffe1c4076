package io.balsa.raft.benchmarks.page;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All stored runs, and the choice of those that the page shows. */
record Results(List<Run> runs) {

    Optional<Run> of(Scenario scenario) {
        return named(scenario.command());
    }

    Optional<Run> named(String command) {
        List<Run> found =
                runs.stream().filter(run -> run.command().equals(command)).toList();
        if (found.size() > 1) {
            throw new IllegalArgumentException("the page can show only one run of " + command);
        }
        return found.stream().findFirst();
    }

    /** The rows that a chart shows, if there are any. */
    Optional<Run> plottedIn(Chart chart) {
        Optional<Run> source = switch (chart) {
            case ZONES -> of(Scenario.ZONES);
            case OVERLOAD -> of(Scenario.BURST);
            case PEAK -> peak();
        };
        return source.map(chart::plotted).filter(run -> !run.rows().isEmpty());
    }

    List<Run> shown() {
        return Stream.of(
                        of(Scenario.ZONES),
                        of(Scenario.BURST),
                        peak(),
                        named(Run.TLS_COST),
                        of(Scenario.SERVICE_RATES),
                        of(Scenario.SERVICE_SNAPSHOTS),
                        of(Scenario.SERVICE_RESTORE),
                        of(Scenario.READS),
                        named(Run.REMOTE),
                        named(Run.GROUPS),
                        of(Scenario.HUGE_COMMANDS),
                        of(Scenario.LARGEST_COMMAND),
                        named(Run.LARGE_WITH_PEERS),
                        of(Scenario.FAILOVER),
                        of(Scenario.GROUP_CREATION),
                        of(Scenario.HOST_STARTUP),
                        of(Scenario.IDLE_HOSTS))
                .flatMap(Optional::stream)
                .toList();
    }

    List<Origin> origins() {
        return shown().stream().map(Run::origin).distinct().toList();
    }

    boolean haveOneOrigin() {
        return origins().size() == 1 && origins().get(0).hasCommit();
    }

    private Optional<Run> peak() {
        return named("cluster tls").or(() -> named("cluster"));
    }
}
