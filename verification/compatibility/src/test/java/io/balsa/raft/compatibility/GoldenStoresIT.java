package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.GoldenStores.Start;
import io.balsa.raft.compatibility.archive.Recording;
import io.balsa.raft.compatibility.driver.SampleStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** With {@code -Dstores.record}, the latest release first writes its golden stores and archives, unless it has some. */
@Tag("compatibility")
@DisplayName("GoldenStoresIT: The latest release")
class GoldenStoresIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @DisplayName("continues with its golden stores after this build has written to them")
    void continuesAfterARollback() throws IOException {
        Build release = Build.latestRelease();
        GoldenStores golden = GoldenStores.of(release);
        if (Boolean.getBoolean("stores.record") && !Files.exists(golden.directory())) {
            record(release, golden);
            Recording.record(Build.baselineTree(), release.classPath(), golden.directory(), directory);
        }
        assertThat(golden.archive()).as("written by '.ci/compatibility record'").exists();

        Path rolledBack = resume(golden, Start.RESUMED, "rolled-back", CURRENT, release);

        assertThat(soundStores(GoldenStores.describe(rolledBack)))
                .isEqualTo(soundStores(Files.readAllLines(golden.stored())))
                .contains(SampleStores.TABLES + " is sound");
    }

    private static List<String> soundStores(List<String> description) {
        return description.stream().filter(line -> line.endsWith(" is sound")).toList();
    }

    private void record(Build release, GoldenStores golden) throws IOException {
        Path created = directory.resolve("created");
        run(release, "create", created);
        golden.pack(created);
        Files.write(golden.stored(), GoldenStores.describe(created));
        for (Start start : Start.values()) {
            Files.write(golden.after(start), GoldenStores.describe(resume(golden, start, start.name(), release)));
        }
    }

    private Path resume(GoldenStores golden, Start start, String name, Build... builds) throws IOException {
        Path stores = directory.resolve(name);
        golden.unpack(stores, start);
        for (Build build : builds) {
            run(build, "resume", stores);
        }
        return stores;
    }

    private void run(Build build, String step, Path stores) throws IOException {
        try (Program program = new Program(build, directory, SampleStores.class, List.of(step, stores.toString()))) {
            program.awaitOk();
        }
    }
}
