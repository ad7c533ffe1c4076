package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.driver.TypedBank;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("compatibility")
@DisplayName("Given a typed service of a release, this build")
class CodecIT {

    @ParameterizedTest
    @MethodSource("io.balsa.raft.compatibility.Build#releases")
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
}
