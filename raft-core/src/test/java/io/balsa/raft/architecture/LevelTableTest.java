package io.balsa.raft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the table of levels in {@code docs/operating/upgrades.md} with {@link LibraryFeature}. */
@Tag("long")
final class LevelTableTest {

    private final Page page = Page.read(SourceFile.reactorRoot().resolve("docs/operating/upgrades.md"));
    private final String table = page.prose().stream()
            .dropWhile(line -> !line.startsWith("| Library level |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .collect(Collectors.joining("\n"));

    /** The rows of each level. A row whose first cell is empty continues the level above it. */
    private final List<String> levels = List.of(table.split("\n(?=\\| \\d)", -1));

    @Test
    void theTableEndsAtTheLatestLevel() {
        assertThat(levels).hasSize(Levels.LATEST_LIBRARY);
        assertThat(Arrays.stream(LibraryFeature.values())
                        .mapToInt(LibraryFeature::level)
                        .max())
                .hasValue(Levels.LATEST_LIBRARY);
    }

    @ParameterizedTest
    @EnumSource
    void eachFeatureIsInTheRowsOfItsLevel(LibraryFeature feature) {
        assertThat(levels.get(feature.level() - 1))
                .startsWith("| " + feature.level() + " |")
                .contains(wordsFor(feature));
    }

    private static String wordsFor(LibraryFeature feature) {
        return switch (feature) {
            case HISTORY_IDS -> "must carry the history id";
            case FILE_SETS -> "file sets";
            case LOG_TIME -> "Log time";
            case POLICY_PAUSE -> "can be paused";
            case RECLAIMED_RESULTS -> "reclaimed";
            case BOUND_SESSIONS -> "bound to the history";
            case NEW_CLUSTER_MARK -> "In a new cluster, a SQLite database";
            case SQL_FOREIGN_KEY_CHECK -> "PRAGMA foreign_keys";
            case STABLE_VALUES -> "the same bytes on every JDK";
            case PINNED_VALUE_FORMAT -> "keep its value format";
            case EXACT_KEYS -> "JSON map keys";
            case SQL_PROGRAM_CHECKS -> "checks the compiled form";
            case LEASE_REVOCATION -> "revoke a lease";
            case FAILED_COMMANDS -> "before a wrapper sees its exception";
            case TERM_STARTS -> "where the latest terms start";
            case HASH_RESTARTS -> "comparison of results can start afresh";
            case SQL_EXACT_GUARDS -> "AUTOINCREMENT";
            case UNDONE_COMMANDS -> "changes no row";
            case TABLE_KEYS -> "unpaired surrogate";
            case EXACT_VALUES -> "that its codec would change";
            case EMPTY_REFERENCES -> "Optional<JsonNode>";
            case COMPARED_WRITES -> "compare what they write";
            case SKIPPED_TOKENS -> "skip ahead";
            case LOGGED_SKIPS -> "logs a record of each";
            case VERDICTS -> "by a verdict";
            case FAITHFUL_JSON -> "keep a declared order";
            case COMPARED_SQL_AND_STATE -> "parameters of SQLite's writes";
            case DATE_KEYS -> "LocalDate";
            case SQL_REPREPARES -> "stays usable after an error";
        };
    }
}
