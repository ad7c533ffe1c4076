package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

/**
 * Named counters in one {@link Database}. A command is a name: it increments that counter and returns the new value, so
 * a result reveals a lost or repeated command. A query is a name too.
 */
final class Counters {

    /** What a version of the application adds to the counters. The first version adds nothing. */
    interface Version {

        Version FIRST = new Version() {};

        default StateMachine inMemory(StateMachine counters, ToLongFunction<String> reader) {
            return counters;
        }

        default SqliteCommands inSqlite(SqliteCommands counters) {
            return counters;
        }

        default RocksCommands inRocks(RocksCommands counters) {
            return counters;
        }

        default Duration electionTimeout() {
            return Duration.ofSeconds(5);
        }

        /** Gives a standalone node its initial members. The ids of {@code peers} count from 1. */
        default void addMembers(RaftNode.Builder node, int id, List<URI> peers) {
            for (int i = 0; i < peers.size(); i++) {
                node.member(i + 1, peers.get(i).toString());
            }
        }

        default byte[] query(StateMachine machine, byte[] query, ToLongFunction<String> reader) {
            return Long.toString(reader.applyAsLong(new String(query, UTF_8))).getBytes(UTF_8);
        }
    }

    private final AtomicLong applied = new AtomicLong();
    private final AtomicLong queried = new AtomicLong();
    private final Version version;
    private final StateMachine machine;
    private final ToLongFunction<String> reader;

    Counters(Database database, Path path, Version version) {
        this.version = version;
        if (database == Database.SQLITE) {
            SqliteStateMachine sqlite = new SqliteStateMachine(path, version.inSqlite(new InSqlite()));
            machine = sqlite;
            reader = name -> sqlite.query(connection -> select(connection, name));
        } else if (database == Database.ROCKSDB) {
            RocksStateMachine rocks = new RocksStateMachine(path, version.inRocks(new InRocks()));
            machine = rocks;
            reader = name -> rocks.query(view -> get(view, name.getBytes(UTF_8)));
        } else {
            InMemory memory = new InMemory();
            machine = version.inMemory(memory, memory::get);
            reader = memory::get;
        }
    }

    StateMachine machine() {
        return machine;
    }

    /** The number of commands that this process has applied, replayed ones included. */
    long applied() {
        return applied.get();
    }

    /** The number of queries that this process has evaluated. */
    long queried() {
        return queried.get();
    }

    byte[] query(byte[] name) {
        queried.incrementAndGet();
        return version.query(machine, name, reader);
    }

    private byte[] result(long value) {
        applied.incrementAndGet();
        return Long.toString(value).getBytes(UTF_8);
    }

    /**
     * Reads counters with a scan that stays within its prefix. Every release must return the same result for such a
     * scan.
     */
    private final class InRocks implements RocksCommands {

        @Override
        public void configure(DBOptions database, ColumnFamilyOptions data) {
            data.useCappedPrefixExtractor(2).setMemtablePrefixBloomSizeRatio(0.001);
            data.setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10)));
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            long[] previous = {0};
            batch.scan(command.data(), (key, value) -> {
                previous[0] = Arrays.equals(key, command.data()) ? Long.parseLong(new String(value, UTF_8)) : 0;
                return false;
            });
            byte[] value = result(previous[0] + 1);
            batch.put(command.data(), value);
            return value;
        }
    }

    static long get(RocksView view, byte[] name) throws RocksDBException {
        return view.get(name)
                .map(value -> Long.parseLong(new String(value, UTF_8)))
                .orElse(0L);
    }

    static long select(Connection connection, String name) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("SELECT value FROM counters WHERE name = ?")) {
            select.setString(1, name);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }

    private final class InSqlite implements SqliteCommands {

        @Override
        public void initialize(Connection connection) throws SQLException {
            try (Statement create = connection.createStatement()) {
                create.executeUpdate("CREATE TABLE counters (name TEXT PRIMARY KEY, value INTEGER NOT NULL)");
            }
        }

        @Override
        public byte[] apply(Connection connection, Command command) throws SQLException {
            String name = new String(command.data(), UTF_8);
            long value = select(connection, name) + 1;
            try (PreparedStatement replace = connection.prepareStatement("REPLACE INTO counters VALUES (?, ?)")) {
                replace.setString(1, name);
                replace.setLong(2, value);
                replace.executeUpdate();
            }
            return result(value);
        }
    }

    private final class InMemory implements StateMachine {

        private final Properties values = new Properties();

        long get(String name) {
            return Long.parseLong(values.getProperty(name, "0"));
        }

        @Override
        public byte[] apply(Command command) {
            String name = new String(command.data(), UTF_8);
            long value = get(name) + 1;
            values.setProperty(name, Long.toString(value));
            return result(value);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            Properties captured = (Properties) values.clone();
            return Optional.of(out -> captured.store(out, null));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            values.clear();
            values.load(in);
        }
    }
}
