package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.sqlite.SqliteCommands;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** {@link Counters} with two commands that throw. */
public final class FailingCounters implements Counters.Version {

    /** The command that stops the node. */
    public static final String POISON = "poison";

    /** The command that fails with {@link #CODE}. */
    static final String FAIL = "fail";

    static final int CODE = 0xabcd;

    FailingCounters() {}

    /** Starts a host in this process. */
    public static Server host(Path directory, URI client, URI peer) {
        return new Server(Server.Kind.HOST, new FailingCounters(), 1, directory, client, List.of(peer));
    }

    /** Returns the command, unless it is one of those that throw. */
    static Command checked(Command command) {
        return switch (new String(command.data(), UTF_8)) {
            case FAIL -> throw new CommandFailedException(CODE, "this command always fails", null);
            case POISON -> throw new LinkageError("this command stops the node");
            default -> command;
        };
    }

    @Override
    public StateMachine inMemory(StateMachine counters, ToLongFunction<String> reader) {
        return new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return counters.apply(checked(command));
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
        return new SqliteCommands() {
            @Override
            public void initialize(Connection connection) throws SQLException {
                counters.initialize(connection);
            }

            @Override
            public byte[] apply(Connection connection, Command command) throws SQLException {
                return counters.apply(connection, checked(command));
            }
        };
    }

    @Override
    public RocksCommands inRocks(RocksCommands counters) {
        return (batch, command) -> counters.apply(batch, checked(command));
    }
}
