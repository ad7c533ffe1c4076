package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.rocksdb.TimedRocksCommands;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.TimedSqliteCommands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

/**
 * The next version of {@link Counters}, which uses log time. Alarm n is due at n times
 * {@link #INTERVAL_MILLIS}. Alarms are set through an ordinary counter, so one can be pending while older servers still run.
 */
public final class Alarms implements Counters.Version {

    public static final long INTERVAL_MILLIS = 500;

    /** The counter of alarms that were set. */
    public static final String SET = "alarms-set";

    /** The counter of alarms that have rung. */
    public static final String RUNG = "alarms-rung";

    /** A command that returns the log time. The first version does not know it. */
    public static final String TIME = "time";

    private Alarms() {}

    /** Runs a {@link Server}, with its arguments. */
    public static void main(String[] args) throws IOException {
        Server.run(args, new Alarms());
    }

    @Override
    public StateMachine inMemory(StateMachine counters, ToLongFunction<String> reader) {
        return new TimedStateMachine() {
            @Override
            public byte[] apply(Command command) {
                return asksTime(command) ? text(command.time()) : counters.apply(command);
            }

            @Override
            public long nextDeadline() {
                return deadline(reader.applyAsLong(SET), reader.applyAsLong(RUNG));
            }

            @Override
            public void advance(long now) {
                if (nextDeadline() <= now) {
                    var _ = counters.apply(ring());
                }
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                return counters.snapshot();
            }

            @Override
            public void restore(InputStream in) throws IOException {
                counters.restore(in);
            }
        };
    }

    @Override
    public SqliteCommands inSqlite(SqliteCommands counters) {
        return new TimedSqliteCommands() {
            @Override
            public void initialize(Connection db) throws SQLException {
                counters.initialize(db);
            }

            @Override
            public byte[] apply(Connection db, Command command) throws SQLException {
                if (!asksTime(command)) {
                    return counters.apply(db, command);
                }
                try (Statement select = db.createStatement();
                        ResultSet rows = select.executeQuery("SELECT balsa_time()")) {
                    return text(rows.next() ? rows.getLong(1) : -1);
                }
            }

            @Override
            public long nextDeadline(Connection db) throws SQLException {
                return deadline(Counters.select(db, SET), Counters.select(db, RUNG));
            }

            @Override
            public void advance(Connection db, long now) throws SQLException {
                if (nextDeadline(db) <= now) {
                    var _ = counters.apply(db, ring());
                }
            }
        };
    }

    @Override
    public RocksCommands inRocks(RocksCommands counters) {
        return new TimedRocksCommands() {
            @Override
            public void configure(DBOptions database, ColumnFamilyOptions data) {
                counters.configure(database, data);
            }

            @Override
            public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
                return asksTime(command) ? text(batch.time()) : counters.apply(batch, command);
            }

            @Override
            public long nextDeadline(RocksView view) throws RocksDBException {
                return deadline(Counters.get(view, SET.getBytes(UTF_8)), Counters.get(view, RUNG.getBytes(UTF_8)));
            }

            @Override
            public void advance(RocksBatch batch, long now) throws RocksDBException {
                if (nextDeadline(batch) <= now) {
                    var _ = counters.apply(batch, ring());
                }
            }
        };
    }

    private static long deadline(long set, long rung) {
        return rung < set ? (rung + 1) * INTERVAL_MILLIS : TimedStateMachine.NO_DEADLINE;
    }

    private static Command ring() {
        return new Command(0, 0, ByteBuffer.wrap(RUNG.getBytes(UTF_8)));
    }

    private static boolean asksTime(Command command) {
        return new String(command.data(), UTF_8).equals(TIME);
    }

    private static byte[] text(long value) {
        return Long.toString(value).getBytes(UTF_8);
    }
}
