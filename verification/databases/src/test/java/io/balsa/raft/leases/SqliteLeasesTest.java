package io.balsa.raft.leases;

import static io.balsa.raft.TimedStateMachine.NO_DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.sqlite.TimedSqliteCommands;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deadlines and watches in a SQLite cluster. */
@Tag("long")
final class SqliteLeasesTest extends LeasesContract<SqliteStateMachine> {

    @Override
    SqliteStateMachine stateMachine(long node, Path path) {
        return new Leases(node).stateMachine(path);
    }

    @Test
    void aNewTimedClusterIsStrict() {
        client.propose(HOUR).join();

        long rows = cluster.inspect(1, machine -> machine.query(db -> number(db, "SELECT count(*) FROM balsa_strict")));

        assertThat(rows).isEqualTo(1);
    }

    private final class Leases extends SqliteService<Long, Long, String, Long> implements TimedSqliteCommands {

        private final long node;

        Leases(long node) {
            super(PROTOCOL);
            this.node = node;
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            update(db, "CREATE TABLE leases (expires); CREATE TABLE ended (at, id UNIQUE DEFAULT (random()))");
        }

        @Override
        protected Long execute(Connection db, Long millis) throws SQLException {
            obey(node, millis);
            return millis < 0
                    ? 0
                    : number(db, "INSERT INTO leases VALUES (balsa_time() + " + millis + ") RETURNING expires");
        }

        @Override
        protected Long read(Connection db, String query) throws SQLException {
            return number(
                    db,
                    query.equals("live") ? "SELECT count(*) FROM leases" : "SELECT coalesce(max(at), 0) FROM ended");
        }

        @Override
        public boolean isRenewal(ByteBuffer command) {
            return true;
        }

        @Override
        public long nextDeadline(Connection db) throws SQLException {
            return number(db, "SELECT coalesce(min(expires), " + NO_DEADLINE + ") FROM leases");
        }

        @Override
        public void advance(Connection db, long now) throws SQLException {
            if (nextDeadline(db) <= now) {
                update(db, """
                        DELETE FROM leases WHERE rowid = (SELECT rowid FROM leases ORDER BY expires, rowid);
                        INSERT INTO ended (at) VALUES (balsa_time())""");
            }
        }
    }

    private static void update(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    private static long number(Connection db, String sql) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql);
                ResultSet rows = statement.executeQuery()) {
            assertThat(rows.next()).as(sql).isTrue();
            return rows.getLong(1);
        }
    }
}
