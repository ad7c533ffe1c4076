package io.balsa.raft.benchmarks.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.RateCurve;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

@DisplayName("PageTest: The performance page")
final class PageTest {

    private static final List<String> PAGES = List.of(PageCommand.PAGE, PageCommand.TABLES, PageCommand.README);

    private static final String MEDIANS = """
            {"command": "cluster", "machine": "2 cores", "work": "5 rounds", "sync delay": "0 us", "ratiosTo": "null", "medians": [
              {"subject": "null", "load": "async", "concurrency": 1024, "commits/s": 200000, "p50 us": 900, "p99 us": 2000},
              {"subject": "balsa", "load": "async", "concurrency": 1024, "commits/s": 123456, "p50 us": 1234, "p99 us": 9000,
               "payloadBytes": 256, "CPU s/million commits": 2.5, "bytes allocated/commit, leader": 820.4, "max us": 1,
               "bytes allocated/commit, all": 2000},
              {"subject": "balsa@old", "load": "async", "concurrency": 1024, "commits/s": 5, "p50 us": 5, "p99 us": 5},
              {"subject": "balsa-growing", "load": "async", "concurrency": 1024, "commits/s": 90000, "p50 us": 1800, "p99 us": 9000},
              {"subject": "ratis", "load": "async", "concurrency": 1024, "commits/s": 30000, "p50 us": 2700, "p99 us": 9000},
              {"subject": "null", "load": "async", "concurrency": 1, "commits/s": 2000, "p50 us": 100, "p99 us": 200},
              {"subject": "balsa", "load": "async", "concurrency": 1, "commits/s": 1000, "p50 us": 1000, "p99 us": 2000}],
            """;

    private static final String RESULT = MEDIANS + "\"rounds\": ["
            + rounds("null", 1024, 50_000, 190_000, 200_000, 210_001, 800_000)
            + rounds("balsa", 1024, 100_000, 123_456, 300_000)
            + rounds("balsa-growing", 1024, 90_000)
            + rounds("ratis", 1024, 30_000)
            + rounds("null", 1, 1900, 2000, 2100)
            + rounds("balsa", 1, 900, 1100).replace("1100", "1100, \"failed tries\": 1.0")
            + "{\"subject\": \"balsa\", \"load\": \"async\", \"concurrency\": 1, \"live heap MiB\": 9}]}";

    private static final String GROUPS = """
            {"command": "groups", "machine": "2 cores", "work": "3 rounds", "creation": {
              "medians": [{"subject": "groups", "groups": 3000, "all have leaders ms": 9500, "all created ms": 4100}],
              "rounds": [{"subject": "groups", "groups": 3000, "all have leaders ms": 9500, "CPU calibration ms": 20}]}, "failover": {
              "medians": [{"subject": "groups", "groups": 3000, "signal": "KILL", "all have leaders ms": 1200, "leaders lost": 1000}],
              "rounds": [
                {"subject": "groups", "groups": 3000, "signal": "KILL", "all have leaders ms": 1100, "CPU calibration ms": 20},
                {"subject": "groups", "groups": 3000, "signal": "KILL", "all have leaders ms": 1300, "CPU calibration ms": 21},
                {"subject": "groups", "groups": 3000, "signal": "STOP", "all have leaders ms": 9000, "CPU calibration ms": 20}]}}
            """;

    private static final String SLOW_LEADER = """
            {"command": "overload", "machine": "2 cores", "work": "1 round", "slow-leader": {
              "medians": [{"subject": "balsa", "useful commits/s": 49}, {"subject": "sofa-jraft", "useful commits/s": 20}],
              "rounds": [
                {"subject": "balsa", "useful commits/s": 49, "CPU calibration ms": 20},
                {"subject": "sofa-jraft", "useful commits/s": 20, "CPU calibration ms": 20}]}}
            """;

    @TempDir
    private Path root;

    private Path docs;

    private static String rounds(String subject, int concurrency, int... rates) {
        return IntStream.of(rates)
                .mapToObj(rate -> "{\"subject\": \"" + subject + "\", \"load\": \"async\", \"concurrency\": "
                        + concurrency + ", \"commits/s\": " + rate + ", \"CPU calibration ms\": 20},")
                .collect(Collectors.joining());
    }

