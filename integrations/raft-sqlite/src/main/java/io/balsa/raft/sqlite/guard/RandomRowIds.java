package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Catalog;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteUpdateListener;

/**
 * Watches for row ids that SQLite may have drawn at random, as it does in a table that holds the largest id. The update hook does not
 * report whether SQLite or the application chose an id, but a second run of the same command would draw different random ids. Not
 * thread-safe.
 */
public final class RandomRowIds implements SQLiteUpdateListener {

    public static final String REASON =
            "a table holds the largest row id, so SQLite would pick the next at random; give the id";

    /** Ids below this limit are far from the largest id: no statement can insert enough rows to close the gap. */
    static final long HIGH = Long.MAX_VALUE - (1L << 48);

    /** SQLite draws uniformly from 1 to this id. */
    private static final long LARGEST_DRAWN = 1L << 62;

    /**
     * Ids up to this limit count as chosen by the application, so the command need not run twice. Only one random id in 2^40 is that small.
     */
    private static final long SMALL = 1L << 22;

    private static final long ODD_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final String INDIRECT_WRITES =
            "(type = 'trigger' AND name NOT GLOB '" + AutoincrementGuard.TRIGGER_PREFIX
                    + "*') OR (type = 'table' AND (rootpage = 0 OR sql LIKE '%SET%DEFAULT%'))";

    private record Table(String database, String name) {}

    private final GuardedConnection db;
    private final BooleanSupplier changedSchema;
    private final Set<String> fullTables = new HashSet<>(); // may include tables that no longer hold the largest id
    private final Set<String> filledTables = new HashSet<>(); // by the current run
    private boolean suspect; // of the current run
    private long fingerprint; // of the current run's suspect row ids
    private boolean mayPause; // no table is near the largest id, and an insert writes only the ids that it is given
    private boolean scanned;

    // The state of the hook.
    private boolean needed;
    private boolean paused;
    private boolean installed;

    /** @param changedSchema whether the current run may have renamed a table */
    RandomRowIds(GuardedConnection db, BooleanSupplier changedSchema) {
        this.db = db;
        this.changedSchema = changedSchema;
    }

    /** Finds the tables that hold the largest id, and from now on watches the writes to all tables. */
    public void scan() throws SQLException {
        fullTables.clear();
        filledTables.clear();
        mayPause = !Sql.isInSchema(db, INDIRECT_WRITES);
        for (Table table : tablesWithRowIds()) {
            long largest = largestId(table);
            mayPause &= largest < HIGH;
            if (largest == Long.MAX_VALUE) {
                fullTables.add(table.name());
            }
        }
        scanned = true;
    }

    public Set<String> fullTables() {
        return Set.copyOf(fullTables);
    }

    /** Installs the hook at the first statement of a transaction that needs it. A call of the hook costs as much as writing a small row. */
    void beforeStatement(String sql) {
        if (!needed && !(mayPause && LowIds.dependOnParameters(sql))) {
            setNeeded(scanned);
        }
    }

    public void beforeParameters(Collection<@Nullable Object> parameters) {
        if (!needed && !LowIds.areAll(parameters)) {
            setNeeded(scanned);
        }
    }

    public void beforeBatch(String sql, Collection<@Nullable Object> parameters) {
        paused = mayPause
                && !changedSchema.getAsBoolean()
                && LowIds.dependOnParameters(sql)
                && LowIds.areAll(parameters);
        setNeeded(needed || (scanned && !paused));
    }

    /** Whether a batch is running that cannot come near the largest id. */
    boolean isPaused() {
        return paused;
    }

    public void afterBatch() {
        paused = false;
        setNeeded(needed);
    }

    public void onCommit() {
        setNeeded(false);
    }

    private void setNeeded(boolean value) {
        needed = value;
        boolean wanted = needed && !paused;
        if (wanted && !installed) {
            db.addUpdateListener(this);
        } else if (installed && !wanted) {
            db.removeUpdateListener(this);
        }
        installed = wanted;
    }

    /** Whether the last run touched the largest id, so that the next needs a {@link #scan}. */
    public boolean isStale() {
        return !filledTables.isEmpty();
    }

    public void startRun() {
        suspect = false;
        fingerprint = 0;
    }

    /** Whether the run has inserted an id that may be random. */
    public boolean isSuspect() {
        return suspect;
    }

    /** A hash of the current run's ids that may be random. */
    public long fingerprint() {
        return fingerprint;
    }

    @Override
    public void onUpdate(Type type, String database, String table, long rowId) {
        mayPause &= rowId < HIGH;
        if (rowId == Long.MAX_VALUE) {
            filledTables.add(table);
        } else if (rowId > SMALL && rowId <= LARGEST_DRAWN && type == Type.INSERT && mayBeFull(table)) {
            suspect = true;
            fingerprint = fingerprint * ODD_MULTIPLIER + rowId;
        }
    }

    private boolean mayBeFull(String table) {
        if (fullTables.isEmpty() && filledTables.isEmpty()) {
            return false;
        }
        return fullTables.contains(table) || filledTables.contains(table) || changedSchema.getAsBoolean();
    }

    private List<Table> tablesWithRowIds() throws SQLException {
        List<Table> tables = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("PRAGMA table_list")) {
            while (rows.next()) {
                Table table = new Table(rows.getString("schema"), rows.getString("name"));
                if (List.of("table", "shadow").contains(rows.getString("type"))
                        && !rows.getBoolean("wr")
                        && !table.name().startsWith("sqlite_")
                        && !table.name().equals(Catalog.RECORDS)
                        && !table.database().equals(Catalog.OWN_DATABASE)) {
                    tables.add(table);
                }
            }
        }
        return tables;
    }

    /** The table's largest row id; {@link Long#MAX_VALUE} if its columns hide every alias of the row id. */
    private long largestId(Table table) throws SQLException {
        String database = Sql.identifier(table.database());
        List<String> columns = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(
                        "PRAGMA " + database + ".table_xinfo(" + Sql.literal(table.name()) + ")")) {
            while (rows.next()) {
                columns.add(rows.getString("name"));
            }
        }
        Optional<String> rowId = Stream.of("rowid", "_rowid_", "oid")
                .filter(alias -> columns.stream().noneMatch(alias::equalsIgnoreCase))
                .findFirst();
        String from = " FROM " + database + "." + Sql.identifier(table.name());
        return rowId.isEmpty() ? Long.MAX_VALUE : Sqlite.number(db, "SELECT max(" + rowId.get() + ")" + from);
    }
}
