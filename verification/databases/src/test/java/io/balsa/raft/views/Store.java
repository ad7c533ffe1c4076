package io.balsa.raft.views;

import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksService;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.sqlite.SqliteMigration;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;

/** The stores that have views. Each runs a {@link Program} on rows of numbers. */
enum Store {
    TABLES,
    SQLITE,
    ROCKSDB;

    static final int MAX_LEVEL = 1_000;

    private static final Codec<Long> LONG = Codec.int64();

    static final Protocol<Long, Long, Long, Long> PROTOCOL = new Protocol<>(LONG, LONG, LONG, LONG);

    /** A missing row reads as 0. */
    interface Rows {
        long get(long key);

        void put(long key, long value);
    }

    /** An application that does not depend on its store. */
    interface Program {
        long execute(Rows rows, long command);

        long read(Rows rows, long query);

        /** SQLite runs this as a migration for each even level, so each write is then a transaction of its own. */
        default void levelChanged(Rows rows, int level) {}

        default boolean readsConcurrently() {
            return true;
        }
    }

    StateMachine machine(Path path, Program program) {
        return switch (this) {
            case TABLES -> new OnTables(program);
            case SQLITE -> new OnSqlite(program).stateMachine(path);
            case ROCKSDB -> new OnRocksDb(program).stateMachine(path);
        };
    }

    private static final class OnTables extends TypedStateMachine<Long, Long, Long, Long> implements Rows {
        private final StateTable<Long, Long> even = declareTable("even", LONG, LONG);
        private final StateTable<Long, Long> odd = declareTable("odd", LONG, LONG);
        private final Program program;

        OnTables(Program program) {
            super(PROTOCOL);
            this.program = program;
        }

        @Override
        public long get(long key) {
            return (key % 2 == 0 ? even : odd).get(key).orElse(0L);
        }

        @Override
        public void put(long key, long value) {
            (key % 2 == 0 ? even : odd).put(key, value);
        }

        @Override
        protected boolean readsConcurrently() {
            return program.readsConcurrently();
        }

        @Override
        public void levelChanged(int from, int to) {
            program.levelChanged(this, to);
        }

        @Override
        protected Long execute(Long command) {
            return program.execute(this, command);
        }

        @Override
        protected Long read(Long query) {
            return program.read(this, query);
        }
    }

    private static final class OnSqlite extends SqliteService<Long, Long, Long, Long> {
        private final Program program;

        OnSqlite(Program program) {
            super(PROTOCOL);
            this.program = program;
        }

        @Override
        protected boolean readsConcurrently() {
            return program.readsConcurrently();
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            try (PreparedStatement create = db.prepareStatement("CREATE TABLE t (k INTEGER PRIMARY KEY, v INTEGER)")) {
                create.executeUpdate();
            }
        }

        @Override
        public Map<Integer, SqliteMigration> migrations() {
            return IntStream.rangeClosed(1, MAX_LEVEL / 2)
                    .mapToObj(half -> 2 * half)
                    .collect(Collectors.toMap(
                            level -> level, level -> db -> program.levelChanged(new SqlRows(db), level)));
        }

        @Override
        public void levelChanged(Connection db, int from, int to) {
            if (to % 2 == 1) {
                program.levelChanged(new SqlRows(db), to);
            }
        }

        @Override
        protected Long execute(Connection db, Long command) {
            return program.execute(new SqlRows(db), command);
        }

        @Override
        protected Long read(Connection db, Long query) {
            return program.read(new SqlRows(db), query);
        }
    }

    private record SqlRows(Connection db) implements Rows {

        @Override
        public long get(long key) {
            try (PreparedStatement select = db.prepareStatement("SELECT v FROM t WHERE k = ?")) {
                select.setLong(1, key);
                try (ResultSet row = select.executeQuery()) {
                    return row.next() ? row.getLong(1) : 0;
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void put(long key, long value) {
            try (PreparedStatement insert = db.prepareStatement("INSERT OR REPLACE INTO t VALUES (?, ?)")) {
                insert.setLong(1, key);
                insert.setLong(2, value);
                insert.executeUpdate();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static final class OnRocksDb extends RocksService<Long, Long, Long, Long> {
        private final Program program;

        OnRocksDb(Program program) {
            super(PROTOCOL);
            this.program = program;
        }

        @Override
        protected boolean readsConcurrently() {
            return program.readsConcurrently();
        }

        @Override
        public void levelChanged(RocksBatch batch, int from, int to) {
            program.levelChanged(new RocksRows(batch), to);
        }

        @Override
        protected Long execute(RocksBatch batch, Long command) {
            return program.execute(new RocksRows(batch), command);
        }

        @Override
        protected Long read(RocksView view, Long query) {
            return program.read(new RocksRows(view), query);
        }
    }

    private record RocksRows(RocksView view) implements Rows {

        @Override
        public long get(long key) {
            try {
                return view.get(LONG.encode(key)).map(LONG::decode).orElse(0L);
            } catch (RocksDBException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void put(long key, long value) {
            try {
                ((RocksBatch) view).put(LONG.encode(key), LONG.encode(value));
            } catch (RocksDBException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
