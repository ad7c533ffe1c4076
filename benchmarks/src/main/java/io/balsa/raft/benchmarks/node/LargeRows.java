package io.balsa.raft.benchmarks.node;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.SplittableRandom;

/**
 * State machines that store a new, incompressible row of 30 KB for each command. The commands stay small, so no limit in bytes bounds
 * the work that waits in the log.
 */
final class LargeRows {

    private static final int ROW_BYTES = 30_000;
    private static final byte[] NO_RESULT = {};

    private LargeRows() {}

    static StateMachine inSqlite(Path file) {
        return new SqliteStateMachine(file, new SqliteCommands() {
            @Override
            public void initialize(Connection db) throws SQLException {
                try (Statement create = db.createStatement()) {
                    create.executeUpdate("CREATE TABLE documents (id INTEGER PRIMARY KEY, body BLOB)");
                }
            }

            @Override
            public byte[] apply(Connection db, Command command) throws SQLException {
                try (PreparedStatement insert = db.prepareStatement("INSERT INTO documents VALUES (?, ?)")) {
                    insert.setLong(1, command.index());
                    insert.setBytes(2, row(command));
                    insert.executeUpdate();
                }
                return NO_RESULT;
            }
        });
    }

    static StateMachine inRocksDb(Path directory) {
        return new RocksStateMachine(directory, (batch, command) -> {
            batch.put(ByteBuffer.allocate(Long.BYTES).putLong(command.index()).array(), row(command));
            return NO_RESULT;
        });
    }

    private static byte[] row(Command command) {
        byte[] row = new byte[ROW_BYTES];
        new SplittableRandom(command.index()).nextBytes(row);
        return row;
    }
}
