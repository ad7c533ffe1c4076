package io.balsa.raft.compatibility.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Needs no build of a release. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisplayName("ArchivesTest: Given an archive of a release, this build")
class ArchivesTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static List<Archive> sample() {
        return Stream.of("4666d0e6/kvstore-export", "aa17bb19/sqlite-node", "a9370fdb/failures")
                .map(Archive::named)
                .toList();
    }

    static List<Archive> others() throws IOException {
        return Archive.all().stream()
                .filter(archive -> !sample().contains(archive))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sample")
    @DisplayName(
            "gives the release's answers after opening it, after a replay, at the latest level, and on a new member")
    void givesTheReleasesAnswers(Archive archive) throws IOException {
        new ArchiveCheck(archive, directory).run();
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("others")
    @DisplayName("does so for all other archives")
    void doesSoForTheOthers(Archive archive) throws IOException {
        givesTheReleasesAnswers(archive);
    }
}
