package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.Codec;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A node whose database keys are JSON. The keys contain the numbers and map keys that the codec's versions encode
 * differently.
 */
public final class PriceServer implements SqliteCommands {

    record Seat(int row, int number) {}

    record Key(String show, double price, Map<Seat, Integer> seats) {}

    /** The command that rewrites the keys as the manual describes. It needs a build with the canonical codec. */
    public static final String MIGRATE = "migrate";

    private static final Codec<Key> KEYS = JacksonCodec.of(Key.class);

    private final int id;
    private final SqliteStateMachine database;
    private final RaftNode node;

    private PriceServer(String[] args) {
        id = Integer.parseInt(args[0]);
        database = new SqliteStateMachine(Path.of(args[1], "state.db"), this);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("prices")
                .id(id)
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofSeconds(5))
                        .heartbeatInterval(Duration.ofMillis(100))
                        .build())
                .storage(FileStorage.open(Path.of(args[1], "raft")))
                .transport(HttpTransport.builder()
                        .listen(URI.create(args[1 + id]).getAuthority())
                        .build())
                .stateMachine(database);
        for (int member = 1; member < args.length - 1; member++) {
            builder.member(member, args[1 + member]);
        }
        node = builder.build();
    }

    /** Takes the id, the directory and all members' addresses, then one step per line. */
    public static void main(String[] args) {
        PriceServer server = new PriceServer(args);
        server.node.start();
        System.out.println("ok");
        Steps.serve(server::run);
    }

    private void run(String step, List<String> arguments) {
        String first = arguments.get(0);
        switch (step) {
            case "offer" ->
                SqlServer.retry(() -> node.awaitLeader()
                        .thenCompose(leader -> leader.id().value() == id && Integer.parseInt(first) != id
                                ? node.transferLeadership(Integer.parseInt(first))
                                : CompletableFuture.completedFuture(leader.id())));
            case "put" -> SqlServer.retry(() -> node.propose(first.getBytes(UTF_8)));
            case "activate" -> SqlServer.retry(() -> node.features().activate(new Levels(Integer.parseInt(first), 1)));
            case "rows" -> expect(first, "SELECT count(*) FROM prices");
            case "find" -> expect("1", "SELECT count(*) FROM prices WHERE key = ?", first);
            case "findOnOwnThread" ->
                expect("1", "SELECT count(*) FROM prices WHERE key = '" + keyOf(canonical(), first) + "'");
            case "holds" -> expect("1", "SELECT count(*) > 0 FROM prices WHERE instr(key, '" + first + "')");
            default -> throw new IllegalArgumentException(step);
        }
    }

    private void expect(String expected, String sql, String... shows) {
        String actual = SqlServer.retry(() ->
                node.read(ReadPolicy.LINEARIZABLE, () -> database.query(db -> value(db, sql, shows))));
        if (!actual.equals(expected)) {
            throw new AssertionError(sql + " returned " + actual + ", not " + expected);
        }
    }

    private static String value(Connection db, String sql, String... shows) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            for (int i = 0; i < shows.length; i++) {
                statement.setString(i + 1, keyOf(codecOf(db), shows[i]));
            }
            ResultSet rows = statement.executeQuery();
            return rows.next() ? rows.getString(1) : "no row";
        }
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate("CREATE TABLE prices (key TEXT PRIMARY KEY)");
            statement.executeUpdate("CREATE TABLE migrated (done INTEGER)");
        }
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        String show = new String(command.data(), UTF_8);
        if (show.equals(MIGRATE)) {
            migrate(db);
            return new byte[0];
        }
        try (PreparedStatement statement = db.prepareStatement("INSERT OR IGNORE INTO prices VALUES (?)")) {
            statement.setString(1, keyOf(codecOf(db), show));
            statement.executeUpdate();
        }
        return new byte[0];
    }

    private static void migrate(Connection db) throws SQLException {
        Codec<Key> codec = canonical();
        List<String> keys = new ArrayList<>();
        try (Statement statement = db.createStatement();
                PreparedStatement update = db.prepareStatement("UPDATE OR REPLACE prices SET key = ? WHERE key = ?")) {
            try (ResultSet rows = statement.executeQuery("SELECT key FROM prices ORDER BY key")) {
                while (rows.next()) {
                    keys.add(rows.getString(1));
                }
            }
            for (String old : keys) {
                update.setString(1, new String(codec.encode(codec.decode(old.getBytes(UTF_8))), UTF_8));
                update.setString(2, old);
                update.executeUpdate();
            }
            statement.executeUpdate("INSERT INTO migrated VALUES (1)");
        }
    }

    private static Codec<Key> codecOf(Connection db) throws SQLException {
        return value(db, "SELECT count(*) FROM migrated").equals("0") ? KEYS : canonical();
    }

    private static Codec<Key> canonical() {
        return JacksonCodec.canonical(Key.class);
    }

    @SuppressWarnings("FloatingPointLiteralPrecision") // JDK 17 prints it with other digits than later ones
    private static String keyOf(Codec<Key> codec, String show) {
        return new String(codec.encode(new Key(show, 2e23, Map.of(new Seat(3, 14), 1))), UTF_8);
    }
}
