package io.balsa.raft.verdicts;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksService;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.rocksdb.TimedRocksCommands;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.sqlite.TimedSqliteCommands;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** The databases, each with {@link Tallies} as a typed service. */
enum Engine {
    SQLITE,
    ROCKSDB;

    static final Codec<String> TEXT = Codec.utf8();

    private static final Protocol<String, String, String, String> PROTOCOL = new Protocol<>(TEXT, TEXT, TEXT, TEXT);

    DurableStateMachine machine(Path path, Tallies program) {
        return switch (this) {
            case SQLITE -> new OnSqlite(program).stateMachine(path);
            case ROCKSDB -> new OnRocksDb(program).stateMachine(path);
        };
    }

    Map<String, Long> counts(DurableStateMachine machine) {
        return switch (this) {
            case SQLITE -> ((SqliteStateMachine) machine).query(db -> new SqlRows(db).all());
            case ROCKSDB -> ((RocksStateMachine) machine).query(view -> new RocksRows(view).all());
        };
    }

    @SuppressWarnings("NullAway") // a null result is one of the bugs under test
    private static byte[] encode(@Nullable String result) {
        return result == null ? null : TEXT.encode(result);
    }

    private static final class OnSqlite extends SqliteService<String, String, String, String>
            implements TimedSqliteCommands {
        private final transient Tallies program;

        OnSqlite(Tallies program) {
            super(PROTOCOL);
            this.program = program;
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            try (Statement create = db.createStatement()) {
                create.executeUpdate("CREATE TABLE counts (name TEXT PRIMARY KEY, n INTEGER)");
            }
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            return TEXT.decode(command.data()).equals("null")
                    ? encode(program.execute(new SqlRows(db), "null"))
                    : super.apply(db, command);
        }

        @Override
        protected String execute(Connection db, String name) {
            return Objects.requireNonNull(program.execute(new SqlRows(db), name));
        }

        @Override
        protected String read(Connection db, String query) {
            return query;
        }

        /** So that the leader appends it while its apply thread is blocked. */
        @Override
        public boolean isRenewal(ByteBuffer command) {
            return true;
        }

        @Override
        public long nextDeadline(Connection db) {
            return Tallies.nextDeadline(new SqlRows(db).all());
        }

        @Override
        public void advance(Connection db, long now) {
            program.advance(new SqlRows(db));
        }
    }

    private record SqlRows(Connection db) implements Tallies.Rows {

        @Override
        public void add(String name) {
            try (PreparedStatement add =
                    db.prepareStatement("INSERT INTO counts VALUES (?, 1) ON CONFLICT DO UPDATE SET n = n + 1")) {
                add.setString(1, name);
                add.executeUpdate();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public Map<String, Long> all() {
            Map<String, Long> counts = new TreeMap<>();
            try (Statement select = db.createStatement();
                    ResultSet rows = select.executeQuery("SELECT name, n FROM counts")) {
                while (rows.next()) {
                    counts.put(rows.getString(1), rows.getLong(2));
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
            return counts;
        }

        @Override
        public Exception diskError() {
            return new SQLiteException("the disk has failed", SQLiteErrorCode.SQLITE_IOERR_WRITE);
        }
    }

    private static final class OnRocksDb extends RocksService<String, String, String, String>
            implements TimedRocksCommands {
        private final transient Tallies program;

        OnRocksDb(Tallies program) {
            super(PROTOCOL);
            this.program = program;
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            return TEXT.decode(command.data()).equals("null")
                    ? encode(program.execute(new RocksRows(batch), "null"))
                    : super.apply(batch, command);
        }

        @Override
        protected String execute(RocksBatch batch, String name) {
            return Objects.requireNonNull(program.execute(new RocksRows(batch), name));
        }

        @Override
        protected String read(RocksView view, String query) {
            return query;
        }

        /** So that the leader appends it while its apply thread is blocked. */
        @Override
        public boolean isRenewal(ByteBuffer command) {
            return true;
        }

        @Override
        public long nextDeadline(RocksView view) {
            return Tallies.nextDeadline(new RocksRows(view).all());
        }

        @Override
        public void advance(RocksBatch batch, long now) {
            program.advance(new RocksRows(batch));
        }
    }

    private record RocksRows(RocksView view) implements Tallies.Rows {

        private static final Codec<Long> LONG = Codec.int64();

        @Override
        public void add(String name) {
            try {
                long count = view.get(TEXT.encode(name)).map(LONG::decode).orElse(0L);
                ((RocksBatch) view).put(TEXT.encode(name), LONG.encode(count + 1));
            } catch (RocksDBException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public Map<String, Long> all() {
            Map<String, Long> counts = new TreeMap<>();
            try {
                view.scan(new byte[0], (key, value) -> counts.put(TEXT.decode(key), LONG.decode(value)) == null);
            } catch (RocksDBException e) {
                throw new IllegalStateException(e);
            }
            return counts;
        }

        @Override
        public Exception diskError() {
            return new RocksDBException(
                    "the disk has failed", new Status(Status.Code.IOError, Status.SubCode.NoSpace, ""));
        }
    }
}
