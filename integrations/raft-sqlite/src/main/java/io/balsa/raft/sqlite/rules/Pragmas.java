package io.balsa.raft.sqlite.rules;

import static io.balsa.raft.sqlite.rules.SqlRules.hazardIf;

import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard.Reason;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What each of SQLite's pragmas touches, and so where it may run. */
public final class Pragmas {

    /** Pragmas that read replicated data. */
    private static final Set<String> INSPECTIONS =
            names("foreign_key_check foreign_key_list index_info index_list index_xinfo integrity_check quick_check"
                    + " table_info table_list table_xinfo");

    /** Pragmas that write inside a transaction, like a statement. */
    private static final Set<String> TRANSACTIONAL = names("application_id incremental_vacuum user_version");

    /** Pragmas whose results depend on the file's layout, on batches or on the driver's build. */
    private static final Set<String> LOCAL =
            names("collation_list compile_options data_version database_list freelist_count function_list module_list"
                    + " page_count pragma_list schema_version");

    /** Pragmas that change the file, and not only the connection. */
    private static final Set<String> MAINTENANCE = names("default_cache_size optimize wal_checkpoint");

    /** Pragmas that change every connection of the process. */
    private static final Set<String> GLOBAL = names("hard_heap_limit soft_heap_limit temp_store_directory");

    /** Settings that change what statements do, so that all nodes must configure them alike. */
    private static final Set<String> SEMANTIC = names(
            "automatic_index case_sensitive_like foreign_keys full_column_names ignore_check_constraints"
                    + " legacy_alter_table recursive_triggers reverse_unordered_selects short_column_names trusted_schema");

    private static final Set<String> TUNING =
            names("analysis_limit auto_vacuum busy_timeout cache_size cache_spill cell_size_check checkpoint_fullfsync"
                    + " count_changes defer_foreign_keys empty_result_callbacks fullfsync journal_size_limit"
                    + " max_page_count mmap_size read_uncommitted secure_delete shrink_memory temp_store threads"
                    + " wal_autocheckpoint writable_schema");

    /** The values that the adapter can honour. */
    private static final Map<String, Set<String>> FIXED = Map.of(
            "journal_mode", names("WAL"),
            "locking_mode", names("NORMAL"),
            "synchronous", names("NORMAL FULL EXTRA 1 2 3"),
            "encoding", names("UTF-8 UTF8"),
            "page_size", names("4096"),
            "query_only", names("OFF FALSE NO 0"));

    /** Settings that change only how fast statements run. */
    private static final Set<String> SPEED =
            names("busy_timeout cache_size cache_spill cell_size_check checkpoint_fullfsync fullfsync"
                    + " journal_size_limit mmap_size read_uncommitted secure_delete shrink_memory soft_heap_limit"
                    + " wal_autocheckpoint");

    /** Settings that work inside a transaction and that {@code ConnectionState} can read and restore. */
    private static final Set<String> RESTORABLE = names(
            "analysis_limit automatic_index count_changes empty_result_callbacks"
                    + " full_column_names ignore_check_constraints legacy_alter_table recursive_triggers"
                    + " query_only reverse_unordered_selects short_column_names threads trusted_schema writable_schema");

    private static final Set<String> SKIPPED_SETTINGS = names("max_page_count temp_store");

    private Pragmas() {}

    /**
     * The rules from library level 4, which only warn about what cannot make replicas differ. A pragma is judged by its name,
     * because compiling one can be enough to apply it.
     */
    static Optional<Hazard> checkFromLevel4(SqlStatement sql, Scope scope, SqlRules text) {
        Scope like = scope == Scope.INITIALIZE ? Scope.MIGRATION : scope;
        if (scope.sharesTransaction()
                && TRANSACTIONAL.contains(sql.pragma())
                && sql.has(2, ".")
                && !sql.name(1).equals("MAIN")) {
            return hazardIf(true, "PRAGMA " + sql.pragma() + " of another database", Reason.UNREPLICATED);
        }
        return text.check(sql, like).stream()
                .findFirst()
                .map(hazard ->
                        new Hazard(hazard.name(), milder(sql, scope, text).orElse(hazard.reason())));
    }

    private static Optional<Reason> milder(SqlStatement sql, Scope scope, SqlRules text) {
        String pragma = sql.pragma();
        boolean sets = sql.hasPragmaValue();
        if (scope == Scope.MIGRATION || scope == Scope.INITIALIZE) {
            boolean ignored = scope == Scope.INITIALIZE && FIXED.containsKey(pragma);
            return ignored ? Optional.of(Reason.NO_EFFECT) : reasonIf(pragma.equals("schema_version"), Reason.COOKIE);
        } else if (pragma.equals("optimize") || (SKIPPED_SETTINGS.contains(pragma) && sets)) {
            return Optional.of(Reason.SKIPPED);
        } else if (scope == Scope.SCHEMA && pragma.equals("schema_version")) {
            return Optional.of(Reason.COOKIE);
        } else if (scope == Scope.CONFIGURE) { // the adapter overrides these afterwards
            return reasonIf(FIXED.containsKey(pragma) && !pragma.equals("query_only"), Reason.NO_EFFECT);
        } else if (SPEED.contains(pragma)) {
            return reasonIf(sets || pragma.equals("shrink_memory"), Reason.TUNING);
        } else if (scope == Scope.COMMAND && pragma.equals("writable_schema")) {
            return reasonIf(sets, Reason.MIGRATION);
        } else if (pragma.equals("case_sensitive_like")) { // setting it back would not restore the built-in function
            return reasonIf(sets, Reason.RECONNECTS);
        } else if (RESTORABLE.contains(pragma) || (pragma.equals("defer_foreign_keys") && text.foreignKeys())) {
            return reasonIf(sets, Reason.RESTORED);
        }
        boolean ignored = switch (pragma) {
            case "page_size", "encoding", "auto_vacuum" -> true;
            case "foreign_keys" -> !text.foreignKeys(); // code that relies on switching them off deletes rows
            case "defer_foreign_keys" -> true;
            default -> FIXED.containsKey(pragma) && FIXED.get(pragma).contains(sql.pragmaValue());
        };
        return reasonIf(sets && ignored, Reason.NO_EFFECT);
    }

