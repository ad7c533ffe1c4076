package io.balsa.raft.benchmarks.database;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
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
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;
import org.sqlite.SQLiteConfig;

/** The baseline: a database with the adapter's settings, used without Balsa. A command reads a key and overwrites it. */
interface DirectDatabase extends AutoCloseable {

    /** Applies the commands in one transaction. Each is an eight-byte key and its value. */
    void apply(List<byte[]> commands) throws SQLException, RocksDBException;

    /** The same logic behind the adapter, on another database. */
    DurableStateMachine adapter(Path path);

    @Override
    void close() throws SQLException;

    /** Plain JDBC. */
    final class Sqlite implements DirectDatabase, SqliteCommands {

        private final Connection connection;

        Sqlite(Path file) throws SQLException {
            SQLiteConfig config = new SQLiteConfig();
            config.setJournalMode(SQLiteConfig.JournalMode.WAL);
            config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
            connection = config.createConnection("jdbc:sqlite:" + file.toUri());
            initialize(connection);
            connection.setAutoCommit(false);
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            try (Statement statement = db.createStatement()) {
                statement.execute("CREATE TABLE entries (key INTEGER PRIMARY KEY, value BLOB)");
            }
        }

        @Override
        public void apply(List<byte[]> commands) throws SQLException {
            for (byte[] command : commands) {
                update(connection, command);
            }
            connection.commit();
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            return update(db, command.data());
        }

        private static byte[] update(Connection db, byte[] command) throws SQLException {
            long key = ByteBuffer.wrap(command).getLong();
            try (PreparedStatement select = db.prepareStatement("SELECT value FROM entries WHERE key = ?");
                    PreparedStatement replace = db.prepareStatement("REPLACE INTO entries VALUES (?, ?)")) {
                select.setLong(1, key);
                byte[] existed;
                try (ResultSet rows = select.executeQuery()) {
                    existed = new byte[rows.next() ? 1 : 0];
                }
                replace.setLong(1, key);
                replace.setBytes(2, command);
                replace.executeUpdate();
                return existed;
            }
        }

        @Override
        public DurableStateMachine adapter(Path path) {
            return new SqliteStateMachine(path, this);
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    /** Plain RocksDB, without its write-ahead log. */
    final class Rocks implements DirectDatabase {

        static {
            RocksDB.loadLibrary();
        }

        private final Options options = new Options().setCreateIfMissing(true);
        private final ReadOptions reads = new ReadOptions();
        private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
        private final WriteBatchWithIndex batch = new WriteBatchWithIndex(true);
        private final RocksDB db;

        Rocks(Path directory) throws RocksDBException {
            db = RocksDB.open(options, directory.toString());
        }

        @Override
        public void apply(List<byte[]> commands) throws RocksDBException {
            for (byte[] command : commands) {
                byte[] key = Arrays.copyOf(command, Long.BYTES);
                batch.getFromBatchAndDB(db, reads, key);
                batch.put(key, command);
            }
            db.write(writes, batch);
            batch.clear();
        }

        @Override
        public DurableStateMachine adapter(Path path) {
            return new RocksStateMachine(path, (adapted, command) -> {
                byte[] value = command.data();
                byte[] key = Arrays.copyOf(value, Long.BYTES);
                byte[] existed = new byte[adapted.get(key).isPresent() ? 1 : 0];
                adapted.put(key, value);
                return existed;
            });
        }

        @Override
        public void close() {
            db.close();
            batch.close();
            writes.close();
            reads.close();
            options.close();
        }
    }
}
