package io.balsa.raft.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Refreshes the recorded seeds in {@code killers.csv} and the table in {@code src/test/mutants/README.md}.
 * It runs only in the Maven profile {@code mutants}.
 */
@DisplayName("MutantTable: The mutants")
class MutantTable {

    private static final String ONLY = System.getProperty("mutants.only", "");

    /** The value of {@code mutants.only} that selects the mutants without a recorded seed. */
    private static final String WITHOUT_SEED = "open";

    @Test
    @DisplayName("are all killed within their seed budget")
    void all() throws IOException, InterruptedException {
        List<Mutant> mutants = Mutant.allIn(MutantRunner.PATCHES);
        Killers recorded = Killers.read(MutantRunner.KILLERS);
        Killers refreshed = Killers.read(MutantRunner.KILLERS);
        List<Mutant> chosen = mutants.stream()
                .filter(mutant ->
                        ONLY.equals(WITHOUT_SEED) ? recorded.of(mutant).seed().isEmpty() : mutant.isSelectedBy(ONLY))
                .toList();
        assertThat(chosen).as("mutants chosen by '%s'", ONLY).isNotEmpty();
        ToLongFunction<Mutant> first = mutant -> Long.getLong("mutants.from", recorded.firstSeed(mutant));

        List<String> survivors = MutantRunner.killAll(chosen, first, (mutant, kill) -> {
            System.out.printf(
                    "%s: seed %d (+%d): %.160s%n",
                    mutant.name(), kill.seed(), kill.seed() - first.applyAsLong(mutant), kill.message());
            if (MutantRunner.ASSERTIONS) {
                save(refreshed, mutant, kill, mutants);
            }
        });

        assertThat(survivors).as("mutants that survive").isEmpty();
    }

    /** Saves after each kill, so that an interrupted refresh keeps its results. */
    private static synchronized void save(Killers killers, Mutant mutant, Search.Kill kill, List<Mutant> mutants) {
        killers.put(mutant, new Killers.Killer(Optional.of(kill.seed()), kill.invariant()));
        try {
            killers.write(mutants);
            killers.writeTable(MutantRunner.DOCUMENT, mutants);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
