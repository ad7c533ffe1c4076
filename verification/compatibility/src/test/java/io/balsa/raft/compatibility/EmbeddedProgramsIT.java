package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;

import io.balsa.raft.compatibility.driver.Embedded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("compatibility")
@DisplayName("EmbeddedProgramsIT: Given a program that works in the latest release, this build")
class EmbeddedProgramsIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @EnumSource
    @DisplayName("runs it on a new cluster")
    void startsANewCluster(Embedded.Kind kind) throws IOException {
        run(CURRENT, kind, 0);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    @DisplayName("continues with the release's data, and can be rolled back")
    void continuesWithTheReleasesData(Embedded.Kind kind) throws IOException {
        run(Build.latestRelease(), kind, 0);
        run(CURRENT, kind, 1);
        run(Build.latestRelease(), kind, 2);
    }

    private void run(Build build, Embedded.Kind kind, int earlierRuns) throws IOException {
        List<String> arguments = List.of(kind.name(), directory.toString(), "" + earlierRuns);
        try (Program program = new Program(build, directory, Embedded.class, arguments)) {
            program.awaitOk();
        }
    }
}
