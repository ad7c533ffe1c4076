package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.measure.Calibrator;
import io.balsa.raft.benchmarks.measure.MachineCalibrator;
import io.balsa.raft.benchmarks.node.Peers;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.support.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** How the processes under test are started, and where the result goes. */
final class ProcessOptions {

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory for temporary files (several gigabytes).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--sync-delay",
            paramLabel = "TIME",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Delay each sync to simulate a slow disk, for example 1ms.")
    private Duration syncDelay = Duration.ZERO;

    @Option(
            names = "--jvm",
            paramLabel = "FLAGS",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Flags for all processes under test; {name} becomes balsa-1, null-3, ...")
    private String jvm = "";

    @Option(
            names = "--json",
            converter = OutputFile.class,
            paramLabel = "FILE",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Write every round, medians and ratios.")
    private Optional<Path> json = Optional.empty();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /** Refuses a subject that cannot run with this jar and these options. */
    void check(Subject subject) {
        if (subject.isOtherLibrary() && !syncDelay.isZero()) {
            throw new ParameterException(spec.commandLine(), "--sync-delay cannot delay the syncs of " + subject);
        }
        if (subject.isOtherLibrary() && Peers.find().isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), subject + " needs benchmarks/peers/target/peers.jar; build it with -Ppeers");
        }
    }

    /**
     * Prints the conditions of the measurement, and returns them for the report.
     *
     * @param group any of the measured groups
     * @param work a description of the workload
     */
    Map<String, Object> state(ProcessGroup group, String work) throws IOException {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("command", spec.name());
        facts.put("machine", group.facts());
        // Set by scripts/benchmark, which built the jar.
        Optional.ofNullable(System.getenv("BENCHMARK_COMMIT")).ifPresent(commit -> facts.put("commit", commit));
        Optional.ofNullable(System.getenv("BENCHMARK_BUILT")).ifPresent(built -> facts.put("built", built));
        facts.put("work", work);
        Network.current().ifPresent(network -> facts.put("network", network.profile()));
        facts.put("sync delay", syncDelay.toNanos() / 1000 + " us");
        facts.put("flags", jvm.isBlank() ? "none" : jvm);
        facts.forEach((name, fact) -> System.out.println(name + ": " + fact));
        return facts;
    }

    Calibrator calibrator() {
        return new MachineCalibrator(dir);
    }

    Path dir() {
        return dir;
    }

    Duration syncDelay() {
        return syncDelay;
    }

    List<String> jvm() {
        return jvm.isBlank() ? List.of() : List.of(jvm.strip().split(" +", -1));
    }

    Optional<Path> json() {
        return json;
    }
}
