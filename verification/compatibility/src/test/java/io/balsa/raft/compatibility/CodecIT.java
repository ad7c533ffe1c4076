package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.driver.DocumentStore;
import io.balsa.raft.compatibility.driver.PriceServer;
import io.balsa.raft.compatibility.driver.Shop;
import io.balsa.raft.compatibility.driver.TypedBank;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("compatibility")
@DisplayName("CodecIT: Given a typed service of a release, this build")
class CodecIT {

    static List<Build> inCi() throws IOException {
        return List.of(Build.latestRelease());
    }

    @ParameterizedTest
    @MethodSource("inCi")
    @DisplayName("replays its commands to the same results, and writes commands and snapshots that the release reads")
    void exchangesLogsAndSnapshots(Build release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        for (Build build : List.of(release, CURRENT, release)) {
            try (Program bank = new Program(build, directory, TypedBank.class, List.of(directory.toString()))) {
                bank.awaitOk();
            }
        }

        // The third release starts the cluster at library level 3, where a record key is no longer its toString() text.
        String key = release.hasThirdRelease() ? "bob" : "Account[id=bob]";
        assertThat(directory.resolve("state.txt"))
                .content()
                .containsPattern("(Deposit\\[.*){6}")
                .contains("{\"" + key + "\":");
    }

    @ParameterizedTest
    @MethodSource("inCi")
    @DisplayName("finds the keys that it stored, at every later level and after a restart")
    void findsStoredKeys(Build release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        List<URI> peers = LocalCluster.freeAddresses(1);
        try (Program server = start(release, 1, peers, directory)) {
            server.run("put", "opera");
            server.run("rows", "1");
        }

        try (Program server = start(CURRENT, 1, peers, directory)) {
            for (int level = release.libraryLevel(); level <= CURRENT.libraryLevel(); level++) {
                server.run("activate", Integer.toString(level));
                server.run("put", "opera");
                server.run("find", "opera");
            }
        }

        try (Program server = start(CURRENT, 1, peers, directory)) {
            server.run("find", "opera");
            server.run("rows", "1");
        }
    }

    @ParameterizedTest
    @MethodSource("inCi")
    @DisplayName("migrates its keys to the canonical codec, after which every thread finds them")
    void migratesStoredKeys(Build release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        List<URI> peers = LocalCluster.freeAddresses(1);
        try (Program server = start(release, 1, peers, directory)) {
            server.run("put", "opera");
            server.run("holds", release.hasThirdRelease() ? ":14}" : "number=14]");
        }

        try (Program server = start(CURRENT, 1, peers, directory)) {
            server.run("put", "ballet");
            server.run("put", PriceServer.MIGRATE);
            server.run("holds", "@json:");
            server.run("findOnOwnThread", "opera");
            server.run("activate", Integer.toString(CURRENT.libraryLevel()));
            server.run("put", "opera");
        }

        try (Program server = start(CURRENT, 1, peers, directory)) {
            server.run("put", PriceServer.MIGRATE);
            server.run("find", "opera");
            server.run("findOnOwnThread", "ballet");
            server.run("rows", "2");
        }
    }

    /** The second release has another value format than the later ones. */
    @ParameterizedTest
    @MethodSource("io.balsa.raft.compatibility.Build#earlierReleases")
    @Tag("soak")
    @DisplayName("does all that for the earlier releases too")
    void continuesWithEarlierReleases(Build release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        exchangesLogsAndSnapshots(release, directory.resolve("exchanged"));
        findsStoredKeys(release, directory.resolve("found"));
        migratesStoredKeys(release, directory.resolve("migrated"));
    }

    @Test
    @DisplayName("stores the same keys as the latest release in a new cluster whose third member has not started")
    void agreesInAMixedBootstrap(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        agreesWith(Build.latestRelease(), directory);
    }

    @ParameterizedTest
    @MethodSource("io.balsa.raft.compatibility.Build#earlierReleases")
    @Tag("soak")
    @DisplayName("does so beside the earlier releases")
    void agreesWithEarlierReleases(Build release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        agreesWith(release, directory);
    }

    @Test
    @DisplayName("runs a program of the second release on a new cluster, although its values change their classes")
    void runsAReleasedProgram(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        run(CURRENT, DocumentStore.class, directory);
    }

    @Test
    @Tag("soak")
    @DisplayName("is tested with a program that the second release does run")
    void theSecondReleaseRunsThatProgram(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        run(Build.secondRelease(), DocumentStore.class, directory);
    }

    @Test
    @DisplayName("takes snapshots of a large state with object ids, as the latest release does")
    void snapshotsObjectIds(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        run(Build.latestRelease(), Shop.class, directory);
        run(CURRENT, Shop.class, directory);
    }

    @Test
    @Tag("soak")
    @DisplayName("does so after the third release too")
    void snapshotsObjectIdsOfTheThirdRelease(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        run(Build.thirdRelease(), Shop.class, directory);
        run(CURRENT, Shop.class, directory);
    }

    private static void run(Build build, Class<?> main, Path directory) throws IOException {
        try (Program program = new Program(build, directory, main, List.of(directory.toString()))) {
            program.awaitOk();
        }
    }

    private static void agreesWith(Build release, Path directory) throws IOException {
        List<URI> peers = LocalCluster.freeAddresses(3);
        try (Program current = start(CURRENT, 1, peers, directory);
                Program earlier = start(release, 2, peers, directory)) {
            earlier.run("offer", "1");
            current.run("put", "opera");

            // From the fourth release on, a new cluster records the stable value format below level 3 too.
            String key = release.libraryLevel() >= Build.FOURTH_LEVEL ? ":14}" : "Seat[row=3, number=14]";
            current.run("holds", key);
            earlier.run("holds", key);
        }
    }

    private static Program start(Build build, int id, List<URI> peers, Path directory) throws IOException {
        Path home = directory.resolve(Integer.toString(id));
        List<String> arguments = new ArrayList<>(List.of(Integer.toString(id), home.toString()));
        peers.forEach(peer -> arguments.add(peer.toString()));
        Program server = new Program(build, home, PriceServer.class, arguments);
        server.awaitOk();
        return server;
    }
}
