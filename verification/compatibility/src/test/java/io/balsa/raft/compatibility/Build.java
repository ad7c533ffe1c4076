package io.balsa.raft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.compatibility.driver.Server;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kotlin.Metadata;
import org.junit.jupiter.params.provider.Arguments;

/**
 * A version of Balsa, as a class path that also holds the driver programs.
 *
 * @param libraryLevel the highest level that it supports
 */
record Build(String name, String classPath, int libraryLevel) {

    static final Build CURRENT = new Build("current", System.getProperty("java.class.path"), Levels.LATEST_LIBRARY);

    /** The level of the third release, which introduced log time, watches, coordination and self-managed nodes. */
    static final int THIRD_LEVEL = 3;

    /** The level of the fourth release, which introduced revoked leases and the record of the bootstrap window. */
    static final int FOURTH_LEVEL = 4;

    /** The level of the fifth release, which introduced failed commands, hash epochs and term starts. */
    static final int FIFTH_LEVEL = 5;

    /**
     * The releases that have hosts, databases and remote clients, oldest first. The first release has none. CI builds only the
     * last of them, so a test that needs another must be tagged {@code soak}.
     */
    static List<Build> releases() throws IOException {
        List<Path> trees = trees();
        List<Build> releases = new ArrayList<>();
        for (Path tree : trees.subList(1, trees.size())) {
            releases.add(of(tree));
        }
        assertThat(releases).as("releases in %s", trees).isNotEmpty();
        return releases;
    }

    static Build latestRelease() throws IOException {
        List<Path> trees = trees();
        return of(trees.get(trees.size() - 1));
    }

    static Build secondRelease() throws IOException {
        return of(trees().get(1));
    }

    static Build thirdRelease() throws IOException {
        return of(trees().get(2));
    }

    static Build fourthRelease() throws IOException {
        return of(trees().get(3));
    }

    static Build fifthRelease() throws IOException {
        return of(trees().get(4));
    }

    static Build seventhRelease() throws IOException {
        return of(trees().get(6));
    }

    /** The {@link #releases} before the latest. */
    static List<Build> earlierReleases() throws IOException {
        List<Build> releases = releases();
        return releases.subList(0, releases.size() - 1);
    }

    static List<Build> sinceThirdRelease() throws IOException {
        return releases().stream().filter(Build::hasThirdRelease).toList();
    }

    /** The releases between the second and the latest. */
    static List<Build> middleReleases() throws IOException {
        List<Build> releases = releases();
        return releases.subList(1, releases.size() - 1);
    }

    /** Each release with each kind of server, except the given cases. */
    static List<Arguments> casesExcept(List<Arguments> excluded, Server.Kind... kinds) throws IOException {
        return releases().stream()
                .flatMap(release -> Stream.of(kinds).map(kind -> Arguments.of(release, kind)))
                .filter(candidate -> excluded.stream().noneMatch(other -> Arrays.equals(other.get(), candidate.get())))
                .toList();
    }

    /** This build with each release from the third on, in both orders. The latest release and this build come last. */
    static List<Arguments> pairs() throws IOException {
        return pairsWith(sinceThirdRelease());
    }

    static List<Arguments> pairsWith(List<Build> releases) {
        return releases.stream()
                .flatMap(release -> Stream.of(Arguments.of(CURRENT, release), Arguments.of(release, CURRENT)))
                .toList();
    }

    /** The {@link #pairs} without the last, which is the only one that CI has time for. */
    static List<Arguments> otherPairs() throws IOException {
        List<Arguments> pairs = pairs();
        return pairs.subList(0, pairs.size() - 1);
    }

    static List<Arguments> pairsSinceFourthRelease() throws IOException {
        return pairsWith(releases().stream()
                .filter(release -> release.libraryLevel >= FOURTH_LEVEL)
                .toList());
    }

    static List<Arguments> pairsWithLatestRelease() throws IOException {
        return pairsWith(List.of(latestRelease()));
    }

    /** The {@link #pairsSinceFourthRelease} without those of the latest release. */
    static List<Arguments> earlierPairsSinceFourthRelease() throws IOException {
        return pairsWith(earlierReleases().stream()
                .filter(release -> release.libraryLevel >= FOURTH_LEVEL)
                .toList());
    }

    /** Whether this is the third release or a later version. */
    boolean hasThirdRelease() {
        return libraryLevel >= THIRD_LEVEL;
    }

    private static List<Path> trees() {
        String trees = Objects.requireNonNull(System.getProperty("baselines"), "no baselines: run .ci/compatibility");
        return Stream.of(trees.split(File.pathSeparator, -1)).map(Path::of).toList();
    }

    private static Build of(Path tree) throws IOException {
        assertThat(tree.resolve("built"))
                .as("a built release; CI builds only the first and the latest, and '.ci/compatibility baselines' all")
                .exists();
        String jars = Files.readString(tree.resolve("classpath")).strip();
        String drivers = Path.of("target", "test-classes").toAbsolutePath().toString();
        String classPath = String.join(File.pathSeparator, drivers, jars, kotlinLibrary());
        return new Build(tree.getFileName().toString(), classPath, libraryLevelOf(jars));
    }

    /** The drivers' Kotlin classes are recognized by an annotation from this library. */
    private static String kotlinLibrary() {
        URL jar = Metadata.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(jar.toString())).toString();
    }

    private static int libraryLevelOf(String classPath) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String jar : classPath.split(File.pathSeparator, -1)) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        try (URLClassLoader release =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return release.loadClass(Levels.class.getName())
                    .getField("LATEST_LIBRARY")
                    .getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no library level in " + classPath, e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
