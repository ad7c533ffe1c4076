package io.balsa.raft.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** An application whose commands are lines of SQL. A command returns each line's rows, or its error. */
class Script implements SqliteCommands {

    static final RecordChanges POSITION = new RecordChanges(false, List.of(), Map.of(1L, new byte[1]));

    private final String settings;
    private final String schema;

    Script(String settings, String schema) {
        this.settings = settings;
        this.schema = schema;
    }

    @Override
    public void configure(Connection db) throws SQLException {
        update(db, settings);
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        update(db, schema);
    }

    @Override
    public byte[] apply(Connection db, Command command) {
        StringJoiner results = new StringJoiner(" ");
        for (String sql : new String(command.data(), UTF_8).split("\n", -1)) {
            try {
                results.add(rows(db, sql));
            } catch (SQLException e) {
                results.add(e.getMessage());
            }
        }
        return results.toString().strip().getBytes(UTF_8);
    }

    /** An application whose commands all do the same, and return its result or error. */
    static Script running(String settings, SqliteStateMachine.Query<?> body) {
        return new Script(settings, "CREATE TABLE t (a, b)") {
            @Override
            public byte[] apply(Connection db, Command command) {
                try {
                    return String.valueOf(body.run(db)).getBytes(UTF_8);
                } catch (SQLException e) {
                    return e.toString().getBytes(UTF_8);
                }
            }
        };
    }

    /** An initialized database, as an upgraded cluster has it. */
    SqliteStateMachine existing(Path file) {
        SqliteStateMachine machine = new SqliteStateMachine(file, this);
        machine.open((key, value) -> {});
        machine.clear();
        machine.commit(POSITION);
        return machine;
    }

    SqliteStateMachine strict(Path file) {
        SqliteStateMachine machine = existing(file);
        try {
            machine.bootstrapped(42);
            machine.commit(POSITION);
            return machine;
        } catch (RuntimeException e) {
            machine.close();
            throw e;
        }
    }

    /** Each line is a statement, a bar, and the name that its refusal starts with. The schema must have a table {@code t (a, b)}. */
    void assertRefusesByNameAndKeepsTheBatch(Path file, String lines) {
        try (SqliteStateMachine machine = strict(file)) {
            run(machine, "INSERT INTO t VALUES (0, 0)");

            for (String line : lines.lines().toList()) {
                int bar = line.lastIndexOf(" | ");
                assertThat(run(machine, line.substring(0, bar)))
                        .as(line)
                        .contains("refused: " + line.substring(bar + 3));
            }

            machine.commit(POSITION);
            assertThat(query(machine, "SELECT * FROM t")).isEqualTo("0,0");
        }
    }

    /** Each line is a statement, whose result in a strict database must be that of a plain connection. */
    void assertRunsAsSqliteDoes(Path file, String lines) throws SQLException {
        try (SqliteStateMachine machine = strict(file);
                Connection plain = Sqlite.connectInMemory()) {
            initialize(plain);
            plain.setAutoCommit(false);
            StringBuilder expected = new StringBuilder();
            for (String sql : lines.lines().toList()) {
                expected.append(rows(plain, sql)).append(' ');
            }

            assertThat(run(machine, lines)).isEqualTo(expected.toString().strip());
        }
    }

    static String run(SqliteStateMachine machine, String sql) {
        return new String(machine.apply(new Command(7, 1, ByteBuffer.wrap(sql.getBytes(UTF_8)))), UTF_8);
    }

    static String query(SqliteStateMachine machine, String sql) {
        return machine.query(db -> rows(db, sql));
    }

    static void update(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    static String rows(Connection db, String sql) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            return statement.execute() ? text(statement.getResultSet()) : "";
        }
    }

    static String text(ResultSet rows) throws SQLException {
        StringJoiner values = new StringJoiner(",");
        try (rows) {
            while (rows.next()) {
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    values.add(rows.getString(column));
                }
            }
        }
        return values.toString();
    }
}
