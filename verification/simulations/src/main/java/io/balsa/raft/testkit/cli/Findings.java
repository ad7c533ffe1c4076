package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.sweep.Failure;
import io.balsa.raft.testkit.world.RunResult;
import java.util.Locale;

/** Formats the results of runs. */
final class Findings {

    private Findings() {}

    /** Describes a failure and how to reproduce it. */
    static String of(Failure failure) {
        return String.format(
                Locale.ROOT,
                """
                VIOLATION in seed %d at event %d, after %.6f simulated s
                  %s
                  options: %s
                  %s
                  to read it:     %s replay --seed %d%s
                  to shrink it:   %s shrink --seed %d%s
                """,
                failure.seed(),
                failure.event(),
                failure.simulatedNanos() / 1e9,
                failure.violation().getMessage(),
                failure.plan(),
                VersionInfo.line(),
                VersionInfo.COMMAND,
                failure.seed(),
                PlanOption.textFor(failure.plan()),
                VersionInfo.COMMAND,
                failure.seed(),
                PlanOption.textFor(failure.plan()));
    }

    /** Describes a failed run of multi-group hosts. Such a run cannot be shrunk. */
    static String ofHosts(Failure failure, HostsOption hosts) {
        return String.format(
                Locale.ROOT,
                "VIOLATION in seed %d after %.6f simulated s%n  %s%n  to read it: %s replay%s --seed %d%n",
                failure.seed(),
                failure.simulatedNanos() / 1e9,
                failure.violation().getMessage(),
                VersionInfo.COMMAND,
                hosts.text(),
                failure.seed());
    }

    /** A one-line summary of a run. */
    static String line(RunResult result) {
        return String.format(
                Locale.ROOT,
                "seed %d: hash %016x, %d events, %.3f simulated s, %d strikes, %d crashes, %d operations, %s; %s",
                result.plan().seed(),
                result.hash(),
                result.events(),
                result.simulatedNanos() / 1e9,
                result.scheduledFaults(),
                result.crashes(),
                result.outcomes().all(),
                result.violation().map(Throwable::getMessage).orElse("passed"),
                result.coverage().line());
    }
}
