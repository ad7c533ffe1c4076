package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteImport;
import io.balsa.raft.sqlite.SqliteMigration;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the examples of SQLite, RocksDB, slow queries and imports in the guide to databases. */
class DatabaseGuidesTest {

    private static final Path THIS = Path.of("src/test/java/io/balsa/raft/ledger/DatabaseGuidesTest.java");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```java(.*?)```");
    private static final byte[] KEY = "customer".getBytes(UTF_8);
    private static final byte[] ANN = "ann".getBytes(UTF_8);

    @TempDir
    private static Path home;

    static class Customers implements SqliteCommands {
        @Override
        public void initialize(Connection db) throws SQLException {
            try (Statement create = db.createStatement()) {
                create.executeUpdate("CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT UNIQUE)");
            }
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO customers (name) VALUES (?)")) {
                insert.setString(1, new String(command.data(), UTF_8));
                insert.executeUpdate();
            }
            return new byte[0];
        }
    }

    static final class NamedCustomers extends Customers {
        @Override
        public Map<Integer, SqliteMigration> migrations() {
            return Map.of(2, db -> {
                try (Statement script = db.createStatement()) {
                    script.executeUpdate("""
                            PRAGMA foreign_keys = OFF;
                            BEGIN;
                            CREATE TABLE next (id INTEGER PRIMARY KEY, name TEXT NOT NULL);
                            INSERT INTO next SELECT id, coalesce(name, '') FROM customers;
                            DROP TABLE customers;
                            ALTER TABLE next RENAME TO customers;
                            CREATE UNIQUE INDEX customer_names ON customers (name);
                            COMMIT;
                            VACUUM;
                            """);
                }
            });
        }

        @Override
        public boolean wantsFullTrial() {
            return true;
        }
    }

    static final class CustomerSearch extends SqliteService<String, Long, String, Long> {
        static final Protocol<String, Long, String, Long> PROTOCOL =
                new Protocol<>(Codec.utf8(), Codec.int64(), Codec.utf8(), Codec.int64());

        CustomerSearch() {
            super(PROTOCOL);
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            new Customers().initialize(db);
        }

        @Override
        protected Long execute(Connection db, String name) throws SQLException {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO customers (name) VALUES (?)")) {
                insert.setString(1, name);
                return insert.executeLargeUpdate();
            }
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected Long read(Connection db, String part) throws SQLException {
            try (PreparedStatement count = db.prepareStatement("SELECT count(*) FROM customers WHERE instr(name, ?)")) {
                count.setString(1, part);
                return count.executeQuery().getLong(1);
            }
        }
    }

    @Test
    void slowQueriesShowCompiledCode() throws IOException {
        String source = Files.readString(THIS);

        assertThat(JAVA_BLOCK.matcher(section("Slow queries")).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block.group(1)));
    }

    @ParameterizedTest
    @CsvSource({"SQLite, 3", "RocksDB, 2", "Importing a database, 1"})
    void sectionShowsCompiledCode(String heading, int blocks) throws IOException {
        String source = Files.readString(THIS);

        assertThat(JAVA_BLOCK.matcher(section(heading)).results())
                .hasSize(blocks)
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block.group(1)));
    }

    private static String section(String heading) throws IOException {
        return Files.readString(Path.of("../../docs/guides/databases.md"))
                .split("\n## " + heading + "\n", 2)[1]
                .split("\n## ", 2)[0];
    }

    @Test
    void migratedDatabaseIsImported() throws IOException, SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + home.resolve("shop.db"))) {
            new Customers().initialize(db);
            for (SqliteMigration migration : new NamedCustomers().migrations().values()) {
                migration.run(db);
            }
        }

        SqliteImport.of(home.resolve("shop.db"), new Customers()).writeBackup("shop", home.resolve("shop.backup"));

        assertThat(home.resolve("shop.backup")).isNotEmptyFile();
    }

    @Nested
    class OnSqlite {

        final SqliteStateMachine database = new SqliteStateMachine(home.resolve("customers.db"), new Customers());

        @RegisterExtension
        final RaftCluster<StateMachine> cluster = RaftCluster.<StateMachine>of(1, () -> database)
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

        @Test
        void duplicateNameFailsItsCommand() {
            await().until(() -> cluster.node(1)
                    .levels()
                    .filter(levels -> levels.library() >= 5)
                    .isPresent());
            cluster.propose(ANN).join();

            assertThatThrownBy(cluster.propose(ANN)::join).cause().hasCauseInstanceOf(CommandFailedException.class);
        }
    }

    @Nested
    class WithConcurrentQueries {

        @RegisterExtension
        final RaftCluster<StateMachine> cluster = RaftCluster.<StateMachine>of(
                        1, () -> new CustomerSearch().stateMachine(home.resolve("search.db")))
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

        @Test
        void searchCountsTheMatchingNames() {
            var client = CustomerSearch.PROTOCOL.client(cluster);
            client.propose("ann").join();
            client.propose("bob").join();
            client.propose("joanna").join();

            assertThat(client.read("ann").join()).isEqualTo(2);
        }
    }

    @Nested
    class OnRocksDb {

        final RocksStateMachine database = new RocksStateMachine(home.resolve("rocksdb"), (batch, command) -> {
            byte[] previous = batch.get(KEY).orElse(new byte[0]); // sees earlier commands of the same batch
            batch.put(KEY, command.data());
            return previous;
        });

        @RegisterExtension
        final RaftCluster<StateMachine> cluster = RaftCluster.<StateMachine>of(1, () -> database)
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

        @Test
        void querySeesTheCommand() {
            RaftNode node = cluster.node(cluster.leader());
            cluster.propose(ANN).join();

            var value = node.read(ReadPolicy.LINEARIZABLE, () -> database.query(view -> view.get(KEY)));

            assertThat(value.join().orElseThrow()).isEqualTo(ANN);
        }
    }
}
