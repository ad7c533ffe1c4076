package io.balsa.raft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.GoldenStores.Start;
import io.balsa.raft.compatibility.driver.SampleStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Needs no build of a release. Equal sections in the new snapshots mean equal sessions, hashes, seals, group states and terms. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisplayName("GoldenStoresTest: Given the golden stores of a release, this build")
class GoldenStoresTest {

    /** The commands that {@link SampleStores#resume} adds to a counter. */
    private static final long NEW_COMMANDS = 2;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.compatibility.GoldenStores#all")
    @DisplayName("verifies them, and reads their commit records and snapshots")
    void readsThem(GoldenStores golden) throws IOException {
        golden.unpack(directory, Start.RESUMED);

        assertThat(GoldenStores.describe(directory)).isEqualTo(Files.readAllLines(golden.stored()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.compatibility.GoldenStores#all")
    @DisplayName("continues from their databases without a replay, and reaches the state that the release did")
    void resumesThem(GoldenStores golden) throws IOException {
        golden.unpack(directory, Start.RESUMED);
        SampleStores stores = new SampleStores(directory);

        stores.resume();

        assertThat(GoldenStores.describe(directory)).isEqualTo(Files.readAllLines(golden.after(Start.RESUMED)));
        assertThat(SampleStores.GROUPS_WITH_DATABASES).map(stores::applied).containsOnly(NEW_COMMANDS);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.compatibility.GoldenStores#all")
    @DisplayName("rebuilds their databases from snapshot and log, and reaches the state that the release did")
    void rebuildsThem(GoldenStores golden) throws IOException {
        golden.unpack(directory, Start.REBUILT);

        new SampleStores(directory).resume();

        assertThat(GoldenStores.describe(directory)).isEqualTo(Files.readAllLines(golden.after(Start.REBUILT)));
    }
}
