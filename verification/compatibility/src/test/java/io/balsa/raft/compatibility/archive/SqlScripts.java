package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.typed.Codec;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** A SQLite database with JSON keys. Its scripts succeed, or store other rows, depending on the library level and on strictness. */
final class SqlScripts implements Application, SqliteCommands {

    record Seat(int row, int number) {}

    record Key(String show, double price, Map<Seat, Integer> seats) {}

    private static final Codec<Key> KEYS = JacksonCodec.of(Key.class);
    private static final String ADD_KEY = "key ";

    private final SqliteStateMachine database;

    SqlScripts(Path file) {
        database = new SqliteStateMachine(file, this);
    }

    @Override
    public StateMachine machine() {
        return database;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands(
                ADD_KEY + "opera",
                "INSERT INTO notes SELECT 'clock' WHERE date('now') > '2000'",
                "INSERT INTO notes SELECT 'pages' FROM 'pragma_page_count'",
                "INSERT INTO notes SELECT 'random ' || random() FROM sqlite_schema WHERE name = 'balsa_strict'",
                "CREATE TEMP TABLE work AS SELECT 'temporary' AS n; INSERT INTO notes SELECT n FROM work; DROP TABLE work",
                "INSERT INTO notes VALUES ('round " + number + "');"
                        + " INSERT INTO steps (previous) SELECT iif(key = 0, 0, last_insert_rowid()) FROM json_each('[1, 2, 3]')");
    }

    /** A key in another format would be a new row. */
    @Override
    public List<byte[]> sequel() {
        return Texts.commands(ADD_KEY + "opera", ADD_KEY + "ballet");
    }

    @Override
    public List<String> state() {
        return database.query(db -> Sql.column(db, """
                SELECT * FROM (SELECT 'note ' || text FROM notes ORDER BY rowid)
                UNION ALL SELECT * FROM (SELECT 'key ' || key || ' x' || uses FROM keys ORDER BY key)
                UNION ALL SELECT 'steps ' || group_concat(id || ':' || previous, ' ' ORDER BY id) FROM steps
                UNION ALL SELECT 'orders ' || count(*) FROM orders
                UNION ALL SELECT 'strict ' || count(*) FROM sqlite_schema WHERE name = 'balsa_strict'
                """));
    }

    @Override
    public void configure(Connection db) throws SQLException {
        Sql.update(db, "PRAGMA foreign_keys = ON");
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        Sql.update(db, """
                CREATE TABLE notes (text);
                CREATE TABLE keys (key TEXT PRIMARY KEY, uses);
                CREATE TABLE steps (id INTEGER PRIMARY KEY AUTOINCREMENT, previous);
                CREATE TABLE users (name PRIMARY KEY);
                CREATE TABLE orders (user REFERENCES users ON DELETE CASCADE);
                INSERT INTO users VALUES ('ann');
                INSERT INTO orders VALUES ('ann');
                """);
    }

    /** The pragma has no effect here, so the rebuild deletes the order unless the pragma is refused. */
    @Override
    public void levelChanged(Connection db, int from, int to) throws SQLException {
        run(db, """
                PRAGMA foreign_keys = OFF;
                CREATE TABLE next (name TEXT PRIMARY KEY);
                INSERT INTO next SELECT * FROM users;
                DROP TABLE users;
                ALTER TABLE next RENAME TO users;
                """);
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        String text = Texts.text(command.data());
        if (!text.startsWith(ADD_KEY)) {
            return Texts.bytes(run(db, text));
        }
        byte[] key = KEYS.encode(new Key(text.substring(ADD_KEY.length()), 12.5, Map.of(new Seat(3, 14), 1)));
        Sql.update(db, "INSERT INTO keys VALUES (?, 1) ON CONFLICT DO UPDATE SET uses = uses + 1", Texts.text(key));
        return key;
    }

    private static String run(Connection db, String script) throws SQLException {
        try {
            Sql.update(db, script);
            return "applied";
        } catch (SQLException e) {
            Sql.update(
                    db,
                    "INSERT INTO notes VALUES ('refused: ' || ?)",
                    script.replace('\n', ' ').strip());
            return "refused";
        }
    }
}
