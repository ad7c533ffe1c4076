package io.balsa.raft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.changes.ApiComparison;
import io.balsa.raft.compatibility.changes.Difference;
import io.balsa.raft.compatibility.changes.Excuses;
import io.balsa.raft.compatibility.changes.Libraries;
import io.balsa.raft.compatibility.changes.UserDocs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag("compatibility")
@DisplayName("ReleasedApiIT: This build")
class ReleasedApiIT {

    @Test
    @DisplayName("keeps the types that the latest release documents, except what the changelog excuses")
    void keepsTheDocumentedApi(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        Path tree = Build.baselineTree();
        Libraries release = Libraries.of(tree, Build.latestRelease().classPath());
        Libraries current = Libraries.of(Path.of("../.."), Build.CURRENT.classPath());
        Set<String> documented = release.documentedTypes(new UserDocs(tree));
        Files.write(Path.of("target", "documented-types.txt"), documented);
        Excuses excuses = Excuses.ofThisRelease();

        Set<Difference> differences = new ApiComparison(release, current).differencesIn(documented, directory);

        assertThat(documented).contains("io.balsa.raft.RaftNode", "io.balsa.raft.sqlite.SqliteStateMachine");
        assertThat(differences.stream().filter(difference -> !excuses.cover(difference)))
                .as("removed or changed; %s has japicmp's report. %s", directory, Excuses.ADVICE)
                .isEmpty();
    }
}
