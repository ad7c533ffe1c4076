package io.balsa.raft.testkit.tla;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.plan.Plan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks with TLC that simulated runs of the real core are behaviours of {@code verification/spec/Balsa.tla}. */
class TraceValidationTest {

    private static final int RUNS_PER_PROCESS = 50;

    /** Fewer runs than this need not contain every kind of step. */
    private static final int MANY = 1000;

    @Test
    @Tag("long")
    void aFewRunsAreAccepted() throws Exception {
        assertThat(validate(1, 12))
                .containsKeys(
                        "Bootstrap", "usesInitialStores", "Win", "Commit", "Reconfigure", "InstallSnapshot", "serves");
    }

    @Test
    @Tag("long")
    void aRejectionNamesTheSeedAndTheStep(@TempDir Path directory) throws Exception {
        List<String> lines = new ArrayList<>(new Recording().apply(1).lines().toList());
        lines.add(2, "<<\"Win\", 1>>,");

        List<Optional<String>> rejections = TraceValidation.check(List.of(String.join("\n", lines)), directory);

        assertThat(rejections).containsExactly(Optional.of("seed 1, step 2: <<\"Win\", 1>>,"));
    }

    @Test
    @Tag("long")
    void aFirstLeaderNeedsEveryVoter(@TempDir Path directory) throws Exception {
        String run = """
                << \\* seed 1, servers 3, voters 3, terms 2
                <<"Campaign", 1>>,
                <<"Sync", 1>>,
                <<"AdoptTerm", 2, 1>>,
                <<"Vote", 2, <<1, <<0, 0>>>>>>,
                <<"Sync", 2>>,
                <<"Sync", 2>>,
                <<"Bootstrap", 1, [voters |-> {<<1, 1>>, <<2, 1>>, <<3, 1>>}, old |-> {}]>> >>""";

        List<Optional<String>> rejections = TraceValidation.check(List.of(run), directory);

        assertThat(rejections).singleElement().asString().contains("seed 1, step 7: <<\"Bootstrap\", 1");
    }

    @Test
    @Tag("soak")
    void onlyAServerThatLostAcknowledgedEntriesMayBeginARepair(@TempDir Path directory) throws Exception {
        String run = """
                << \\* seed 1, servers 3, voters 3, terms 2
                <<"Campaign", 1>>,
                <<"Sync", 1>>,
                <<"AdoptTerm", 2, 1>>,
                <<"Vote", 2, <<1, <<0, 0>>>>>>,
                <<"Sync", 2>>,
                <<"Sync", 2>>,
                <<"AdoptTerm", 3, 1>>,
                <<"Vote", 3, <<1, <<0, 0>>>>>>,
                <<"Sync", 3>>,
                <<"Sync", 3>>,
                <<"Bootstrap", 1, [voters |-> {<<1, 1>>, <<2, 1>>, <<3, 1>>}, old |-> {}]>>,
                <<"Accept", 2, 0, 1, <<1, 1>>>>,
                <<"Sync", 2>>,
                <<"Wipe", 2, <<0, 0, <<0, 0>>, 0, <<0, 0>>>>>>,
                <<"AdoptTerm", 2, 1>>,
                <<"BeginRepair", 2>>,
                <<"BeginRepair", 3>> >>""";

        List<Optional<String>> rejections = TraceValidation.check(List.of(run), directory);

        assertThat(rejections).containsExactly(Optional.of("seed 1, step 17: <<\"BeginRepair\", 3>> >>"));
    }

    @Test
    @Tag("soak")
    void aReadMayBeServedAtAnIndexThatOnlyTheNewMembershipCommits() throws Exception {
        assertThat(validate(920_900_000_674L, 1)).containsKeys("Reconfigure", "serves");
    }

    @Test
    @Tag("soak")
    void manyRunsAreAccepted() throws Exception {
        int seeds = Integer.getInteger("traces.seeds", MANY);
        List<String> kinds = Pattern.compile("name = \"(\\w+)\"")
                .matcher(Files.readString(Tlc.SPEC.resolve("Trace.tla")))
                .results()
                .map(kind -> kind.group(1))
                .filter(kind -> !kind.equals("BeginRepair")) // too rare without rollbacks, so it has its own test
                .toList();

        Map<String, Integer> counts = validate(Long.getLong("traces.from", 1000), seeds);

        assertThat(kinds).isNotEmpty().allMatch(kind -> seeds < MANY || counts.containsKey(kind));
    }

    /** Returns how often each kind of step was accepted. */
    private static Map<String, Integer> validate(long from, int seeds) throws Exception {
        Map<String, Integer> counts = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        List<Long> sorted = LongStream.range(from, from + seeds)
                .boxed()
                .sorted(Comparator.comparingInt(
                        seed -> Plan.of(seed).initialMembership().voters().size()))
                .toList();
        for (int first = 0; first < seeds; first += RUNS_PER_PROCESS) {
            List<String> runs = sorted.stream()
                    .skip(first)
                    .limit(RUNS_PER_PROCESS)
                    .map(new Recording()::apply)
                    .toList();
            TraceValidation.check(runs, Path.of("target", "traces"))
                    .forEach(rejection -> rejection.ifPresent(failures::add));
            for (String run : runs) {
                run.lines().skip(1).forEach(step -> counts.merge(step.split("\"", 3)[1], 1, Integer::sum));
                if (run.contains(Recording.STOPPED)) {
                    failures.add("seed " + TraceValidation.constant("seed", run)
                            + run.substring(run.indexOf(Recording.STOPPED)));
                }
            }
        }
        System.out.println(seeds + " runs: " + counts);
        assertThat(failures).isEmpty();
        return counts;
    }
}
