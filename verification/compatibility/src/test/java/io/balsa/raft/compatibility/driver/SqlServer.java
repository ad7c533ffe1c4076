package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** A node whose commands are SQL. It records those that fail. */
public final class SqlServer implements SqliteCommands {

    /** The scripts of {@code configure}, {@code initialize} and {@code levelChanged}. */
    public enum Setup {
        /** Every release accepts this setup. */
        PLAIN("", "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, n)", ""),

        /** This setup cannot make replicas differ, but a new cluster of the third release refuses it. */
        HARMLESS("""
                PRAGMA page_size = 8192; PRAGMA synchronous = OFF; PRAGMA journal_mode = TRUNCATE; PRAGMA optimize;
                PRAGMA foreign_keys = ON; CREATE TEMP TABLE scratch (n);
                """, """
                CREATE TABLE notes (t REFERENCES t DEFERRABLE INITIALLY DEFERRED, body NOT NULL ON CONFLICT ROLLBACK);
                CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, n DEFAULT 0, since DEFAULT CURRENT_TIMESTAMP);
                """, """
                PRAGMA writable_schema = ON;
                UPDATE sqlite_schema SET sql = replace(sql, 'DEFAULT 0', 'DEFAULT 7') WHERE name = 't';
                PRAGMA schema_version = 1000;
                PRAGMA writable_schema = OFF;
                """),

        /** This setup's commands read the clock, and its table rebuild deletes orders. */
        HAZARDOUS("PRAGMA foreign_keys = ON; PRAGMA auto_vacuum = FULL; PRAGMA encoding = 'UTF-16'", """
                CREATE TABLE users (name PRIMARY KEY, since DEFAULT CURRENT_TIMESTAMP);
                CREATE TABLE orders (user REFERENCES users ON DELETE CASCADE);
                """, """
                PRAGMA foreign_keys = OFF;
                CREATE TABLE next (name TEXT PRIMARY KEY, since DEFAULT CURRENT_TIMESTAMP);
                INSERT INTO next SELECT * FROM users;
                DROP TABLE users;
                ALTER TABLE next RENAME TO users;
                """);

        private final String settings;
        private final String schema;
        private final String upgrade;

        Setup(String settings, String schema, String upgrade) {
            this.settings = settings;
            this.schema = schema;
            this.upgrade = upgrade;
        }
    }

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration RETRY = Duration.ofMillis(50);

    private final int id;
    private final Setup setup;
    private final SqliteStateMachine database;
    private final RaftNode node;

    private SqlServer(String[] args) {
        id = Integer.parseInt(args[0]);
        setup = Setup.valueOf(args[2]);
        database = new SqliteStateMachine(Path.of(args[1], "state.db"), this);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("sql")
                .id(id)
                .applicationLevels(1, 2)
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofSeconds(5))
                        .heartbeatInterval(Duration.ofMillis(100))
                        .divergenceInterval(16)
                        .snapshots(SnapshotConfig.builder()
                                .everyEntries(1L << 40)
                                .trailingEntries(0)
                                .build())
                        .build())
                .storage(FileStorage.open(Path.of(args[1], "raft")))
                .transport(HttpTransport.builder()
                        .listen(URI.create(args[2 + id]).getAuthority())
                        .reconnect(Duration.ofMillis(20), Duration.ofMillis(200))
                        .build())
                .stateMachine(database);
        for (int member = 1; member < args.length - 2; member++) {
            builder.member(member, args[2 + member]);
        }
        node = builder.build();
    }

    /** Takes the id, the directory, the setup and all members' addresses, then one step per line. The end of the input kills it. */
    public static void main(String[] args) throws IOException {
        SqlServer server = new SqlServer(args);
        BufferedReader steps = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try {
            server.node.start();
            System.out.println("ok");
            for (String line = steps.readLine(); line != null; line = steps.readLine()) {
                server.run(line.split("\t", -1));
                System.out.println("ok");
            }
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(SqlServer.class).error("Failed", e);
        }
        Runtime.getRuntime().halt(1);
    }

    private void run(String[] step) {
        switch (step[0]) {
            case "offer" -> offerLeadership(Integer.parseInt(step[1]));
            case "propose" -> retry(() -> node.propose(step[1].getBytes(UTF_8)));
            case "activate" ->
                retry(() -> node.features().activate(new Levels(Integer.parseInt(step[1]), Integer.parseInt(step[2]))));
            case "await-strict" -> retry(() -> read("SELECT seed FROM balsa_strict"));
            case "snapshot" -> retry(() -> node.snapshots().trigger());
            case "expect" -> {
                String actual = retry(() -> read(step[1]));
                if (!actual.equals(step[2])) {
                    throw new IllegalStateException(step[1] + " returned " + actual + ", not " + step[2]);
                }
            }
            default -> throw new IllegalArgumentException(step[0]);
        }
    }

    private CompletableFuture<String> read(String sql) {
        return node.read(ReadPolicy.LINEARIZABLE, () -> database.query(db -> value(db, sql)));
    }

    /** Transfers leadership if this node has it. */
    private void offerLeadership(int successor) {
        retry(() -> node.awaitLeader()
                .thenCompose(leader -> leader.id().value() == id && successor != id
                        ? node.transferLeadership(successor)
                        : CompletableFuture.completedFuture(leader.id())));
    }

    static <T> T retry(Supplier<CompletableFuture<T>> request) {
        long start = System.nanoTime();
        while (true) {
            try {
                return request.get()
                        .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                        .join();
            } catch (CompletionException e) {
                if (System.nanoTime() - start > PATIENCE.toNanos()) {
                    throw e;
                }
                new CompletableFuture<>()
                        .completeOnTimeout(0, RETRY.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }

    @Override
    public void configure(Connection db) throws SQLException {
        update(db, setup.settings);
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        update(db, "CREATE TABLE failed (sql);" + setup.schema);
    }

    @Override
    public void levelChanged(Connection db, int from, int to) throws SQLException {
        update(db, setup.upgrade);
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        try {
            update(db, new String(command.data(), UTF_8));
        } catch (SQLException e) {
            update(db, "INSERT INTO failed VALUES (" + command.index() + ")");
        }
        return new byte[0];
    }

    static void update(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    static String value(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            ResultSet rows = statement.executeQuery(sql);
            return rows.next() ? rows.getString(1) : "no row";
        }
    }
}
