package io.balsa.raft.sqlite.guard;

import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Scope;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a {@link Hazard} is refused or only logged. A database is strict if it has the table {@code balsa_strict}, which
 * every replica creates at the same log position and which snapshots carry (ADR 90). The library level selects the rules. Not
 * thread-safe.
 */
public final class Strictness {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft.sqlite");
    private static final String REFUSED = "refused: ";
    private static final int VERSION = 1;
    private static final int MAX_WARNINGS = 100;

    private final Path file;
    private final Set<String> warned = new HashSet<>();
    private final Map<String, Hazard> suspectedFunctions = new HashMap<>();
    private boolean strict;
    private long seed;
    private Optional<Hazard> foundInText = Optional.empty();
    private Optional<Hazard> foundInProgram = Optional.empty();

    public Strictness(Path file) {
        this.file = file;
    }

    /** Makes a database strict, unless it is. */
    public static void mark(Connection db, long seed) throws SQLException {
        if (!isMarked(db)) {
            Sqlite.execute(db, "CREATE TABLE balsa_strict (version INTEGER NOT NULL, seed INTEGER NOT NULL)");
            Sqlite.execute(db, "INSERT INTO balsa_strict VALUES (" + VERSION + ", " + seed + ")");
        }
    }

    /** A clause in the schema whose violation no command can catch below library level 4. */
    public static Optional<Hazard> fatalInSchema(Connection db) throws SQLException {
        SqlRules rules = new SqlRules(Set.of(), Sqlite.number(db, "PRAGMA foreign_keys") == 1);
        return hazardsInSchema(db, rules).stream()
                .filter(Strictness::isUncatchable)
                .findFirst();
    }

    private static boolean isUncatchable(Hazard hazard) {
        return hazard.reason() == Hazard.Reason.DEFERRED || hazard.reason() == Hazard.Reason.TRANSACTION;
    }

    public static SQLException refusal(Hazard hazard) {
        return new SQLException(REFUSED + hazard);
    }

    public static boolean isRefusal(Exception failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof SQLException
                        && String.valueOf(cause.getMessage()).startsWith(REFUSED));
    }

    private static boolean isMarked(Connection db) throws SQLException {
        return Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE name = 'balsa_strict'");
    }

    private static List<Hazard> hazardsInSchema(Connection db, SqlRules rules) throws SQLException {
        List<Hazard> hazards = new ArrayList<>();
        String select = "SELECT type, name, sql FROM sqlite_schema"
                + " WHERE sql NOT NULL AND name NOT IN ('balsa_records', 'balsa_strict')";
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(select)) {
            while (rows.next()) {
                String place = " in " + rows.getString(1) + " " + rows.getString(2);
                for (SqlStatement sql : SqlStatement.split(rows.getString(3))) {
                    rules.check(sql, Scope.SCHEMA)
                            .forEach(hazard -> hazards.add(new Hazard(hazard.name() + place, hazard.reason())));
                }
            }
        }
        return hazards;
    }

    /** Adopts the mode that the database holds. */
    public void load(Connection db) throws SQLException {
        strict = isMarked(db);
        seed = strict ? Sqlite.number(db, "SELECT seed FROM balsa_strict") : 0;
        if (strict && Sqlite.number(db, "SELECT version FROM balsa_strict") != VERSION) {
            throw new SQLException("a later release wrote its table balsa_strict; upgrade this node");
        }
    }

    public boolean isStrict() {
        return strict;
    }

    public long seed() {
        return seed;
    }

    /** Reports a hazard of the {@link SqlRules}. */
    public void report(Hazard hazard, Scope scope) throws SQLException {
        if (strict) {
            throw refusal(hazard);
        }
        if (scope != Scope.COMMAND && scope != Scope.DEADLINE) {
            foundInText = foundInText.or(() -> Optional.of(hazard));
            // Until the database is strict its functions are SQLite's own, so the setup is not refused at the call.
            if (hazard.reason() == Hazard.Reason.CLOCK || hazard.reason() == Hazard.Reason.LOCAL) {
                suspectedFunctions.putIfAbsent(hazard.name().split("\\(", 2)[0].toLowerCase(Locale.ROOT), hazard);
            }
        }
        warn(hazard.toString());
    }

    /** Reports a hazard of the {@code ProgramRules}. */
    void enforce(Hazard hazard) throws SQLException {
        if (strict && !hazard.reason().isHarmless()) {
            throw refusal(hazard);
        }
        warn(hazard.toString());
    }

    /** Whether the setup has mentioned a function that differs between nodes, if only in a default, trigger or view. */
    boolean suspectsFunctions() {
        return !suspectedFunctions.isEmpty();
    }

    /** Notes what the {@code ProgramRules} found in a statement of the setup, and the functions that the statement calls. */
    void noteInSetup(List<Hazard> hazards, Set<String> functions) {
        Stream<Hazard> calls = functions.stream().flatMap(name -> Stream.ofNullable(suspectedFunctions.get(name)));
        Optional<Hazard> first = Stream.concat(hazards.stream(), calls)
                .filter(hazard -> !hazard.reason().isHarmless())
                .findFirst();
        foundInProgram = foundInProgram.or(() -> first);
    }

    /** Rewrites the definitions that were stored before the rules applied, by the setup or in an imported file. */
    public void replaceRollbackClauses(Connection db) throws SQLException {
        for (String sql : Sql.column(db, "SELECT sql FROM main.sqlite_schema WHERE sql NOT NULL")) {
            String aborting = SqlStatement.abortInsteadOfRollback(sql);
            if (!aborting.equals(sql)) {
                warn(new Hazard("ROLLBACK in the schema", Hazard.Reason.ABORTS).toString());
                long writable = Sqlite.number(db, "PRAGMA writable_schema");
                long version = Sqlite.number(db, "PRAGMA schema_version");
                Sqlite.execute(db, "PRAGMA writable_schema = ON");
                Sqlite.execute(
                        db,
                        "UPDATE main.sqlite_schema SET sql = " + Sql.literal(aborting) + " WHERE sql = "
                                + Sql.literal(sql));
                Sqlite.execute(db, "PRAGMA schema_version = " + (version + 1));
                Sqlite.execute(db, "PRAGMA writable_schema = " + writable);
            }
        }
    }

    /** Logs what the schema could do when a statement uses it. */
    public void reviewSchema(Connection db, SqlRules rules) throws SQLException {
        for (Hazard hazard : hazardsInSchema(db, rules)) {
            if (hazard.reason() == Hazard.Reason.DEFERRED) {
                warn(hazard.name() + " is checked after each command from library level 4. Below that level, a command"
                        + " that violates it stops the nodes");
            } else if (isUncatchable(hazard)) {
                warn(hazard + ". A command that violates it stops the nodes");
            } else {
                warn(hazard
                        + (strict
                                ? ". A command that uses it will fail"
                                : ". Replicas can differ if a command uses it"));
            }
        }
    }

    /** The first hazard outside a command since the data was replaced. It ran before the log could tell that the database is new. */
    public Optional<Hazard> foundInSetup(int libraryLevel) {
        return LibraryFeature.SQL_PROGRAM_CHECKS.isActiveAt(libraryLevel) ? foundInProgram : foundInText;
    }

    public void forgetSetup() {
        foundInText = Optional.empty();
        foundInProgram = Optional.empty();
        suspectedFunctions.clear();
    }

    /** Logs a problem once. */
    public void warn(String problem) {
        if (warned.size() < MAX_WARNINGS && warned.add(problem)) {
            LOG.warn("SQLite database {}: {}", file, problem);
        }
    }
}
