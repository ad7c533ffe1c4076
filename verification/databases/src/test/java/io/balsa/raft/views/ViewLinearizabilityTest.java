package io.balsa.raft.views;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks reads on views and on the published lease with real threads, and shows with mutants that the check can fail. */
@DisplayName("ViewLinearizabilityTest: Reads beside the apply thread")
class ViewLinearizabilityTest {

    private static final long SEED = Long.getLong("views.seed", 1);
    private static final int ROUNDS = Integer.getInteger("views.rounds", 3);
    private static final int MAX_ROUNDS_OF_A_MUTANT = 30;

    @TempDir
    private Path directory;

    @Tag("soak")
    @ParameterizedTest
    @EnumSource
    void areLinearizableUnderFaults(Store store) {
        VersionHistory history = FaultyCluster.run(store, directory, SEED, ROUNDS);

        System.out.println(store + ", seed " + SEED + ": " + history.counts());
        assertThat(history.violations()).isEmpty();
        assertThat(history.counts())
                .containsKeys(
                        "query on a view", "LEASE read", "LINEARIZABLE read", "LOCAL read", "restore", "new level");
    }

    static List<Mutant> mutants() throws IOException {
        try (Stream<Path> patches = Files.list(Path.of("src/test/mutants"))) {
            return patches.sorted().map(Mutant::new).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void haveMutantsThatStillApply(Mutant mutant) throws IOException {
        assertThat(mutant.patchedSource()).isNotEqualTo(Files.readString(mutant.source()));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("mutants")
    void failTheCheckWithAMutant(Mutant mutant) throws IOException {
        Path classes = Files.createDirectory(directory.resolve("classes"));
        mutant.compileInto(classes);
        Launcher check = Launcher.java("-cp", classes + File.pathSeparator + System.getProperty("java.class.path"))
                .with(getClass().getName(), directory.toString(), Long.toString(SEED));

        try (ChildProcess process = check.start(directory)) {
            String violations = process.result(Duration.ofMinutes(20)).out();

            System.out.println(mutant + ": " + violations);
            assertThat(violations).contains(mutant.header("reports"));
        }
    }

    /** Runs the check on tables, in a directory and with a seed, and prints its violations. */
    public static void main(String[] arguments) {
        long seed = Long.parseLong(arguments[1]);
        System.out.println(FaultyCluster.run(Store.TABLES, Path.of(arguments[0]), seed, MAX_ROUNDS_OF_A_MUTANT)
                .violations());
    }
}
