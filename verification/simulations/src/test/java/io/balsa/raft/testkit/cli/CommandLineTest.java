package io.balsa.raft.testkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.sweep.Failure;
import io.balsa.raft.testkit.sweep.SweepResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("CommandLineTest: The command line")
@Tag("long")
class CommandLineTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return TestkitMain.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(args);
    }

    private List<String> lines() {
        return out.toString().lines().toList();
    }

    @Test
    @DisplayName("sweeps, prints the counters, and ends with a summary line")
    void sweeps() {
        int exitCode = run("sweep", "--from", "40", "--count", "6", "--threads", "2", "--verbose");

        String last = lines().get(lines().size() - 1);
        assertThat(last)
                .matches(
                        "(PASSED|SHORT): 6 seeds: \\d+ simulated s, \\d+ per wall second, \\d+ per wall second and core;"
                                + " \\d+\\.\\d client operations per simulated s, \\d+ events per wall second;"
                                + " \\d+ faults, \\d+ elections won, \\d+ crashes, \\d+ snapshots,"
                                + " \\d+ changes of the membership, \\d+ transfers, 0 violations");
        assertThat(exitCode).isEqualTo(last.startsWith("PASSED") ? 0 : 2);
        assertThat(lines().get(0)).contains("sweep --from 40 --count 6");
        assertThat(lines()).anyMatch(line -> line.startsWith("seed 45: hash "));
        assertThat(out.toString()).contains("not simulated").contains("elections won");
    }

    @Test
    @DisplayName("runs hosts with embedded clients if asked, as the tests do")
    void embeddedClients() {
        assertThat(run("replay", "--hosts", "--embedded-clients", "--seed", "1"))
                .isZero();
        assertThat(run("replay", "--embedded-clients", "--seed", "1")).isEqualTo(2);

        assertThat(lines()).endsWith(Findings.line(HostRun.run(1)));
        assertThat(err.toString()).contains("--embedded-clients needs --hosts");
    }

    @Test
    @DisplayName("sweeps and replays multi-group hosts")
    void hosts() {
        assertThat(run("sweep", "--hosts", "--from", "1", "--count", "1")).isZero();
        assertThat(run("replay", "--hosts", "--seed", "1")).isZero();
        assertThat(run("replay", "--hosts", "--seed", "1", "--mermaid")).isEqualTo(2);

        assertThat(out.toString()).contains("--count 1 --hosts", "replicas quiesced", "group 1 on host");
    }

    @Test
    @DisplayName("starts a sweep at a random seed, and prints it")
    void picksARandomFirstSeed() {
        run("sweep", "--count", "1");

        assertThat(lines().get(0)).matches("1 seeds from \\d+ on, on \\d+ threads \\(sweep --from \\d+ --count 1\\)");
    }

    @Test
    @DisplayName("runs one seed, with the same result each time")
    void runs() {
        assertThat(run("run", "--seed", "7")).isZero();
        String first = lines().get(1);
        assertThat(run("run", "--seed", "7")).isZero();

        assertThat(first).matches("seed 7: hash [0-9a-f]{16}, \\d+ events, .* passed; .*");
        assertThat(lines().get(3)).isEqualTo(first);
    }

    @Test
    @DisplayName("prints the trace of a run, with messages only on request")
    void replays() {
        assertThat(run("replay", "--seed", "7")).isZero();
        assertThat(out.toString())
                .contains("LEADS in term")
                .contains("clients    propose '")
                .contains("is acknowledged at")
                .contains("the core is")
                .doesNotContain("hears AppendEntries");

        assertThat(run("replay", "--seed", "7", "--messages")).isZero();
        assertThat(out.toString()).contains("hears AppendEntries[");
    }

    @Test
    @DisplayName("draws the end of a run as a sequence diagram")
    void printsADiagram() {
        assertThat(run("replay", "--seed", "7", "--mermaid", "--last", "20")).isZero();

        assertThat(lines()).startsWith("sequenceDiagram").anyMatch(line -> line.matches(" +S\\d->>S\\d: [0-9.]+ .*"));
        assertThat(lines()).filteredOn(line -> !line.contains("participant")).hasSize(21);
    }

    @Test
    @DisplayName("replays a scenario file, or reports its invalid line")
    void replaysAFile(@TempDir Path folder) throws IOException {
        Path good = Files.writeString(folder.resolve("good.scenario"), "seed = 1\nchaos = 2\n");
        Path bad = Files.writeString(folder.resolve("bad.scenario"), "seed = 1\nchaos = soon\n");

        assertThat(run("replay", good.toString())).isZero();
        assertThat(run("replay", bad.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("bad.scenario, line 2, 'chaos = soon'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF"})
    @DisplayName("reads a scenario in UTF-8, with or without a byte order mark")
    void readsUtf8(String mark, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("a.scenario"), mark + "seed = 17\r\n# f\u00fcr\r\n");

        assertThat(ReplayCommand.read(file).plan().seed()).isEqualTo(17);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "ISO-8859-1"})
    @DisplayName("refuses a scenario in another encoding, and names the remedy")
    void refusesOtherEncodings(Charset charset, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("a.scenario"), "seed = 17\r\n# f\u00fcr\r\n", charset);

        assertThat(run("replay", file.toString())).isEqualTo(2);

        assertThat(err.toString()).contains(file + " is not valid UTF-8; save it as UTF-8");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF", " \n\n", "# seed = 1\n", "expects = S1\n"})
    @DisplayName("refuses an empty scenario")
    void refusesAnEmptyScenario(String text, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("empty.scenario"), text);

        assertThat(run("replay", file.toString())).isEqualTo(2);

        assertThat(err.toString()).contains("empty.scenario", "'seed = N' is missing");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    @DisplayName("has nothing to shrink in a seed that passes")
    void doesNotShrinkAPassingRun(@TempDir Path folder) {
        Path file = folder.resolve("none.scenario");

        assertThat(run("shrink", "--seed", "7", "--out", file.toString())).isZero();

        assertThat(lines()).containsExactly("seed 7 passes: there is nothing to shrink");
        assertThat(file).doesNotExist();
    }

    @Test
    @DisplayName("reports everything needed to reproduce a failure")
    void reportsFailures() {
        Failure failure = new Failure(Plan.of(12), 345, 6_000_000_000L, new Violation("S1", "two leaders"));

        assertThat(Findings.of(failure))
                .contains("seed 12 at event 345, after 6.000000 simulated s")
                .contains("S1: two leaders")
                .contains(Plan.of(12).toString())
                .contains("Java " + Runtime.version())
                .contains("replay --seed 12")
                .contains("shrink --seed 12");
    }

    @Test
    @DisplayName("shows progress in one updating line on a terminal, otherwise every ten seconds")
    void showsProgress() {
        var result = new SweepResult(
                5,
                new SweepResult.Volume(
                        /* simulatedNanos= */ 9_000_000_000L,
                        /* events= */ 1,
                        /* operations= */ 1,
                        /* scheduledFaults= */ 1,
                        /* crashes= */ 1),
                new Coverage(),
                List.of(),
                11_000_000_000L,
                1);

        Progress onTerminal = new Progress(new PrintWriter(err), 10, /* terminal= */ true);
        onTerminal.show(result);
        onTerminal.clear();
        assertThat(err.toString()).isEqualTo("\r\033[K5 of 10 seeds, 11 s, 0 violations, 1 simulated s per s\r\033[K");

        Progress inAFile = new Progress(new PrintWriter(out), 10, /* terminal= */ false);
        inAFile.show(result);
        inAFile.show(result);
        assertThat(lines()).containsExactly("5 of 10 seeds, 11 s, 0 violations, 1 simulated s per s");
    }

    @ParameterizedTest(name = "simulate {0}")
    @ValueSource(strings = {"", "fly", "run", "run --seed x", "sweep --count 0", "replay", "replay nowhere.scenario"})
    @DisplayName("rejects invalid arguments with exit code 2")
    void rejectsInvalidArguments(String arguments) {
        assertThat(run(arguments.isEmpty() ? new String[0] : arguments.split(" ", -1)))
                .isEqualTo(2);
        assertThat(err.toString()).startsWith("simulate: ");
    }

    @ParameterizedTest(name = "simulate {0} --help")
    @ValueSource(strings = {"sweep", "run", "replay", "shrink"})
    @DisplayName("prints help that explains the exit codes")
    void printsHelp(String command) {
        assertThat(run(command, "--help")).isZero();
        assertThat(out.toString()).contains("Exit codes:").contains("an invariant was violated");
    }

    @Test
    @DisplayName("runs self-managed clusters, but not on hosts")
    void runsSelfManagedClusters() {
        assertThat(run("sweep", "--self-managed", "--from", "1", "--count", "1"))
                .isZero();
        assertThat(run("replay", "--self-managed", "--seed", "1")).isZero();
        assertThat(run("sweep", "--self-managed", "--hosts")).isEqualTo(2);

        assertThat(out.toString()).contains("--count 1 --self-managed", "silent voters replaced", "voters wanted");
    }

    @Test
    @DisplayName("runs clusters with a witness, but neither on hosts nor self-managed")
    void runsClustersWithAWitness() {
        assertThat(run("sweep", "--witness", "--from", "4", "--count", "1")).isZero();
        assertThat(run("sweep", "--witness", "--hosts")).isEqualTo(2);
        assertThat(run("sweep", "--witness", "--self-managed")).isEqualTo(2);

        assertThat(out.toString()).contains("--count 1 --witness", "floors delivered");
    }
}
