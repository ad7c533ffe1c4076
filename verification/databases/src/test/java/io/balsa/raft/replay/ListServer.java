package io.balsa.raft.replay;

import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The service of {@link RecoveryPointDrillTest}. A command appends its first eight bytes to a list, and returns their position. */
final class ListServer implements AutoCloseable {

    enum Store {
        MEMORY,
        SQLITE,
        ROCKSDB,
        WITNESS
    }

    final RaftNode node;
    private final Supplier<List<Long>> list;

    /** Starts a node in {@code home}, whose parent holds the peers' secret. */
    ListServer(Store store, Path home, int id, int port, UnaryOperator<RaftNode.Builder> members) throws IOException {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("bank")
                .id(id)
                .storage(FileStorage.open(Files.createDirectories(home).resolve("raft")))
                .transport(HttpTransport.builder()
                        .listen("127.0.0.1:" + port)
                        .tls(Tls.sharedSecret(home.resolveSibling("secret")))
                        .build());
        list = attach(store, home, builder, number -> {});
        node = members.apply(builder).build();
        node.start();
    }

    /** Gives the builder its state machine, which passes each number to {@code check} after writing it. Returns the query for the list. */
    static Supplier<List<Long>> attach(Store store, Path home, RaftNode.Builder builder, LongConsumer check) {
        return switch (store) {
            case MEMORY -> inMemory(builder, check);
            case SQLITE -> inSqlite(builder, home.resolve("list.db"), check);
            case ROCKSDB -> inRocksDb(builder, home.resolve("rocksdb"), check);
            case WITNESS -> asWitness(builder);
        };
    }

    /** Runs until its input ends. Arguments: the store, the directory, the id, the clients' port and three peer ports. */
    public static void main(String[] args) throws IOException {
        Path home = Path.of(args[1]);
        int id = Integer.parseInt(args[2]);
        UnaryOperator<RaftNode.Builder> members = builder ->
                builder.member(1, url(args[4])).member(2, url(args[5])).member(3, url(args[6]));
        try (ListServer server =
                        new ListServer(Store.valueOf(args[0]), home, id, Integer.parseInt(args[3 + id]), members);
                RaftEndpoint endpoint = RaftEndpoint.builder(server.node)
                        .listen("127.0.0.1:" + args[3])
                        .tls(certificateIn(home.resolve("..")))
                        .admin()
                        .backupDirectory(home.resolve("downloads"))
                        .start()) {
            System.out.println("serving " + endpoint.uri());
            var _ = System.in.readAllBytes();
        }
    }

    static String url(Object port) {
        return "https://127.0.0.1:" + port;
    }

    static Tls certificateIn(Path directory) {
        return Tls.pem(directory.resolve("tls.crt"), directory.resolve("tls.key"), directory.resolve("tls.crt"));
    }

    static long number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    List<Long> read() {
        return node.read(ReadPolicy.LINEARIZABLE, list).join();
    }

    private static Supplier<List<Long>> asWitness(RaftNode.Builder builder) {
        SnapshotConfig wholeLog =
                SnapshotConfig.builder().trailingEntries(100_000_000).build();
        builder.witness().config(RaftConfig.builder().snapshots(wholeLog).build());
        return List::of;
    }

    private static Supplier<List<Long>> inMemory(RaftNode.Builder builder, LongConsumer check) {
        List<Long> list = new ArrayList<>();
        builder.stateMachine(new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                list.add(number(command.data()));
                check.accept(number(command.data()));
                return bytes(list.size() - 1L);
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                ByteBuffer all = ByteBuffer.allocate(Long.BYTES * list.size());
                list.forEach(all::putLong);
                return Optional.of(out -> out.write(all.array()));
            }

            @Override
            public void restore(InputStream in) throws IOException {
                list.clear();
                for (ByteBuffer all = ByteBuffer.wrap(in.readAllBytes()); all.hasRemaining(); ) {
                    list.add(all.getLong());
                }
            }
        });
        return () -> List.copyOf(list);
    }

    private static Supplier<List<Long>> inSqlite(RaftNode.Builder builder, Path file, LongConsumer check) {
        SqliteStateMachine database = new SqliteStateMachine(file, new SqliteCommands() {
            @Override
            public void initialize(Connection db) throws SQLException {
                try (Statement create = db.createStatement()) {
                    create.executeUpdate("CREATE TABLE t (position INTEGER PRIMARY KEY, id INTEGER)");
                }
            }

            @Override
            public byte[] apply(Connection db, Command command) throws SQLException {
                try (PreparedStatement insert =
                        db.prepareStatement("INSERT INTO t (id) VALUES (?) RETURNING position")) {
                    insert.setLong(1, number(command.data()));
                    try (ResultSet row = insert.executeQuery()) {
                        row.next();
                        check.accept(number(command.data()));
                        return bytes(row.getLong(1) - 1);
                    }
                }
            }
        });
        builder.stateMachine(database);
        return () -> database.query(db -> {
            List<Long> list = new ArrayList<>();
            try (Statement select = db.createStatement();
                    ResultSet rows = select.executeQuery("SELECT id FROM t ORDER BY position")) {
                while (rows.next()) {
                    list.add(rows.getLong(1));
                }
            }
            return list;
        });
    }

    private static Supplier<List<Long>> inRocksDb(RaftNode.Builder builder, Path directory, LongConsumer check) {
        byte[] size = new byte[1];
        RocksStateMachine database = new RocksStateMachine(directory, (batch, command) -> {
            byte[] position = batch.get(size).orElse(bytes(0));
            batch.put(position, bytes(number(command.data())));
            batch.put(size, bytes(number(position) + 1));
            check.accept(number(command.data()));
            return position;
        });
        builder.stateMachine(database);
        return () -> database.query(view -> {
            List<Long> list = new ArrayList<>();
            for (long end = number(view.get(size).orElse(bytes(0))); list.size() < end; ) {
                list.add(number(view.get(bytes(list.size())).orElseThrow()));
            }
            return list;
        });
    }

    @Override
    public void close() {
        node.close();
    }
}
