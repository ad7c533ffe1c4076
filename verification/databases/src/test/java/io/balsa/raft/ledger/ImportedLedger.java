package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.StateMachine;
import io.balsa.raft.imports.DatabaseImport;
import io.balsa.raft.rocksdb.RocksImport;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteImport;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A ledger that existed before it was replicated, on each database. Ann owns 100. The journal has incompressible
 * entries of 1 KiB.
 */
enum ImportedLedger {
    SQLITE {
        @Override
        void create(Path file, int entries) throws SQLException {
            try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file);
                    Statement statement = db.createStatement()) {
                new Ledger().initialize(db);
                statement.execute("INSERT INTO accounts VALUES ('ann', 100)");
                statement.execute("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + entries
                        + ") INSERT INTO journal SELECT i + 1000000, 'bank', 'ann', 1, randomblob(990) FROM n");
                statement.execute("PRAGMA journal_mode = WAL");
            }
        }

        @Override
        DatabaseImport importOf(Path file) {
            return SqliteImport.of(file, new Ledger());
        }

        @Override
        StateMachine stateMachine(Path file) {
            return new SqliteStateMachine(file, new Ledger());
        }

        @Override
        Map<String, Long> balances(StateMachine machine) {
            return ((SqliteStateMachine) machine).query(Ledger::balances);
        }

        @Override
        long entries(StateMachine machine) {
            return ((SqliteStateMachine) machine).query(db -> {
                try (Statement statement = db.createStatement()) {
                    return statement
                            .executeQuery("SELECT count(*) FROM journal")
                            .getLong(1);
                }
            });
        }

        @Override
        void forgeOneEntry(Path file) throws SQLException {
            try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file);
                    Statement statement = db.createStatement()) {
                statement.execute("UPDATE journal SET amount = 2 WHERE log_index = 1000007");
            }
        }
    },
    ROCKSDB {
        @Override
        void create(Path directory, int entries) throws RocksDBException {
            Random random = new Random(1);
            byte[] memo = new byte[1024];
            try (Options options = new Options().setCreateIfMissing(true);
                    RocksDB db = RocksDB.open(options, directory.toString())) {
                for (int entry = 1; entry <= entries; entry++) {
                    random.nextBytes(memo);
                    db.put(encode(1_000_000L + entry), memo);
                }
                db.put("ann".getBytes(UTF_8), encode(100));
            }
        }

        @Override
        DatabaseImport importOf(Path directory) {
            return RocksImport.of(directory, new RocksLedger());
        }

        @Override
        StateMachine stateMachine(Path directory) {
            return new RocksStateMachine(directory, new RocksLedger());
        }

        @Override
        Map<String, Long> balances(StateMachine machine) {
            return ((RocksStateMachine) machine).query(RocksLedger::balances);
        }

        @Override
        long entries(StateMachine machine) {
            return ((RocksStateMachine) machine).query(view -> {
                long[] count = {0};
                view.scan(new byte[0], (key, value) -> key[0] == 0 && ++count[0] > 0);
                return count[0];
            });
        }

        @Override
        void forgeOneEntry(Path directory) throws RocksDBException {
            List<ColumnFamilyDescriptor> names = List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY),
                    new ColumnFamilyDescriptor("balsa_records".getBytes(UTF_8)));
            List<ColumnFamilyHandle> families = new ArrayList<>();
            try (DBOptions options = new DBOptions();
                    RocksDB db = RocksDB.open(options, directory.resolve("live").toString(), names, families)) {
                db.put(encode(1_000_007), new byte[1]);
                families.forEach(ColumnFamilyHandle::close);
            }
        }
    };

    abstract void create(Path path, int entries) throws Exception;

    abstract DatabaseImport importOf(Path path);

    abstract StateMachine stateMachine(Path path);

    abstract Map<String, Long> balances(StateMachine machine);

    abstract long entries(StateMachine machine);

    /** Edits the database of a stopped node. */
    abstract void forgeOneEntry(Path path) throws Exception;

    private static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