    @BeforeEach
    void writePages() throws IOException {
        docs = root.resolve(PageCommand.DOCS);
        for (String page : PAGES) {
            Files.createDirectories(root.resolve(page).getParent());
            Files.writeString(
                    root.resolve(page), "above\n" + PageCommand.BEGIN + "\nstale\n" + PageCommand.END + "\nbelow\n");
        }
    }

    @Test
    @DisplayName("shows the committed results, and no others")
    void committed() throws IOException {
        Path real = Path.of("..");

        assertCurrent(real);
        assertThat(PageCommand.generate(real, List.of()).keySet())
                .containsAll(PAGES.stream().map(real::resolve).toList());
    }

    @Test
    @DisplayName("stores only results that name the commit they measured")
    void attributed() throws IOException {
        List<Run> runs = Run.read(Path.of("..", "docs", "reference", "performance.json"));

        assertThat(runs)
                .isNotEmpty()
                .allSatisfy(run ->
                        assertThat(run.origin().commit()).as(run.command()).matches("[0-9a-f]{8,}"));
    }

    @Test
    @DisplayName("gets tables and a chart that its data file reproduces")
    void generated() throws IOException {
        Path result = Files.writeString(docs.resolve("run.json"), RESULT);
        Path groups = Files.writeString(docs.resolve("groups.json"), GROUPS);

        int exitCode = new CommandLine(new PageCommand())
                .execute("--root", root.toString(), result.toString(), groups.toString());

        assertThat(exitCode).isZero();
        assertThat(read(PageCommand.PAGE))
                .startsWith("above\n")
                .endsWith("\nbelow\n")
                .contains("fastest other library is 3.00 at 1,024 outstanding.", "(performance.svg)")
                .doesNotContain("stale", "90,000", "|");
        assertThat(read(PageCommand.TABLES))
                .startsWith("above\n")
                .endsWith("\nbelow\n")
                .containsSubsequence(
                        "## Peak rate",
                        "| Commits/s (range of rounds) | 1,024 outstanding | 1 outstanding |",
                        "| `balsa` | 123,000 (100,000–300,000) | 1,000 (900–1,100; failed tries: 1) |",
                        "| Creating 3,000 groups until all have leaders, in ms | 9,500 (one round) |",
                        "- Idle groups: 3 rounds.")
                .doesNotContain("stale", "@old", "across zones", "Remote client");
        assertThat(Files.readString(docs.resolve("performance.svg")))
                .as("the baseline's median is a quarter of its fastest round, which ends the scale")
                .contains("d='M150 80H211'", "d='M165 80H395'");
        assertThat(stored("groups failover").rows().get(0).highest()).isEqualTo(1300);
        assertCurrent(root);
    }

