package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.StateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;

/** A SQLite database whose commands violate a constraint after a write, and catch no error. */
final class FailingSql implements Application, SqliteCommands {

    private final SqliteStateMachine database;
    private final StateMachine machine;

    private FailingSql(Path file, Function<SqliteStateMachine, StateMachine> wrapper) {
        database = new SqliteStateMachine(file, this);
        machine = wrapper.apply(database);
    }

    static FailingSql plain(Path file) {
        return new FailingSql(file, database -> database);
    }

    /** The wrapper turns a command's exception into a result. Below library level 5, the command's write then stays. */
    static FailingSql behindACatchingWrapper(Path file) {
        return new FailingSql(file, FailingSql::catching);
    }

    private static StateMachine catching(SqliteStateMachine database) {
        Class<?>[] interfaces = {DurableStateMachine.class, FileSnapshots.class};
        return (StateMachine) Proxy.newProxyInstance(
                FailingSql.class.getClassLoader(), interfaces, (self, method, arguments) -> {
                    try {
                        return method.invoke(database, arguments);
                    } catch (InvocationTargetException e) {
                        if (method.getName().equals("apply")) {
                            return Texts.bytes("caught");
                        }
                        throw e.getCause();
                    }
                });
    }

    @Override
    public StateMachine machine() {
        return machine;
    }

    @Override
    public List<byte[]> round(long number) {
        String insert = "INSERT INTO notes VALUES ('round " + number + "')";
        return Texts.commands(insert, "INSERT INTO notes VALUES ('before failure " + number + "'); " + insert);
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("INSERT INTO notes SELECT 'sequel after ' || count(*) FROM notes");
    }

    @Override
    public List<String> state() {
        return database.query(db -> Sql.column(db, "SELECT text FROM notes ORDER BY rowid"));
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        Sql.update(db, "CREATE TABLE notes (text UNIQUE)");
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        Sql.update(db, Texts.text(command.data()));
        return Texts.bytes("applied");
    }
}
