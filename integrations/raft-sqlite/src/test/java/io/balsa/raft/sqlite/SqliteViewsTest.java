package io.balsa.raft.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Function;

@DisplayName("SqliteViewsTest: A concurrent query")
class SqliteViewsTest {

    private static final Protocol<String, String, String, Long> PROTOCOL =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.int64());
    private static final String TOTAL = "SELECT sum(amount) FROM amounts";
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT began() UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n";

    private final class Service extends SqliteService<String, String, String, Long> {

        Service() {
            super(PROTOCOL);
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        public void configure(Connection db) throws SQLException {
            Sqlite.execute(db, "PRAGMA cache_size = 77");
            Function.create(db, "began", new Function() {
                @Override
                protected void xFunc() throws SQLException {
                    began.complete(null);
                    result(1);
                }
            });
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            Sqlite.execute(db, "CREATE TABLE amounts (amount INTEGER)");
        }

        @Override
        public Map<Integer, SqliteMigration> migrations() {
            return Map.of(2, db -> {
                Sqlite.execute(db, "DELETE FROM amounts");
                duringMigration.run();
                Sqlite.execute(db, "INSERT INTO amounts VALUES (100)");
            });
        }

        @Override
        protected String execute(Connection db, String sql) throws SQLException {
            Sqlite.execute(db, sql);
            return "";
        }

        @Override
        protected Long read(Connection db, String sql) throws SQLException {
            return reader.handle(db, sql);
        }
    }

    private final CompletableFuture<Void> began = new CompletableFuture<>();
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    private volatile SqliteService.Handler<String, Long> reader = Sqlite::number;
    private Runnable duringMigration = () -> {};

    @TempDir
    private Path directory;

    private SqliteStateMachine machine;

    @BeforeEach
    void open() {
        machine = new Service().stateMachine(directory.resolve("db"));
        machine.open((key, value) -> {});
        machine.clear();
        add(1);
        commit();
    }

    @AfterEach
    void close() {
        mayEnd.complete(null);
        machine.close();
    }

    private void add(long amount) {
        execute("INSERT INTO amounts VALUES (" + amount + ")");
    }

    private void execute(String sql) {
        machine.apply(new Command(1, 1, ByteBuffer.wrap(sql.getBytes(UTF_8))));
    }

    private void commit() {
        machine.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[1])));
    }

    private QueryHandler capture() {
        return ((QueryHandler) machine).captureView().orElseThrow();
    }

    private static long ask(QueryHandler view, String sql) {
        return Codec.int64().decode(view.query(sql.getBytes(UTF_8)));
    }

    private static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    @Test
    void seesOneCommittedStateEvenInANestedQuery() throws Exception {
        QueryHandler view = capture();
        add(10);
        reader = (db, sql) -> {
            long first = Sqlite.number(db, sql);
            began.complete(null);
            mayEnd.join();
            return first + Sqlite.number(db, sql) + machine.query(nested -> Sqlite.number(nested, sql));
        };
        FutureTask<Long> query = start(() -> ask(view, TOTAL));
        began.join();

        commit();
        mayEnd.complete(null);

        assertThat(query.get()).isEqualTo(3);
        assertThat(ask(view, TOTAL)).isEqualTo(33);
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMIT", "end transaction", "ROLLBACK"})
    void cannotEndItsTransactionAlthoughAQueryOnTheApplyThreadCan(String end) {
        reader = (db, sql) -> {
            Sqlite.execute(db, end);
            return Sqlite.number(db, sql);
        };

        assertThatThrownBy(() -> ask(capture(), TOTAL)).hasMessageContaining("leave its transaction open");
        assertThat(ask((QueryHandler) machine, TOTAL)).isOne();
    }

    @Test
    void hasAConfiguredConnectionThatCannotWrite() {
        QueryHandler view = capture();

        assertThat(ask(view, "SELECT began()")).isOne();
        assertThat(ask(view, "PRAGMA cache_size")).isEqualTo(77);
        assertThatThrownBy(() -> ask(view, "DELETE FROM amounts RETURNING 1")).hasMessageContaining("SQLITE_READONLY");
    }

    @Test
    void waitsIfAllConnectionsAreInUse() throws Exception {
        QueryHandler view = capture();
        Set<Connection> used = ConcurrentHashMap.newKeySet();
        reader = (db, sql) -> {
            used.add(db);
            mayEnd.join();
            return Sqlite.number(db, sql);
        };
        List<FutureTask<Long>> queries = Stream.generate(() -> start(() -> ask(view, TOTAL)))
                .limit(2L * ReaderPool.MAX_CONNECTIONS)
                .toList();
        await().until(() -> used.size() >= ReaderPool.MAX_CONNECTIONS);

        mayEnd.complete(null);

        for (FutureTask<Long> query : queries) {
            assertThat(query.get()).isOne();
        }
        assertThat(used).hasSize(ReaderPool.MAX_CONNECTIONS);
    }

    @Test
    @Tag("long")
    void waitsForEarlierQueriesOnlyIfTheLogMustStartOver() throws Exception {
        QueryHandler view = capture();
        reader = (db, sql) -> {
            long total = Sqlite.number(db, sql);
            if (began.complete(null)) {
                mayEnd.join();
            }
            return total;
        };
        FutureTask<Long> scan = start(() -> ask(view, TOTAL));
        began.join();
        add(1);
        commit();
        assertThat(ask(view, TOTAL)).isEqualTo(2);

        execute("INSERT INTO amounts VALUES (zeroblob(" + LogGaps.MIN_LIMIT_BYTES + "))");
        execute("DELETE FROM amounts WHERE typeof(amount) = 'blob'");
        commit();
        FutureTask<Long> next = new FutureTask<>(() -> ask(view, TOTAL));
        Thread thread = new Thread(next);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        add(1); // commands go on
        commit();
        mayEnd.complete(null);

        assertThat(scan.get()).isOne();
        assertThat(next.get()).isEqualTo(3);
        add(1);
        commit();
        assertThat(Files.size(directory.resolve("db-wal"))).isLessThanOrEqualTo(WriteConnection.RETAINED_WAL_BYTES);
    }

    @Test
    void makesNoSecondGapUntilTheLogHasDoubledOrShrunk() throws IOException {
        LogGaps gaps = new LogGaps(directory.resolve("other"));
        List<Long> due = new ArrayList<>();

        try (RandomAccessFile log = new RandomAccessFile(directory + "/other-wal", "rw")) {
            for (long mebibytes : new long[] {128, 129, 130, 258, 259, 64, 129}) {
                log.setLength(mebibytes << 20);
                gaps.beforeQuery(() -> due.add(mebibytes));
            }
        }

        assertThat(due).containsExactly(129L, 259L, 129L);
    }

    @Test
    void isInterruptedWhenTheDatabaseCloses() {
        QueryHandler view = capture();
        FutureTask<Long> query = start(() -> ask(view, ENDLESS));
        began.join();

        machine.close();

        assertThatThrownBy(query::get).hasMessageContaining("SQLITE_INTERRUPT");
        assertThatThrownBy(() -> ask(view, TOTAL)).hasMessageContaining("closed");
        assertThat(((QueryHandler) machine).captureView()).isEmpty();
        assertThat(directory.resolve("db-wal")).doesNotExist();
    }

    @Test
    void failsEvenIfItCatchesTheInterruptionOfItsShortStatements() {
        QueryHandler view = capture();
        reader = (db, sql) -> {
            try {
                while (true) {
                    Sqlite.number(db, sql);
                }
            } catch (SQLException e) {
                return -1L;
            }
        };
        FutureTask<Long> query = start(() -> ask(view, "SELECT began()"));
        began.join();

        machine.clear();

        assertThatThrownBy(query::get).hasMessageContaining("restored");
    }

    @Test
    void neverSeesAPartOfAMigration() {
        QueryHandler view = capture();
        duringMigration =
                () -> assertThatThrownBy(start(() -> ask(view, TOTAL))::get).hasMessageContaining("migrated");

        machine.levelChanged(1, 2);
        commit();

        assertThat(ask(capture(), TOTAL)).isEqualTo(100);
    }

    @Test
    void reportsCorruptionSoThatTheFileIsReplaced() throws IOException {
        machine.close();
        byte[] bytes = Files.readAllBytes(directory.resolve("db"));
        Arrays.fill(bytes, bytes.length - 4096, bytes.length, (byte) 0x55);
        Files.write(directory.resolve("db"), bytes);
        machine = new Service().stateMachine(directory.resolve("db"));
        machine.open((key, value) -> {});

        assertThatThrownBy(() -> ask(capture(), TOTAL)).isInstanceOf(CorruptStateException.class);

        machine.clear();
        assertThat(directory.resolve("db-balsa/corrupt/db")).exists();
        assertThat(ask(capture(), TOTAL)).isZero();
    }

    @Test
    void needsTheOptIn() {
        try (SqliteStateMachine plain = SqliteService.of(PROTOCOL, db -> {}, (db, sql) -> "", Sqlite::number)
                .stateMachine(directory.resolve("plain"))) {
            plain.open((key, value) -> {});

            assertThat(((QueryHandler) plain).captureView()).isEmpty();
        }
    }
}
