package io.balsa.raft.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import org.sqlite.BusyHandler;

/**
 * An application whose commands are random SQL, and whose results hold all that JDBC reports. It also runs on releases without
 * migrations, where it migrates in {@code levelChanged}.
 */
final class RandomProgram implements SqliteCommands {

    /** What a run does besides plain commands, batches, snapshots and restarts. */
    enum Feature {
        MIGRATIONS,
        AUTO_VACUUM,
        COUNTERS,
        SAVEPOINTS,
        QUERY_SETTINGS,
        QUERY_ROLLBACKS,
        OUTSIDE_READERS
    }

    static final String MIGRATION = """
            PRAGMA foreign_keys = OFF;
            CREATE TABLE next (id INTEGER PRIMARY KEY, name UNIQUE, visits CHECK (visits < 9));
            INSERT INTO next SELECT * FROM users;
            DROP TABLE users;
            ALTER TABLE next RENAME TO users;
            PRAGMA foreign_keys = ON;
            """;

    private static final String SCHEMA = """
            CREATE TABLE users (id INTEGER PRIMARY KEY, name UNIQUE, visits CHECK (visits < 9));
            CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT, user REFERENCES users ON DELETE CASCADE, day, pad);
            CREATE INDEX by_month ON orders (strftime('%m', day));
            CREATE TABLE tags (tag PRIMARY KEY, uses) WITHOUT ROWID;
            CREATE VIRTUAL TABLE notes USING fts5 (body);
            CREATE TRIGGER noted AFTER DELETE ON orders BEGIN INSERT INTO notes VALUES ('gone ' || old.user); END;
            """;

    /** Each {@code #} becomes a small number. */
    private static final List<String> STATEMENTS = List.of(
            "INSERT INTO users (name, visits) VALUES ('u#', #)",
            "insert into users (name, visits) values ('u#', 1) on conflict do update set visits = visits + 1",
            "INSERT OR FAIL INTO users (name, visits) VALUES ('u#', 1), ('U#', # + #)",
            " REPLACE INTO users VALUES (#, 'u#', 0)",
            "INSERT INTO orders (user, day, pad) VALUES (#, date('2024-01-31', '+# months'), zeroblob(# * 1500))",
            "INSERT INTO orders (user, day) SELECT id, '2024-0#-01' FROM users ORDER BY id LIMIT 2 RETURNING id",
            "INSERT OR IGNORE INTO tags VALUES ('t#', #)",
            "UPDATE users SET visits = visits + # WHERE name LIKE 'U#'",
            "UPDATE orders SET pad = NULL WHERE id % 7 = #",
            "DELETE FROM users WHERE id % 9 = #",
            "DELETE FROM orders WHERE strftime('%m', day) = '0#'",
            "SELECT group_concat(name) FROM users WHERE name LIKE 'u%'",
            "SELECT rowid FROM notes WHERE notes MATCH '#' ORDER BY rank, rowid",
            "SELECT id FROM orders WHERE user = #",
            "CREATE INDEX IF NOT EXISTS by_user ON orders (user, day)",
            "DROP INDEX IF EXISTS by_user",
            "PRAGMA user_version = #");

    private static final List<String> SAVEPOINTS = List.of("SAVEPOINT s", "ROLLBACK TO s", "RELEASE s");

    private final Set<Feature> features;
    private final BusyHandler onBusy;
    private int migratedTo;

    RandomProgram(Set<Feature> features, BusyHandler onBusy) {
        this.features = features;
        this.onBusy = onBusy;
    }

    @Override
    public void configure(Connection db) throws SQLException {
        BusyHandler.setHandler(db, onBusy);
        Script.update(db, "PRAGMA foreign_keys = ON");
        if (features.contains(Feature.AUTO_VACUUM)) {
            Script.update(db, "PRAGMA auto_vacuum = FULL");
        }
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        Script.update(db, SCHEMA);
    }

    @Override
    public Map<Integer, SqliteMigration> migrations() {
        return Map.of(2, migrationTo(2), 3, migrationTo(3));
    }

    private SqliteMigration migrationTo(int level) {
        return db -> {
            Script.update(db, MIGRATION);
            migratedTo = level;
        };
    }

    @Override
    public void levelChanged(Connection db, int from, int to) throws SQLException {
        if (migratedTo != to) {
            Script.update(db, MIGRATION);
        }
    }

    /** The command is a seed. */
    @Override
    public byte[] apply(Connection db, Command command) {
        return apply(db, command, /* flushesBeforeOrders= */ false);
    }

    /** @param flushesBeforeOrders whether the full-text index writes its buffer before each insert of an order */
    byte[] apply(Connection db, Command command, boolean flushesBeforeOrders) {
        Random random = new Random(command.buffer().getLong());
        StringJoiner results = new StringJoiner("\n");
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            String sql = statement(random);
            try {
                if (flushesBeforeOrders && sql.startsWith("INSERT INTO orders")) {
                    Script.update(db, "SAVEPOINT flush; RELEASE flush");
                }
                results.add(sql + " -> " + execute(db, sql, random));
            } catch (SQLException e) {
                results.add(sql + " -> " + e.getMessage());
            }
        }
        return results.toString().getBytes(UTF_8);
    }

    private String statement(Random random) {
        if (features.contains(Feature.SAVEPOINTS) && random.nextInt(5) == 0) {
            return SAVEPOINTS.get(random.nextInt(SAVEPOINTS.size()));
        } else if (features.contains(Feature.COUNTERS) && random.nextInt(8) == 0) {
            return "SELECT last_insert_rowid(), changes()";
        }
        StringBuilder sql = new StringBuilder();
        STATEMENTS
                .get(random.nextInt(STATEMENTS.size()))
                .chars()
                .forEach(c -> sql.append((char) (c == '#' ? '1' + random.nextInt(7) : c)));
        return sql.toString();
    }

    private String execute(Connection db, String sql, Random random) throws SQLException {
        String outcome;
        if (random.nextBoolean()) {
            try (PreparedStatement statement = db.prepareStatement(sql)) {
                outcome = outcome(statement, statement.execute());
            }
        } else {
            try (Statement statement = db.createStatement()) {
                outcome = outcome(statement, statement.execute(sql));
            }
        }
        return outcome;
    }

    private String outcome(Statement statement, boolean hasRows) throws SQLException {
        if (hasRows) {
            return Script.text(statement.getResultSet());
        }
        return features.contains(Feature.COUNTERS)
                ? statement.getUpdateCount() + " " + Script.text(statement.getGeneratedKeys())
                : "done";
    }

    String contents(Connection db) throws SQLException {
        StringJoiner contents = new StringJoiner("\n");
        for (String select : List.of(
                "name, sql FROM sqlite_schema WHERE name NOT LIKE 'balsa%' ORDER BY name",
                "* FROM users ORDER BY id",
                "id, user, day, length(pad) FROM orders ORDER BY id",
                "* FROM tags ORDER BY tag",
                "rowid, body FROM notes ORDER BY rowid",
                "* FROM sqlite_sequence",
                "* FROM pragma_user_version")) {
            contents.add(Script.rows(db, "SELECT " + select));
        }
        if (features.contains(Feature.AUTO_VACUUM)) {
            contents.add("free pages: " + Script.rows(db, "PRAGMA freelist_count"));
        }
        return contents.toString();
    }
}
