package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class SqliteLargeCommandTest {

    private static final int LIMIT = 6 << 20;

    private static final class Blobs implements SqliteCommands {
        @Override
        public void initialize(Connection db) throws SQLException {
            try (Statement create = db.createStatement()) {
                create.executeUpdate("CREATE TABLE blobs (value BLOB)");
            }
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO blobs VALUES (?)")) {
                insert.setBytes(1, command.data());
                insert.executeUpdate();
            }
            return new byte[0];
        }
    }

    @TempDir
    private static Path directory;

    @RegisterExtension
    private final RaftCluster<SqliteStateMachine> cluster = RaftCluster.byId(
                    1, id -> new SqliteStateMachine(directory.resolve(id + ".db"), new Blobs()))
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES).maxCommandBytes(LIMIT));

    @Test
    void aLargeValueSurvivesARestart() {
        cluster.propose(new byte[LIMIT]).join();

        cluster.kill(1);
        cluster.restart(1);
        cluster.propose(new byte[1]).join();

        String sum = cluster.inspect(1, machine -> Script.query(machine, "SELECT sum(length(value)) FROM blobs"));
        assertThat(sum).contains(Integer.toString(LIMIT + 1));
    }
}
