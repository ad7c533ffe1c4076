package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.rocksdb.TimedRocksCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.sqlite.TimedSqliteCommands;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * The state of an application with log time, which its database keeps as one value. A command sets an alarm that rings at once, and a round
 * also leaves a deadline that stays pending.
 *
 * @param near the alarm's deadline, or 0 once it has rung
 * @param last the time of the last command
 */
record Alarms(long near, long far, long last, String journal) {

    private static final Alarms NONE = new Alarms(0, TimedStateMachine.NO_DEADLINE, 0, "");
    private static final String SEQUEL = "sequel";
    private static final long FAR_MILLIS = Duration.ofDays(1).toMillis();

    static Alarms parse(Optional<String> stored) {
        return stored.map(text -> text.split(",", 4))
                .map(fields -> new Alarms(
                        Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3]))
                .orElse(NONE);
    }

    String format() {
        return near + "," + far + "," + last + "," + journal;
    }

    /** The sequel's times differ in each run, so they stay out of the journal. */
    Alarms after(Command command, long time) {
        if (Texts.text(command.data()).equals(SEQUEL)) {
            return new Alarms(
                    time + 1,
                    far,
                    time,
                    journal + (time >= last ? "time goes on: " : "time went back: ") + SEQUEL + "\n");
        }
        return new Alarms(time + 1, time + FAR_MILLIS, time, journal + "set at " + time + "\n");
    }

    long deadline() {
        return near == 0 ? far : near;
    }

    Alarms at(long now) {
        if (near == 0 || near > now) {
            return this;
        }
        return new Alarms(0, far, last, journal + (journal.contains(SEQUEL) ? "rang" : "rang at " + now) + "\n");
    }

    abstract static class InDatabase implements Application {

        abstract Alarms current();

        @Override
        public List<byte[]> round(long number) {
            return Texts.commands("set");
        }

        @Override
        public List<byte[]> sequel() {
            return Texts.commands(SEQUEL);
        }

        @Override
        public List<String> state() {
            return (current().journal + "pending " + current().far).lines().toList();
        }

        @Override
        public boolean isSettled() {
            return current().near == 0;
        }
    }

    static final class InSqlite extends InDatabase implements TimedSqliteCommands {

        private final SqliteStateMachine database;

        InSqlite(Path file) {
            database = new SqliteStateMachine(file, this);
        }

        @Override
        public StateMachine machine() {
            return database;
        }

        @Override
        Alarms current() {
            return database.query(InSqlite::load);
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            Sql.update(db, "CREATE TABLE alarms (id INTEGER PRIMARY KEY, state)");
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            long time = Long.parseLong(Sql.column(db, "SELECT balsa_time()").get(0));
            store(db, load(db).after(command, time));
            return Texts.bytes(time);
        }

        @Override
        public long nextDeadline(Connection db) throws SQLException {
            return load(db).deadline();
        }

        @Override
        public void advance(Connection db, long now) throws SQLException {
            store(db, load(db).at(now));
        }

        private static Alarms load(Connection db) throws SQLException {
            return parse(Sql.column(db, "SELECT state FROM alarms").stream().findFirst());
        }

        private static void store(Connection db, Alarms alarms) throws SQLException {
            Sql.update(db, "REPLACE INTO alarms VALUES (1, ?)", alarms.format());
        }
    }

    static final class InRocks extends InDatabase implements TimedRocksCommands {

        private static final String KEY = "alarms";

        private final RocksStateMachine database;

        InRocks(Path directory) {
            database = new RocksStateMachine(directory, this);
        }

        @Override
        public StateMachine machine() {
            return database;
        }

        @Override
        Alarms current() {
            return database.query(InRocks::load);
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            store(batch, load(batch).after(command, batch.time()));
            return Texts.bytes(batch.time());
        }

        @Override
        public long nextDeadline(RocksView view) throws RocksDBException {
            return load(view).deadline();
        }

        @Override
        public void advance(RocksBatch batch, long now) throws RocksDBException {
            store(batch, load(batch).at(now));
        }

        private static Alarms load(RocksView view) throws RocksDBException {
            return parse(view.get(Texts.bytes(KEY)).map(Texts::text));
        }

        private static void store(RocksBatch batch, Alarms alarms) throws RocksDBException {
            batch.put(Texts.bytes(KEY), Texts.bytes(alarms.format()));
        }
    }
}