    private static Optional<Reason> reasonIf(boolean applies, Reason reason) {
        return applies ? Optional.of(reason) : Optional.empty();
    }

    /** A statement that does nothing, and has the columns of a pragma that is {@linkplain Reason#SKIPPED skipped}. */
    public static String skip(String sql) {
        return switch (SqlStatement.split(sql).getFirst().pragma()) {
            case "optimize" -> "PRAGMA optimize(0)";
            case "max_page_count" -> "SELECT " + Sqlite.NO_PAGE_LIMIT + " AS max_page_count";
            default -> "PRAGMA shrink_memory";
        };
    }

    static boolean isRestorable(String pragma) {
        return RESTORABLE.contains(pragma);
    }

    /** The names that table-valued pragmas have, if they exist, whose rows differ between nodes. */
    static Stream<String> localTables() {
        return Stream.of(LOCAL, MAINTENANCE, GLOBAL, TUNING, FIXED.keySet())
                .flatMap(Set::stream)
                .filter(pragma -> !isReplicated(pragma))
                .sorted()
                .map(pragma -> "pragma_" + pragma);
    }

    public static Optional<Hazard> check(SqlStatement sql, Scope scope) {
        String pragma = sql.pragma();
        String name = "PRAGMA " + pragma;
        boolean sets = sql.hasPragmaValue();
        if (!isKnown(pragma)) {
            return hazardIf(true, name, Reason.UNKNOWN);
        } else if (FIXED.containsKey(pragma) && sets && !FIXED.get(pragma).contains(sql.pragmaValue())) {
            return hazardIf(true, name + " = " + sql.pragmaValue(), Reason.FIXED);
        } else if (scope == Scope.CONFIGURE) {
            return pragma.equals("defer_foreign_keys")
                    ? hazardIf(sets, name, Reason.DEFERRED)
                    : hazardIf(writes(sql) && !pragma.equals("wal_checkpoint"), name + " in configure", Reason.WRITE);
        } else if (LOCAL.contains(pragma)) {
            return hazardIf(true, name, Reason.LOCAL);
        } else if (scope == Scope.MIGRATION || INSPECTIONS.contains(pragma) || TRANSACTIONAL.contains(pragma)) {
            return Optional.empty();
        } else if (!sets && !MAINTENANCE.contains(pragma)) {
            return hazardIf(!isReplicated(pragma), name, Reason.LOCAL);
        }
        return switch (pragma) {
            case "foreign_keys", "auto_vacuum" -> hazardIf(true, name, Reason.MIGRATION);
            case "defer_foreign_keys" -> hazardIf(true, name, Reason.DEFERRED);
            default -> hazardIf(true, name, Reason.SETTING);
        };
    }

    /** Whether a lower-case name, such as {@code pragma_page_count}, is a table-valued pragma that differs between nodes. */
    static boolean isLocalTable(String table) {
        String pragma = table.substring("pragma_".length());
        return isKnown(pragma) && !isReplicated(pragma);
    }

    /** Whether the statement is a pragma that only the writer's connection may run. */
    public static boolean changesFile(SqlStatement sql) {
        String pragma = sql.pragma();
        return writes(sql) || (sql.hasPragmaValue() && (FIXED.containsKey(pragma) || pragma.equals("auto_vacuum")));
    }

    public static boolean changesProcess(SqlStatement sql) {
        return GLOBAL.contains(sql.pragma()) && sql.hasPragmaValue();
    }

    public static boolean isInspection(SqlStatement sql) {
        return INSPECTIONS.contains(sql.pragma()) || (sql.has(0, "PRAGMA") && !sql.hasPragmaValue());
    }

    private static boolean writes(SqlStatement sql) {
        return switch (sql.pragma()) {
            case "optimize", "wal_checkpoint", "incremental_vacuum" -> true;
            case "application_id", "user_version", "schema_version", "default_cache_size" -> sql.hasPragmaValue();
            default -> false;
        };
    }

    private static boolean isReplicated(String pragma) {
        return INSPECTIONS.contains(pragma)
                || TRANSACTIONAL.contains(pragma)
                || SEMANTIC.contains(pragma)
                || pragma.equals("encoding")
                || pragma.equals("page_size");
    }

    private static boolean isKnown(String pragma) {
        return isReplicated(pragma)
                || LOCAL.contains(pragma)
                || MAINTENANCE.contains(pragma)
                || GLOBAL.contains(pragma)
                || TUNING.contains(pragma)
                || FIXED.containsKey(pragma);
    }

    private static Set<String> names(String words) {
        return Set.of(words.split(" ", -1));
    }
}
