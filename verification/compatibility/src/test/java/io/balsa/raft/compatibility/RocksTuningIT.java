package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.driver.TunedRocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag("compatibility")
@DisplayName("RocksTuningIT: Given RocksDB options that the latest release accepts, this build")
class RocksTuningIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @DisplayName("starts a new cluster, with snapshots")
    void startsANewCluster() throws IOException {
        run(CURRENT, 0);

        assertThat(tablesElsewhere()).isEmpty();
    }

    @Test
    @Tag("soak")
    @DisplayName("continues with the release's data, and can be rolled back")
    void continuesWithTheReleasesData() throws IOException {
        run(Build.latestRelease(), 0);
        run(CURRENT, 1);
        run(Build.latestRelease(), 2);
    }

    private void run(Build build, int count) throws IOException {
        List<String> arguments = List.of(directory.toString(), "" + count, /* all take snapshots */ "true");
        try (Program program = new Program(build, directory, TunedRocks.class, arguments)) {
            program.awaitOk();
        }
    }

    private List<Path> tablesElsewhere() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getParent().endsWith("elsewhere")
                            && file.toString().endsWith(".sst"))
                    .toList();
        }
    }
}
