package io.balsa.raft.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.sqlite.TimedSqliteCommands;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TimedTypedStateMachine;
import io.balsa.raft.typed.TypedClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.Function;

/** Natural mistakes in a state machine or its wrapper, which a node refuses or reports. */
@Tag("long")
@Timeout(120)
final class MistakesOnNodesTest {

    private static final Protocol<Long, Long, String, String> PROTOCOL =
            JacksonCodec.protocol(Long.class, Long.class, String.class, String.class);

    @TempDir
    private Path directory;

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    private static final class Sequence {
        private long last;

        Long next(Connection db, Long order) {
            return db == null ? order : ++last;
        }
    }

    /** A command reserves a seat for that many milliseconds. */
    private static class Seats extends TimedTypedStateMachine<Long, Long, String, String> {
        final StateTable<Long, Long> deadlines = declareTable("deadlines", Codec.int64(), Codec.int64());
        final TableIndex<Long, Long> byDay =
                deadlines.index("by-day", (seat, _) -> Key.of(LocalDate.ofEpochDay(-seat), DayOfWeek.MONDAY));

        Seats() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(Long millis) {
            deadlines.put(deadlines.size(), now() + millis);
            return byDay.with("no date").keys().count();
        }

        @Override
        public long nextDeadline() {
            return deadlines.range().stream()
                    .mapToLong(Map.Entry::getValue)
                    .min()
                    .orElse(NO_DEADLINE);
        }

        @Override
        protected void expire() {}

        @Override
        public void levelChanged(int from, int to) {
            deadlines.put(-1L, NO_DEADLINE);
        }

        @Override
        protected String read(String query) {
            TableIndex<Long, Long> found = switch (query) {
                case "date" -> byDay.atMost(LocalDate.ofEpochDay(-1));
                case "enum" -> byDay.with(LocalDate.EPOCH).atLeast(DayOfWeek.MONDAY);
                default -> byDay.with(query);
            };
            return found.keys().toList().toString();
        }
    }

    private static final class SeatsWithHelper extends Seats {
        private final Sequence ids = new Sequence();

        @Override
        protected Long execute(Long millis) {
            return ids.next(null, millis);
        }
    }

    private RaftNode start(StateMachine machine) {
        nodes.start(nodes.builder(1, 1).applicationLevels(1, 2).stateMachine(machine));
        return nodes.leader();
    }

    private static String bugs(RaftNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.kind() == RaftHealth.Kind.STATE_MACHINE_BUG)
                .map(RaftHealth.Problem::sentence)
                .collect(Collectors.joining());
    }

    @Test
    void stateInAHelperRefusesOnlyANodeThatBeginsACluster() {
        MemoryStorage storage = new MemoryStorage();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() ->
                            nodes.start(nodes.builder(1, 1).storage(storage).stateMachine(new SeatsWithHelper())))
                    .hasMessageContaining("the object in its field ids changes");
            nodes.stop(1);
        }
        nodes.start(nodes.builder(1, 1).storage(storage).stateMachine(new Seats()));
        PROTOCOL.client(nodes.leader()).propose(1L << 40).join();
        nodes.stop(1);

        RaftNode withData = nodes.start(nodes.builder(1, 1).storage(storage).stateMachine(new SeatsWithHelper()));
        RaftNode joining =
                nodes.start(nodes.builder(2).member(1, "local:1").join().stateMachine(new SeatsWithHelper()));

        await().until(() -> withData.health().ready());
        assertThat(bugs(withData)).contains("field ids");
        assertThat(bugs(joining)).contains("field ids");
    }

    @Test
    void stateInADatabasesCommandsIsRefused() {
        class Counting implements RocksCommands {
            private long lastId;

            @Override
            public byte[] apply(RocksBatch batch, Command command) {
                return Codec.int64().encode(++lastId);
            }
        }
        var service = SqliteService.of(PROTOCOL, _ -> {}, new Sequence()::next, (_, query) -> query);

        assertThatThrownBy(() -> start(new RocksStateMachine(directory.resolve("rocks"), new Counting())))
                .hasMessageContaining("its field lastId changes");
        nodes.stop(1);
        assertThatThrownBy(() -> start(service.stateMachine(directory.resolve("db"))))
                .hasMessageContaining("its field last changes");
    }

    @Test
    void aFunctionMayReadTheCommandsTimeFromATransientField() {
        RaftNode node = start(new SqliteStateMachine(directory.resolve("db"), new SqliteCommands() {
            private transient long time;

            @Override
            public void configure(Connection db) throws SQLException {
                Function.create(db, "current_timestamp", new Function() {
                    @Override
                    protected void xFunc() throws SQLException {
                        result(time);
                    }
                });
            }

            @Override
            public byte[] apply(Connection db, Command command) throws SQLException {
                time = command.time();
                try (Statement select = db.createStatement();
                        ResultSet row = select.executeQuery("SELECT CURRENT_TIMESTAMP")) {
                    return Codec.int64().encode(row.getLong(1) - command.time());
                }
            }
        }));

        assertThat(Codec.int64().decode(node.propose(new byte[1]).join().result()))
                .isZero();
        assertThat(bugs(node)).isEmpty();
    }

    @Test
    void aWrapperThatDropsTimeAndMigrationsIsNamed() {
        Seats inner = new Seats();
        RaftNode node = start(command -> inner.apply(Objects.requireNonNull(command)));
        assertThat(bugs(node)).isEmpty();

        PROTOCOL.client(node).propose(500L).join();

        await().until(() -> bugs(node).contains("forward usesTime, nextDeadline and advance"));
        assertThatThrownBy(() -> node.features()
                        .activate(new Levels(Levels.LATEST_LIBRARY, 2))
                        .join())
                .hasMessageContaining("does not forward levelChanged");
        assertThat(node.levels().orElseThrow().application()).isOne();
        assertThat(node.health().ready()).isTrue();
    }

    @Test
    void aDeadlineThatStaysDueIsReportedAndCostsFewEntries() {
        RaftNode node = start(new Seats());

        PROTOCOL.client(node).propose(0L).join();

        await().until(() -> bugs(node).contains("is still due"));
        long start = System.nanoTime();
        long index = node.status().lastIndex();
        await().until(() -> node.status().lastIndex() >= index + 3);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
    }

    @Test
    void soIsOneOfSqlite() {
        RaftNode node = start(new SqliteStateMachine(directory.resolve("db"), new TimedSqliteCommands() {
            @Override
            public byte[] apply(Connection db, Command command) {
                return new byte[0];
            }

            @Override
            public long nextDeadline(Connection db) {
                return 0;
            }

            @Override
            public void advance(Connection db, long now) {}
        }));

        await().until(() -> bugs(node).contains("after 10 calls"));
    }

    @Test
    void aQueryFailsAtALookupThatWouldAnswerWrongly() {
        TypedClient<Long, Long, String, String> seats = PROTOCOL.client(start(new Seats()));
        for (int i = 0; i < 3; i++) {
            assertThat(seats.propose(1L << 40).join()).isZero();
        }

        assertThat(seats.read("date").join()).isEqualTo("[2, 1]");
        assertThatThrownBy(() -> seats.read("enum").join()).hasMessageContaining("an enum cannot be a bound");
        assertThatThrownBy(() -> seats.read("1970-01-01").join())
                .hasMessageContaining("its keys have a LocalDate at position 0");
    }
}
