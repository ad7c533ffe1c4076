package io.balsa.raft.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Checks the mutants that a test must kill, instead of the simulator. Each one's header names that test, which is in
 * this module, raft-core, raft-testkit, raft-remote or raft-coordination.
 */
class UnitTestMutantsTest {
    private static final Path PATCHES = MutantRunner.PATCHES.resolve("by-test");
    private static final Path CORE_TESTS =
            MutantRunner.ROOT.resolve(System.getProperty("mutants.coreTests", "raft-core/target/test-classes"));
    private static final Path TESTKIT_TESTS = MutantRunner.ROOT.resolve("raft-testkit/target/test-classes");
    private static final Path REMOTE = MutantRunner.ROOT.resolve("raft-remote/target");
    private static final Path COORDINATION = MutantRunner.ROOT.resolve("integrations/raft-coordination/target");

    @Test
    void everyPatchApplies() throws IOException {
        Sources sources = new Sources(MutantRunner.ROOT);

        assertThat(Mutant.allIn(PATCHES))
                .isNotEmpty()
                .allSatisfy(
                        mutant -> assertThat(mutant.patch().applyTo(sources)).isNotEmpty());
    }

    /** Only the soak runs the named tests, so it would be the first to notice that one was renamed. */
    @Test
    void everyNamedTestExists() throws IOException {
        assertThat(Mutant.allIn(PATCHES)).isNotEmpty().allSatisfy(mutant -> {
            String[] name = mutant.header("breaks").split("#", 2);
            String file = name[0].replaceFirst("\\$.*", "").replace('.', '/') + ".java";
            assertThat(Stream.of(
                                    "raft-core",
                                    "raft-remote",
                                    "raft-testkit",
                                    "verification/simulations",
                                    "integrations/raft-coordination")
                            .map(module -> MutantRunner.ROOT.resolve(module + "/src/test/java/io/balsa/raft/" + file))
                            .filter(Files::exists))
                    .as("the test of %s", mutant.name())
                    .anySatisfy(source -> assertThat(source).content().contains("void " + name[1] + "("));
        });
    }

    @Tag("soak")
    @TestFactory
    Stream<DynamicTest> theNamedTestFailsOnlyWithItsMutant() throws IOException {
        MutantBuild build = new MutantBuild(MutantRunner.ROOT, MutantRunner.TARGET);
        Set<String> passed = new HashSet<>(); // the tests that passed without a mutant
        return Mutant.allIn(PATCHES).stream()
                .filter(mutant -> mutant.name().startsWith(System.getProperty("mutants.only", "")))
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> {
                    if (!passed.contains(mutant.header("breaks"))) {
                        assertThat(failures(mutant, MutantRunner.emptyClassFolder()))
                                .as("without %s", mutant.name())
                                .isEmpty();
                        passed.add(mutant.header("breaks"));
                    }
                    assertThat(failures(mutant, build.build(mutant)))
                            .as("with %s", mutant.name())
                            .isNotEmpty()
                            .noneMatch(LinkageError.class::isInstance)
                            .anyMatch(failure -> !isTimeout(failure));
                }));
    }

    @Test
    void aTimeoutIsNoKill() {
        assertThat(isTimeout(new IllegalStateException(new TimeoutException()))).isTrue();
        assertThat(isTimeout(catchThrowable(
                        () -> assertThat(new CompletableFuture<String>()).succeedsWithin(Duration.ZERO))))
                .isTrue();
        assertThat(isTimeout(new AssertionError("two leaders"))).isFalse();
    }

    /** A slow machine also times out. This searches the text, because AssertJ only quotes the exception, and Awaitility has its own. */
    private static boolean isTimeout(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause.toString().contains("TimeoutException"));
    }

    private static List<Throwable> failures(Mutant mutant, Path classes) throws ClassNotFoundException {
        String[] name = mutant.header("breaks").split("#", 2);
        try (FolderFirstLoader loader = new FolderFirstLoader(
                classes,
                CORE_TESTS,
                TESTKIT_TESTS,
                REMOTE.resolve("classes"),
                REMOTE.resolve("test-classes"),
                COORDINATION.resolve("classes"),
                COORDINATION.resolve("test-classes"))) {
            Class<?> test = loader.loadClass("io.balsa.raft." + name[0]);
            Method method = Stream.of(test.getDeclaredMethods())
                    .filter(declared -> declared.getName().equals(name[1]))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("there is no test " + mutant.header("breaks")));
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectMethod(test, method))
                                    // The short soak's sample could skip the only case that kills the mutant.
                                    .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "false")
                                    .build(),
                            listener);
            return listener.getSummary().getFailures().stream()
                    .map(TestExecutionSummary.Failure::getException)
                    .toList();
        }
    }
}
