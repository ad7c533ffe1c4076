package io.balsa.raft.compatibility.archive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the archives themselves. It changes a feature's level in this JVM, so no other test may run beside it. */
@Tag("long")
@Isolated
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisplayName("EarlyFeaturesTest: A library feature that changes a command's effect")
class EarlyFeaturesTest {

    private interface Check {
        void run(Path directory) throws IOException;
    }

    static Stream<LibraryFeature> features() {
        return Stream.of(LibraryFeature.values())
                .filter(feature -> checkOf(feature).isPresent());
    }

    /** A new feature needs a case here, and an archive from before it unless it leaves every command's effect alone. */
    private static Optional<Check> checkOf(LibraryFeature feature) {
        return switch (feature) {
            case LOG_TIME -> Optional.of(new OldLevelTimeTest()::startsLogTimeAtTheActivation);
            case RECLAIMED_RESULTS -> archive("aa17bb19/large-results");
            case BOUND_SESSIONS, STABLE_VALUES -> archive("aa17bb19/memory-node");
            case NEW_CLUSTER_MARK, SQL_FOREIGN_KEY_CHECK -> archive("aa17bb19/sqlite-node");
            case EXACT_KEYS -> archive("145d76c5/stored-keys");
            case SQL_PROGRAM_CHECKS -> archive("145d76c5/sqlite-node");
            case LEASE_REVOCATION -> archive("145d76c5/deadlines");
            case FAILED_COMMANDS -> archive("6ade796d/host");
            case SQL_EXACT_GUARDS -> archive("6ade796d/sqlite-node");
            case UNDONE_COMMANDS, TABLE_KEYS -> archive("a9370fdb/failures");
            case EMPTY_REFERENCES -> archive("b1935d97/memory-node");
            case COMPARED_WRITES -> Optional.empty(); // it changes only hashes, which WriteComparisonTest pins
            case SKIPPED_TOKENS -> Optional.empty(); // RestoredTokensTest pins the tokens at level 6
            case EXACT_VALUES -> Optional.empty(); // ExactValuesOnNodesTest pins the outcomes at level 6
            case LOGGED_SKIPS -> Optional.empty(); // no archive is opened with a skip; see FailedCommandsTest
            case VERDICTS -> Optional.empty(); // an entry that threw had stopped its node; see FailedCommandsTest
            case FAITHFUL_JSON, DATE_KEYS -> Optional.empty(); // DeclaredOrderTest pins the outcomes at level 7
            case SQL_REPREPARES -> Optional.empty(); // ClosedStatementTest pins those of earlier levels
            case COMPARED_SQL_AND_STATE -> Optional.empty(); // it changes only hashes
            // These decide what a leader may append, what a frame must carry, or the form of a new snapshot.
            case HISTORY_IDS, FILE_SETS, POLICY_PAUSE, PINNED_VALUE_FORMAT, HASH_RESTARTS, TERM_STARTS ->
                Optional.empty();
        };
    }

    private static Optional<Check> archive(String name) {
        return Optional.of(directory -> new ArchiveCheck(Archive.named(name), directory).run());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("features")
    @DisplayName("gives other answers than an old release if it is active one level early")
    void isNoticedIfEarly(LibraryFeature feature, @TempDir Path directory) throws ReflectiveOperationException {
        Field level = LibraryFeature.class.getDeclaredField("level");
        level.setAccessible(true);
        int released = feature.level();

        level.setInt(feature, released - 1);
        try {
            assertThatThrownBy(() -> checkOf(feature).orElseThrow().run(directory))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining(ArchiveCheck.OTHER_ANSWERS);
        } finally {
            level.setInt(feature, released);
        }
    }
}
