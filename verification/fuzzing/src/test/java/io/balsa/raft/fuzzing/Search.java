package io.balsa.raft.fuzzing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One run of Jazzer on a family, in a process of its own. It starts from the targets' seeds, never from stored findings.
 *
 * @param directory a new directory for the corpus, the log and the findings
 */
record Search(Family family, Path directory) {

    static final String FINDINGS = "findings";
    static final String SUMMARY = "summary.txt";

    /** The longest that a parser may take for one input. It allows for a busy machine. */
    static final int TIMEOUT_SECONDS = 20;

    private static final int MAX_INPUT_BYTES = 8 << 10;
    private static final String ONLY_TARGET = System.getProperty("fuzz.target", "");

    /** The family's targets, or only the one that {@code fuzz.target} names. */
    static List<Target<?>> targetsOf(Family family) {
        List<Target<?>> targets = family.targets().stream()
                .filter(target -> ONLY_TARGET.isEmpty() || target.name().equals(ONLY_TARGET))
                .toList();
        Target.require(!targets.isEmpty(), "the family " + family + " has no target " + ONLY_TARGET);
        return targets;
    }

    /** Classes in this directory replace those of the build. */
    Path patchedClasses() {
        return directory.resolve("classes").toAbsolutePath();
    }

    /** Returns the findings' files, each in a directory with its target's name. */
    List<Path> run(long seed, Duration duration, int maxFindings) throws IOException {
        List<Target<?>> targets = targetsOf(family);
        writeCorpus(targets);
        Path fatal = Files.createDirectories(directory.resolve("fatal"));
        Path findings = Files.createDirectories(directory.resolve(FINDINGS));
        int exitCode;
        try (ChildProcess jazzer = Launcher.jdkTool("java")
                .with(arguments(seed, duration, maxFindings))
                .workingDirectory(directory)
                .start(directory, "jazzer")) {
            exitCode = jazzer.result(duration.plusMinutes(5)).exitCode();
        }
        for (Path file : Directories.filesBelow(fatal)) { // an input that ended the process, for example by a timeout
            byte[] data = Files.readAllBytes(file);
            Target<?> target = targets.get(Recipe.target(data, targets.size()));
            write(findings.resolve(target.name()).resolve(file.getFileName()), Recipe.input(data, target));
        }
        List<Path> found = Directories.filesBelow(findings);
        assertThat(exitCode == 0 || !found.isEmpty())
                .as("Jazzer runs; see jazzer.log and jazzer.out in %s", directory)
                .isTrue();
        return found;
    }

    /** How many inputs each target ran and accepted. */
    String summary() throws IOException {
        return Files.readString(directory.resolve(SUMMARY));
    }

    private void writeCorpus(List<Target<?>> targets) throws IOException {
        int count = 0;
        for (int i = 0; i < targets.size(); i++) {
            for (byte[] recipe : Recipe.forSeeds(i, targets.get(i).seeds())) {
                assertThat(recipe.length).as("a seed of %s", targets.get(i)).isLessThan(MAX_INPUT_BYTES);
                write(directory.resolve("corpus").resolve("seed-" + count++), recipe);
            }
        }
    }

    private List<String> arguments(long seed, Duration duration, int maxFindings) {
        return List.of(
                "-ea",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:-OmitStackTraceInFastThrow",
                "-Dfuzz.family=" + family,
                "-Dfuzz.target=" + ONLY_TARGET,
                "-Dfuzz.findings=" + maxFindings,
                "-cp",
                patchedClasses() + File.pathSeparator + System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + SearchProcess.class.getName(),
                "--instrumentation_includes=io.balsa.**",
                "--instrumentation_excludes=io.balsa.raft.fuzzing.**",
                "--custom_hook_includes=io.balsa.**",
                "--custom_hook_excludes=io.balsa.raft.fuzzing.**",
                // This hook allocates for each character that a pattern tests, which would count as the parser's.
                "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.RegexRoadblocks",
                "-entropic_scale_per_exec_time=1", // or the slowest inputs would take most of the time
                "-seed=" + (1 + Math.floorMod(seed, Integer.MAX_VALUE)), // 0 would mean a random seed
                "-max_total_time=" + duration.toSeconds(),
                "-timeout=" + TIMEOUT_SECONDS,
                "-report_slow_units=" + TIMEOUT_SECONDS,
                "-max_len=" + MAX_INPUT_BYTES,
                "-len_control=20",
                "-keep_seed=1", // even those that add no coverage, like an edit that changes nothing
                "-artifact_prefix=fatal/",
                "corpus");
    }

    static void write(Path file, byte[] bytes) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }
}
