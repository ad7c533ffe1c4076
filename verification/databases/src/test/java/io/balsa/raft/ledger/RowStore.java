package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

/** Numbered rows in either database. A command holds a block number and a version, and sets that block's rows to the version. */
enum RowStore {
    SQLITE("database/db", "database/db", "database/db-wal", "database/db-shm") {
        @Override
        StateMachine machine(Path directory) {
            return new SqliteStateMachine(directory.resolve("db"), new Sql());
        }

        @Override
        Map<Integer, Integer> rows(StateMachine machine) {
            return ((SqliteStateMachine) machine).query(db -> {
                Map<Integer, Integer> rows = new TreeMap<>();
                try (Statement sql = db.createStatement();
                        ResultSet found =
                                sql.executeQuery("SELECT id, value FROM rows INDEXED BY versions WHERE version > 0")) {
                    while (found.next()) {
                        rows.put(found.getInt(1), versionOf(found.getInt(1), found.getBytes(2)));
                    }
                }
                return rows;
            });
        }
    },
    ROCKSDB(
            "database/live/MANIFEST-\\d+",
            "database/live/\\d+\\.sst",
            "database/live/\\d+\\.blob",
            "database/live/\\d+\\.log",
            "database/live/OPTIONS-\\d+",
            "database/live/CURRENT",
            "database/live/IDENTITY") {
        @Override
        StateMachine machine(Path directory) {
            return new RocksStateMachine(directory, new Rocks());
        }

        @Override
        Map<Integer, Integer> rows(StateMachine machine) {
            return ((RocksStateMachine) machine).query(view -> {
                Map<Integer, Integer> rows = new TreeMap<>();
                view.scan(new byte[0], (key, value) -> {
                    int id = ByteBuffer.wrap(key).getInt();
                    rows.put(id, versionOf(id, value));
                    return true;
                });
                return rows;
            });
        }
    };

    static final int BLOCK_ROWS = 50;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> files;

    RowStore(String... files) {
        this.files = List.of(files);
    }

    abstract StateMachine machine(Path directory);

    /** The version of each row. */
    abstract Map<Integer, Integer> rows(StateMachine machine);

    /** A pattern for each kind of file that the database uses. */
    List<String> files() {
        return files.stream().distinct().toList();
    }

    /** The file without which the database cannot be opened. */
    String firstFile() {
        return files.get(0);
    }

    String dataFile() {
        return files.get(1);
    }

    /** Every second value is large enough for a blob file. */
    private static byte[] valueOf(int id, int version) {
        byte[] value = new byte[id % 2 == 0 ? 100 : 300];
        new Random(31L * id + version).nextBytes(value);
        return ByteBuffer.wrap(value).putInt(version).array();
    }

    private static int versionOf(int id, byte[] value) {
        int version = ByteBuffer.wrap(value).getInt();
        assertThat(value).as("row %d", id).isEqualTo(valueOf(id, version));
        return version;
    }

    private static final class Sql implements SqliteCommands {

        @Override
        public void initialize(Connection db) throws SQLException {
            try (Statement sql = db.createStatement()) {
                sql.executeUpdate("CREATE TABLE rows (id INTEGER PRIMARY KEY, version, value)");
                sql.executeUpdate("CREATE INDEX versions ON rows (version)");
            }
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            ByteBuffer in = ByteBuffer.wrap(command.data());
            int first = in.getInt() * BLOCK_ROWS;
            int version = in.getInt();
            try (PreparedStatement put = db.prepareStatement("REPLACE INTO rows VALUES (?, ?, ?)")) {
                for (int id = first; id < first + BLOCK_ROWS; id++) {
                    put.setInt(1, id);
                    put.setInt(2, version);
                    put.setBytes(3, valueOf(id, version));
                    put.executeUpdate();
                }
            }
            return new byte[0];
        }
    }

    private static final class Rocks implements RocksCommands {

        @Override
        public void configure(DBOptions database, ColumnFamilyOptions data) {
            data.setEnableBlobFiles(true).setMinBlobSize(200);
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            ByteBuffer in = ByteBuffer.wrap(command.data());
            int first = in.getInt() * BLOCK_ROWS;
            int version = in.getInt();
            int replaced = 0;
            for (int id = first; id < first + BLOCK_ROWS; id++) {
                byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(id).array();
                replaced += batch.get(key).isPresent() ? 1 : 0;
                batch.put(key, valueOf(id, version));
            }
            return new byte[] {(byte) replaced};
        }
    }
}
