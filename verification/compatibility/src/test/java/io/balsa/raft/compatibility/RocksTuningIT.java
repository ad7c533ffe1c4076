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
@DisplayName("RocksTuningIT: Given RocksDB options that worked in the second release, this build")
class RocksTuningIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @DisplayName("starts a new cluster, with snapshots")
    void startsANewCluster() throws IOException {
        run(CURRENT, 0, true);

        assertThat(tablesElsewhere()).isEmpty();
    }

    @Test
    @Tag("soak")
    @DisplayName("continues with the release's data, and takes snapshots once files in other paths are moved")
    void continuesWithTheReleasesData() throws IOException {
        run(Build.secondRelease(), 0, false);
        run(CURRENT, 1, false);
        run(Build.secondRelease(), 2, false);

        List<Path> tables = tablesElsewhere();
        assertThat(tables).isNotEmpty();
        for (Path table : tables) {
            Path live = table.getParent().resolveSibling("database").resolve("live");
            Files.move(table, live.resolve(table.getFileName()));
        }

        run(CURRENT, 3, true);
    }

    private void run(Build build, int count, boolean allTakeSnapshots) throws IOException {
        List<String> arguments = List.of(directory.toString(), "" + count, "" + allTakeSnapshots);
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
