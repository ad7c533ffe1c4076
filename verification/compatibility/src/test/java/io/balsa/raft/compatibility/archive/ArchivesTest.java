package io.balsa.raft.compatibility.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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
                .filter(archive -> !sample().contains(archive) && !isRepeated(archive))
                .toList();
    }

    static List<Archive> repeated() throws IOException {
        return Archive.all().stream().filter(ArchivesTest::isRepeated).toList();
    }

    /** Of release 9's archives, only these kinds add to what release 8's show. The failures have undone writes in their hashes. */
    private static boolean isRepeated(Archive archive) {
        return archive.release().endsWith("81176086")
                && !Set.of(ArchiveKind.RESTORED_NODE, ArchiveKind.FAILURES, ArchiveKind.UNUSUAL_PROGRAMS)
                        .contains(archive.kind());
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
    @DisplayName("does so for the other archives")
    void doesSoForTheOthers(Archive archive) throws IOException {
        givesTheReleasesAnswers(archive);
    }

    @Tag("soak")
    @ParameterizedTest(name = "{0}")
    @MethodSource("repeated")
    @DisplayName("does so for those that repeat an earlier release's at a later level")
    void doesSoForTheRepeated(Archive archive) throws IOException {
        givesTheReleasesAnswers(archive);
    }
}
