package io.balsa.raft.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.fixtures.Sample;
import io.balsa.raft.testkit.plan.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the mutants against their recorded seeds; {@link MutantTable} refreshes the seeds. */
@DisplayName("MutantsTest: The simulation")
class MutantsTest {

    @Tag("soak")
    @Test
    @DisplayName("kills every mutant")
    void killsAll() throws IOException, InterruptedException {
        assertThat(survivors(sampled())).isEmpty();
    }

    /** All mutants. The short soak takes the first of each invariant, and a sample of the others. */
    private static List<Mutant> sampled() throws IOException {
        List<Mutant> sampled = new ArrayList<>();
        Set<String> invariants = new HashSet<>();
        int number = 0;
        for (Mutant mutant : Mutant.allIn(MutantRunner.PATCHES)) {
            number++;
            if (invariants.add(mutant.header("breaks").split(", ", -1)[0]) || Sample.includes(number)) {
                sampled.add(mutant);
            }
        }
        return sampled;
    }

    private static List<String> survivors(Collection<Mutant> mutants) throws IOException, InterruptedException {
        Killers killers = Killers.read(MutantRunner.KILLERS);
        return MutantRunner.killAll(List.copyOf(mutants), killers::firstSeed, (mutant, kill) -> {
            if (kill.seed() != killers.firstSeed(mutant)) {
                System.out.printf(
                        "%s: the recorded seed is stale, seed %d kills it; see docs/internals/simulator.md%n",
                        mutant.name(), kill.seed());
            }
        });
    }

    @Test
    @DisplayName("can still apply every mutant's patch")
    @Tag("long")
    void canBePlanted() throws IOException {
        Sources sources = new Sources(MutantRunner.ROOT);

        assertThat(failures(mutant -> () -> mutant.patch().applyTo(sources))).isEmpty();
    }

    @Tag("soak")
    @Test
    @DisplayName("compiles with each mutant")
    void compiles() throws IOException {
        MutantBuild build = new MutantBuild(MutantRunner.ROOT, MutantRunner.TARGET);

        assertThat(failures(mutant -> () -> build.build(mutant))).isEmpty();
    }

    private static List<String> failures(Function<Mutant, ThrowingCallable> check) throws IOException {
        List<String> failures = new ArrayList<>();
        for (Mutant mutant : Mutant.allIn(MutantRunner.PATCHES)) {
            Throwable failure = catchThrowable(check.apply(mutant));
            if (failure != null) {
                failures.add(mutant.name() + ": " + failure.getMessage());
            }
        }
        return failures;
    }

    @Tag("soak")
    @Test
    @DisplayName("continues with the next seeds when the recorded one no longer kills")
    void continuesFromStaleSeed() throws IOException, InterruptedException {
        List<Mutant> leaseMutants = Mutant.allIn(MutantRunner.PATCHES).stream()
                .filter(mutant -> mutant.isSelectedBy("45e"))
                .toList();
        long withoutLeases = LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> !Plan.of(seed).config().leaseReads())
                .findFirst()
                .orElseThrow();
        AtomicLong killer = new AtomicLong();

        List<String> survivors =
                MutantRunner.killAll(leaseMutants, mutant -> withoutLeases, (mutant, kill) -> killer.set(kill.seed()));

        assertThat(survivors).isEmpty();
        assertThat(killer).hasValueGreaterThan(withoutLeases);
    }

    @Tag("soak")
    @Test
    @DisplayName("finds nothing in unmodified code")
    void passesWithoutAMutation() throws IOException, InterruptedException {
        Path classes = MutantRunner.emptyClassFolder();

        List<Optional<Search.Kill>> found = MutantRunner.forEach(
                List.of(1L, 1_000_001L),
                (search, seed) -> search.search(classes, Search.Loading.NEW_LOADER, List.of(seed, seed + 1, seed + 2)));

        assertThat(found).allSatisfy(kill -> assertThat(kill).isEmpty());
    }

    @Test
    @DisplayName("has a recorded seed for every mutant")
    void everyMutantHasASeed() throws IOException {
        Killers killers = Killers.read(MutantRunner.KILLERS);

        List<String> withoutSeed = Mutant.allIn(MutantRunner.PATCHES).stream()
                .filter(mutant -> killers.of(mutant).seed().isEmpty())
                .map(Mutant::name)
                .toList();

        assertThat(withoutSeed).isEmpty();
    }

    @Test
    @DisplayName("lists exactly the existing mutants in killers.csv")
    void listsEveryMutant() throws IOException {
        List<String> existing =
                Mutant.allIn(MutantRunner.PATCHES).stream().map(Mutant::name).toList();

        assertThat(Killers.read(MutantRunner.KILLERS).names()).isEqualTo(existing);
    }
}
