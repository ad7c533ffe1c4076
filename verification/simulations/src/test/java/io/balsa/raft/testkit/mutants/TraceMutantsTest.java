package io.balsa.raft.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.tla.Recording;
import io.balsa.raft.testkit.tla.TraceValidation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that trace validation alone rejects mutants of the core, with the simulator's oracles and all assertions off. */
@Tag("soak")
class TraceMutantsTest {

    private static final String NUMBERS =
            "01a,01b,02,03b,03d,04a,11,16,17,21,22a,24,27,34,37d,39,44a,44b,61a,82,83h,93";
    private static final int SEEDS_PER_ROUND = 3;
    private static final int ROUNDS = 14;

    private final Map<String, String> rejections = new TreeMap<>();
    private final Set<Long> rejectedSeeds = new TreeSet<>();

    @TempDir
    Path directory;

    @Test
    void runsAreRejectedOnlyWithTheirMutant() throws Exception {
        List<Mutant> survivors = new ArrayList<>(Mutant.allIn(MutantRunner.PATCHES));
        survivors.removeIf(mutant -> !mutant.isSelectedBy(System.getProperty("mutants.only", NUMBERS)));
        assertThat(survivors).isNotEmpty();

        for (int round = 0; round < ROUNDS; round++) {
            validate(survivors, round * SEEDS_PER_ROUND);
            survivors.removeIf(mutant -> rejections.containsKey(mutant.name()));
        }

        rejections.forEach((mutant, rejection) -> System.out.println(mutant + ": " + rejection));
        assertThat(TraceValidation.check(
                        rejectedSeeds.stream().map(new Recording()::apply).toList(), directory))
                .as("without a mutant")
                .containsOnly(Optional.empty());
        assertThat(survivors).extracting(Mutant::name).isEmpty();
    }

    private void validate(List<Mutant> mutants, int triedSeeds) throws Exception {
        MutantBuild build = new MutantBuild(MutantRunner.ROOT, MutantRunner.TARGET);
        List<Long> seeds = new ArrayList<>();
        List<String> runs = new ArrayList<>();
        for (Mutant mutant : mutants) {
            try (FolderFirstLoader loader = new FolderFirstLoader(build.build(mutant))) {
                loader.clearAssertionStatus();
                LongFunction<String> recording = loader.trial(Recording.class);
                for (long seed : mutant.seeds(1, triedSeeds + SEEDS_PER_ROUND)
                        .subList(triedSeeds, triedSeeds + SEEDS_PER_ROUND)) {
                    seeds.add(seed);
                    runs.add(recording.apply(seed));
                }
            }
        }
        List<Optional<String>> results = TraceValidation.check(runs, directory);
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i).isPresent()) {
                rejections.putIfAbsent(
                        mutants.get(i / SEEDS_PER_ROUND).name(), results.get(i).get());
                rejectedSeeds.add(seeds.get(i));
            }
        }
    }
}