    @ParameterizedTest(name = "{2}")
    @DisplayName("refuses results that it would misrepresent")
    @CsvSource({
        "'\"0 us', '\"1000 us', --sync-delay",
        "'\"sync delay', '\"network', no section",
        "256, 16, --payload",
        "ratiosTo, x, baseline",
        "async, blocking, async load",
        "], '', not a benchmark result"
    })
    void refused(String from, String to, String message) throws IOException {
        Path result = Files.writeString(docs.resolve("run.json"), RESULT.replace(from, to));

        assertThatThrownBy(() -> PageCommand.generate(root, List.of(result)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest(name = "{2}")
    @DisplayName("refuses an unsteady run, says why, and writes nothing")
    @CsvSource(delimiter = '|', textBlock = """
            "failed tries"           | "disturbed"              | balsa (async, 1): 1 of its rounds stayed disturbed
            "CPU calibration ms": 21 | "disturbed": 1           | groups (groups 3,000, signal KILL): 1 of its rounds
            210001                   | 285000                   | null (async, 1,024): the baseline's rounds spread by a factor of 1.50
            "commits/s": 1900        | "max us": 1              | null (async, 1): the baseline needs at least 3 rounds
            "ratiosTo"               | "failed subjects": {"ratis": ""}, "ratiosTo" | ratis: it failed
            CPU calibration ms       | max us                   | no calibration
            """)
    void unsteady(String from, String to, String message) throws IOException {
        Path result = Files.writeString(docs.resolve("run.json"), RESULT.replace(from, to));
        Path groups = Files.writeString(docs.resolve("groups.json"), GROUPS.replace(from, to));
        StringWriter errors = new StringWriter();

        int exitCode = new CommandLine(new PageCommand())
                .setErr(new PrintWriter(errors))
                .execute("--root", root.toString(), result.toString(), groups.toString());

        assertThat(exitCode).isEqualTo(1);
        assertThat(errors.toString()).contains("Nothing was written", message);
        assertThat(PAGES).allSatisfy(page -> assertThat(read(page)).contains("stale"));
        assertThat(docs.resolve("performance.json")).doesNotExist();
        assertThat(docs.resolve("performance.svg")).doesNotExist();
    }

    @Test
    @DisplayName("ignores disturbed rounds if three others remain, and says so")
    void disturbedRound() throws IOException {
        Path result = Files.writeString(
                docs.resolve("run.json"), RESULT.replaceAll("(50000|800000),", "$1, \"disturbed\": 1,"));

        Map<Path, String> files = PageCommand.generate(root, List.of(result));

        assertThat(files.get(root.resolve(PageCommand.TABLES))).contains("(190,000–210,000; disturbed: 2)");
    }

    @Test
    @DisplayName("with --partial omits what is unsteady or failed, and names it")
    void partial() throws IOException {
        Path result = Files.writeString(
                docs.resolve("run.json"),
                RESULT.replace("\"commits/s\": 2100,", "\"commits/s\": 4000,")
                        .replace("\"ratiosTo\"", "\"failed subjects\": {\"ratis\": \"it exited\"}, \"ratiosTo\""));
        Path groups = Files.writeString(
                docs.resolve("groups.json"), GROUPS.replace("\"CPU calibration ms\": 21", "\"disturbed\": 1"));

        int exitCode = new CommandLine(new PageCommand())
                .setErr(new PrintWriter(new StringWriter()))
                .execute("--partial", "--root", root.toString(), result.toString(), groups.toString());

        assertThat(exitCode).isZero();
        assertThat(markdown())
                .contains("| `balsa` | 123,000 ", "Omitted: ratis: it failed", "Omitted: null (async, 1): ")
                .doesNotContain("| 1 outstanding |", "`ratis`", "fastest other library");
        assertThat(stored("groups failover").rows()).isEmpty();
        assertThat(stored("groups failover").omitted().get(0)).startsWith("groups (groups 3,000, signal KILL): ");
        assertCurrent(root);
    }

    @Test
    @DisplayName("with --add keeps the stored results, and replaces only those of the same command")
    void added() throws IOException {
        Path result = Files.writeString(docs.resolve("run.json"), RESULT);
        Path first = Files.writeString(docs.resolve("first.json"), SLOW_LEADER.replace("49", "48"));
        Path second = Files.writeString(docs.resolve("second.json"), SLOW_LEADER);
        assertThat(page(result.toString())).isZero();

        assertThat(page("--add", first.toString())).isZero();
        assertThat(page("--add", second.toString())).isZero();

        assertThat(markdown()).contains("| `null` | 200,000 ");
        assertThat(stored("overload slow-leader").rows())
                .extracting(row -> row.value(Run.USEFUL))
                .containsExactly(49.0, 20.0);
        assertCurrent(root);
    }

    @Test
    @DisplayName("with --add replaces the runs with TLS, large commands and virtual threads separately")
    void variants() throws IOException {
        String tls = RESULT.replaceAll("(balsa|growing|ratis)\"", "$1-tls\"");
        String large = RESULT.replace("\"payloadBytes\": 256,", "")
                .replace(": 1024,", ": 16, \"payloadBytes\": 4096,")
                .replace("\"concurrency\": 1,", "\"concurrency\": 16, \"payloadBytes\": 65536,");
        assertThat(page(file(RESULT))).isZero();

        for (String result : List.of(tls.replace("123456", "177000"), large, RESULT.replace("async", "virtual"), tls)) {
            assertThat(page("--add", file(result))).isZero();
        }

        assertThat(Run.read(docs.resolve("performance.json")))
                .extracting(Run::command)
                .containsExactly("cluster", "cluster tls", "cluster large", "cluster virtual");
        assertThat(stored("cluster large").settings()).containsExactly("async, 16, 4 KiB", "async, 16, 64 KiB");
        assertThat(markdown())
                .contains("| `balsa-tls` | 123,000 ", "| `null` | 781 (195–3,130) | 125 (119–131) |")
                .doesNotContain("177,000");
        assertCurrent(root);
    }

    @Test
    @DisplayName("stores the curve of a cold start")
    void coldStart() throws IOException {
        RateCurve curve = new RateCurve();
        curve.add(5, 0);
        curve.add(30, 25 * 4000);
        Map<String, Object> row = new HashMap<>(curve.values());
        row.putAll(Map.of("subject", "balsa-tls", "concurrency", 64, "CPU calibration ms", 20));
        String cold = file(JsonMapper.shared()
                .writeValueAsString(Map.of(
                        "command",
                        "cold-start",
                        "machine",
                        "2 cores",
                        "work",
                        "1 round",
                        "medians",
                        List.of(row),
                        "rounds",
                        List.of(row))));

        assertThat(page(file(RESULT), cold)).isZero();

        assertThat(stored("cold-start").rows().get(0).value(RateCurve.point(30)))
                .isEqualTo(4000);
        assertCurrent(root);
    }

    @Test
    @DisplayName("plots useful commits also where there are none, and removes the plot with its results")
    void overload() throws IOException {
        List<Map<String, Object>> rows = List.of(
                Map.of("subject", "balsa", "rate", 1000, Run.USEFUL, 0, "CPU calibration ms", 20),
                Map.of("subject", "balsa", "rate", 100, Run.USEFUL, 100, "CPU calibration ms", 20));
        Map<String, Object> part = Map.of("medians", rows, "rounds", rows);
        Map<String, Object> run =
                Map.of("command", "overload", "machine", "", "work", "", "burst", part, "slow-leader", part);

        assertThat(page(file(RESULT), file(JsonMapper.shared().writeValueAsString(run))))
                .isZero();

        assertThat(markdown()).containsSubsequence("When 1,000 commands/s", "completes 0 a", Chart.OVERLOAD.file());
        assertThat(docs.resolve(Chart.OVERLOAD.file())).content().contains("d='M150 80H150'", "d='M475 80H720'");
        assertCurrent(root);
        assertThat(page(file(RESULT))).isZero();
        assertThat(docs.resolve(Chart.OVERLOAD.file())).doesNotExist();
    }

    @Test
    @DisplayName("shows a run on an emulated network beside the one on loopback")
    void network() throws IOException {
        assertThat(page(file(RESULT))).isZero();
        String zones = RESULT.replace("\"work\"", "\"network\": \"zones\", \"work\"")
                .replace("async", "poisson")
                .replace("concurrency", "rate")
                .replace("2700", "500000")
                .replace("\"CPU calibration ms\"", "\"p50 us\": 900, \"CPU calibration ms\"");

        assertThat(page("--add", file(zones))).isZero();

        assertThat(markdown())
                .containsSubsequence("## Latency across zones", "| `balsa` | 1.23 / 9 | 1 / 2 |", "## Peak rate");
        assertThat(docs.resolve(Chart.ZONES.file())).content().containsSubsequence("off the scale", ">500<");
        assertCurrent(root);
    }

    @Test
    @DisplayName("compares the latency across zones with the fastest other library's")
    void zonesRatio() throws IOException {
        String zones = RESULT.replace("\"work\"", "\"network\": \"zones\", \"work\"")
                .replace("async", "poisson")
                .replace("concurrency", "rate")
                .replace("\"CPU calibration ms\"", "\"p50 us\": 900, \"CPU calibration ms\"");

        assertThat(page(file(RESULT), file(zones))).isZero();

        assertThat(read(PageCommand.PAGE)).contains("At 1,024 commands/s, Balsa's median commit takes 46% of the time");
    }

    @Test
    @DisplayName("names the commit and machine that its sections share, whatever else is stored")
    void oneOrigin() throws IOException {
        assertThat(page(file(stamped(RESULT)), file(stamped(GROUPS)), file(SLOW_LEADER)))
                .isZero();

        assertThat(markdown())
                .contains("All results down to the conditions come from commit `abc123` (built today), on 2 cores.")
                .doesNotContain("different runs");
        assertCurrent(root);
    }

    @ParameterizedTest(name = "{1}")
    @DisplayName("warns if a section has another commit, build or machine, or no commit")
    @CsvSource({"abc123, def456", "today, yesterday", "2 cores, 4 cores", "commit, unrecorded"})
    void severalOrigins(String from, String to) throws IOException {
        assertThat(page(file(stamped(RESULT)), file(stamped(GROUPS).replace(from, to))))
                .isZero();

        assertThat(markdown()).contains("different runs", to).doesNotContain("All results");
    }

    @Test
    @DisplayName("gives the cost of TLS from interleaved subjects, and says if their rounds overlap")
    void tlsInOneRun() throws IOException {
        Map<String, Object> both = threeRoundsOf(List.of(
                Map.of("subject", "balsa-tls", "concurrency", 1, Run.RATE, 2000),
                Map.of("subject", "balsa", "concurrency", 1, Run.RATE, 2000),
                Map.of("subject", "balsa-tls", "concurrency", 64, Run.RATE, 73_000),
                Map.of("subject", "balsa", "concurrency", 64, Run.RATE, 100_000)));
        both.put("ratiosTo", "balsa");
        assertThat(page(file(RESULT.replace("growing", "growing-tls")))).isZero();

        assertThat(page("--add", runFile("cluster", both))).isZero();

        assertThat(markdown())
                .containsSubsequence(
                        "in plaintext is 1.00 at 1 outstanding (the rounds overlap) and 0.73 at 64 outstanding.",
                        "| `balsa-growing-tls` | 90,000 ",
                        "## The cost of TLS",
                        "| `balsa-tls` | 2,000 (2,000–2,000) | 73,000 ");
        assertCurrent(root);
    }

    @Test
    @DisplayName("derives no cost of TLS from two runs")
    void tlsInTwoRuns() throws IOException {
        assertThat(page(file(RESULT), file(RESULT.replace("growing", "growing-tls"))))
                .isZero();

        assertThat(markdown()).contains("`balsa-growing-tls`").doesNotContain("**TLS.**", "The cost of TLS");
    }

    @Test
    @DisplayName("compares reads with SOFAJRaft's of the same policy, also where Balsa is slower")
    void reads() throws IOException {
        Map<String, Object> reads = threeRoundsOf(List.of(
                Map.of("subject", "balsa", "policy", "linearizable", "concurrency", 64, Run.READ_RATE, 300),
                Map.of("subject", "sofa-jraft", "policy", "linearizable", "concurrency", 64, Run.READ_RATE, 200),
                Map.of("subject", "balsa", "policy", "lease", "concurrency", 64, Run.READ_RATE, 400),
                Map.of("subject", "sofa-jraft", "policy", "lease", "concurrency", 64, Run.READ_RATE, 800)));

        assertThat(page(file(RESULT), runFile("reads", reads))).isZero();

        assertThat(markdown())
                .containsSubsequence(
                        "For linearizable reads, the ratio to SOFAJRaft is 1.50 at 64 outstanding.",
                        "For lease reads, the ratio to SOFAJRaft is 0.50 at 64 outstanding.",
                        "| lease, 64 outstanding | 400 (400–400) | 800 (800–800) |");
        assertCurrent(root);
    }

    @ParameterizedTest(name = "{1}")
    @DisplayName("shows the service beside raw bytes at each size, with its failures")
    @CsvSource({"500, restored 500 rows in 1.5 s", "0, failed to restore 500 rows"})
    void service(int rowsRestored, String outcome) throws IOException {
        assertThat(page(file(RESULT), serviceFile(rowsRestored))).isZero();

        assertThat(markdown())
                .containsSubsequence(
                        "typed JSON writes reach 25% with 10 rows and 50% with 500 rows.",
                        "| raw bytes at the leader | 800 (800–800) | 300 (300–300) |",
                        "| typed linearizable reads at the leader |  | 900 (900–900) |",
                        "7 failed requests and 2 elections",
                        outcome);
        assertCurrent(root);
    }

    @Test
    @DisplayName("names a section's own commit and processor if the sections differ in them")
    void captions() throws IOException {
        String elsewhere = stamped(GROUPS).replace("abc123", "def456").replace("2 cores", "4 cores, Linux");

        assertThat(page(file(stamped(RESULT)), file(elsewhere))).isZero();

        assertThat(markdown())
                .containsSubsequence(
                        "## Peak rate", "Commit `abc123`, 2 cores.", "## Idle groups", "Commit `def456`, 4 cores.");
    }

    @Test
    @DisplayName("keeps a few busy groups apart from all, and compares many groups with SOFAJRaft")
    void manyGroups() throws IOException {
        assertThat(page(file(RESULT), manyGroupsFile())).isZero();

        assertThat(markdown())
                .containsSubsequence(
                        "1,000 active groups reach 10% of the rate of one group.",
                        "The ratio to SOFAJRaft is 20.00 at 100 groups, 1,024 outstanding.",
                        "| 100 groups, 1,024 outstanding | 200,000 (200,000–200,000) | 400,000 (400,000–400,000) | 10,000 ",
                        "| 1,000 groups, 1,024 outstanding | 40,000 ",
                        "| 16 busy of 1,000 groups, 1,024 outstanding | 150,000 ")
                .contains("Its logs grow");
        assertCurrent(root);
    }

    @Test
    @DisplayName("gives the rate of large commands in bytes, and the time of the largest")
    void largeCommands() throws IOException {
        Map<String, Object> huge = threeRoundsOf(List.of(
                Map.of("subject", "balsa", "concurrency", 1, "payloadBytes", 1 << 20, Run.RATE, 90),
                Map.of("subject", "balsa", "concurrency", 1, "payloadBytes", 64 << 20, Run.RATE, 2)));
        Map<String, Object> largest =
                threeRoundsOf(List.of(Map.of("subject", "balsa", "payloadBytes", 128 << 20, Run.APPLIED, 1.5)));

        assertThat(page(file(RESULT), runFile("cluster", huge), runFile("large", largest)))
                .isZero();

        assertThat(markdown())
                .containsSubsequence(
                        "| Commands of 1 MiB, 1 outstanding, in MiB/s | 90 (90–90) |",
                        "| Commands of 64 MiB, 1 outstanding, in MiB/s | 128 (128–128) |",
                        "| One command of 128 MiB until all nodes have applied it, in s | 1.5 (1.5–1.5) |");
        assertCurrent(root);
    }

    @Test
    @DisplayName("puts its main figures into the README, and says if a comparison is undecided")
    void readme() throws IOException {
        assertThat(page(file(RESULT.replace(": 30000,", ": 90000,")), serviceFile(500), failoverFile(Map.of())))
                .isZero();

        assertThat(read(PageCommand.README))
                .containsSubsequence(
                        "above\n",
                        "share 2 cores",
                        "**90,000 commits a second** of 256 bytes, with 1,024 outstanding.",
                        "Apache Ratis, commits 90,000 (the rounds overlap).",
                        "**200 JSON writes a second** in the tutorial's service, with 10 rows",
                        "**80 ms for failover** after `kill -9`, and 1,200 ms if",
                        "\nbelow\n")
                .doesNotContain("stale");
        assertCurrent(root);
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("keeps a figure from another machine or commit out of the README")
    @CsvSource({"machine, 4 cores", "commit, def456"})
    void readmeHasOneOrigin(String fact, String value) throws IOException {
        assertThat(page(file(RESULT), failoverFile(Map.of(fact, value)))).isZero();

        assertThat(read(PageCommand.README)).contains("commits a second").doesNotContain("failover");
        assertThat(read(PageCommand.PAGE)).contains("Commits resume 80 (80–80) ms after ");
    }

    @Test
    @DisplayName("keeps the peak rate of an older build out of the README")
    void readmeHasTheLatestBuild() throws IOException {
        Map<String, Object> later = Map.of("machine", "4 cores", "commit", "def456", "built", "2030-01-02 00:00 UTC");

        assertThat(page(file(stamped(RESULT).replace("today", "2030-01-01 23:59 UTC")), failoverFile(later)))
                .isZero();

        assertThat(read(PageCommand.README))
                .contains("share 4 cores", "**80 ms for failover**")
                .doesNotContain("commits a second");
        assertThat(read(PageCommand.PAGE)).contains("**Peak rate.**");
    }

    private String failoverFile(Map<String, Object> facts) throws IOException {
        Map<String, Object> failover = threeRoundsOf(List.of(
                Map.of("subject", "balsa", "signal", "KILL", "first commit ms", 80),
                Map.of("subject", "balsa", "signal", "STOP", "first commit ms", 1200)));
        failover.putAll(facts);
        return runFile("failover", failover);
    }

    private String serviceFile(int rowsRestored) throws IOException {
        Map<String, Object> rates = threeRoundsOf(List.of(
                serviceRow(10, Map.of("load", "bytes", Run.RATE, 800)),
                serviceRow(10, Map.of("load", "typed", Run.RATE, 200)),
                serviceRow(500, Map.of("load", "bytes", Run.RATE, 300)),
                serviceRow(500, Map.of("load", "typed", Run.RATE, 150)),
                serviceRow(500, Map.of("load", "reads", Run.READ_RATE, 900))));
        Map<String, Object> snapshots = threeRoundsOf(
                List.of(serviceRow(500, Map.of("slowest capture ms", 1, "failed requests", 7, "elections", 2))));
        Map<String, Object> restore =
                threeRoundsOf(List.of(serviceRow(500, Map.of("rows restored", rowsRestored, "restore ms", 1500))));
        return runFile("service", Map.of("rates", rates, "snapshots", snapshots, "restore", restore));
    }

    private static Map<String, Object> serviceRow(int rows, Map<String, Object> values) {
        Map<String, Object> row = new HashMap<>(values);
        row.putAll(Map.of("subject", "table", "rows", rows, "concurrency", 8));
        return row;
    }

    private String manyGroupsFile() throws IOException {
        Map<String, Object> part = threeRoundsOf(List.of(
                groupsRow("groups", 100, 100, 200_000),
                groupsRow("host", 100, 100, 400_000),
                groupsRow("sofa-jraft", 100, 100, 10_000),
                groupsRow("groups", 1000, 1000, 40_000),
                groupsRow("host", 1000, 1000, 400_000),
                groupsRow("groups", 1000, 16, 150_000),
                groupsRow("host", 1000, 16, 400_000)));
        part.put("ratiosTo", "host");
        return runFile("groups", Map.of("throughput against a one-group host", part));
    }

    private static Map<String, Object> groupsRow(String subject, int groups, int busy, int rate) {
        Map<String, Object> row =
                new HashMap<>(Map.of("subject", subject, "groups", groups, "concurrency", 1024, Run.RATE, rate));
        if (busy < groups) {
            row.put("busy groups", busy);
        }
        return row;
    }

    private static Map<String, Object> threeRoundsOf(List<Map<String, Object>> medians) {
        List<Map<String, Object>> rounds = new ArrayList<>();
        for (Map<String, Object> median : medians) {
            Map<String, Object> round = new HashMap<>(median);
            round.put("CPU calibration ms", 20);
            rounds.addAll(List.of(round, round, round));
        }
        return new HashMap<>(Map.of("medians", medians, "rounds", rounds));
    }

    private String runFile(String command, Map<String, Object> report) throws IOException {
        Map<String, Object> run = new HashMap<>(report);
        Map.of("command", command, "machine", "2 cores", "work", "3 rounds").forEach(run::putIfAbsent);
        return file(JsonMapper.shared().writeValueAsString(run));
    }

    private static String stamped(String result) {
        return result.replace("\"work\"", "\"commit\": \"abc123\", \"built\": \"today\", \"work\"");
    }

    /** The summary, followed by the tables. */
    private String markdown() throws IOException {
        return read(PageCommand.PAGE) + read(PageCommand.TABLES);
    }

    private String read(String page) throws IOException {
        return Files.readString(root.resolve(page));
    }

    private Run stored(String command) throws IOException {
        return new Results(Run.read(docs.resolve("performance.json")))
                .named(command)
                .orElseThrow();
    }

    private String file(String result) throws IOException {
        return Files.writeString(Files.createTempFile(docs, "run", ".json"), result)
                .toString();
    }

    private int page(String... arguments) {
        return new CommandLine(new PageCommand())
                .execute(Stream.concat(Stream.of("--root", root.toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private static void assertCurrent(Path root) throws IOException {
        for (Map.Entry<Path, String> file :
                PageCommand.generate(root, List.of()).entrySet()) {
            assertThat(Files.readString(file.getKey()))
                    .as("%s; regenerate it with benchmarks.jar page", file.getKey())
                    .isEqualToNormalizingNewlines(file.getValue());
        }
    }

    @Test
    @DisplayName("knows the subjects by the names that the harness gives them")
    void subjectNames() {
        assertThat(Subject.BALSA_GROWING.label()).isEqualTo("balsa-growing");
        assertThat(Subject.BALSA_GROWING_TLS.label()).isEqualTo("balsa-growing-tls");
        for (Subject subject : Subject.values()) {
            Run.Row row = new Run.Row(JsonMapper.shared().createObjectNode().put("subject", subject.label()));
            assertThat(row.isPeer()).isEqualTo(subject.isOtherLibrary());
        }
    }
}
