package io.balsa.raft.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.sqlite.copy.SqliteCapture;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.testkit.conformance.DatabaseConformance;
import io.balsa.raft.testkit.conformance.DatabaseUnderTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConnection;

final class SqliteStateMachineTest implements DatabaseUnderTest<SqliteStateMachine> {

    private static final String INSERT = "INSERT INTO numbers SELECT count(*) FROM numbers";
    private static final RecordChanges POSITION = new RecordChanges(false, List.of(), Map.of(1L, new byte[1]));

    /** Runs statements separated by semicolons, and ignores the errors of those that end with a comment. */
    private static final class Statements implements SqliteCommands {

        @Override
        public void configure(Connection db) throws SQLException {
            Sqlite.execute(db, "PRAGMA foreign_keys = ON");
            Sqlite.execute(db, "PRAGMA synchronous = OFF");
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            Sqlite.execute(db, "CREATE TABLE numbers (n UNIQUE)");
        }

        @Override
        public void levelChanged(Connection db, int from, int to) throws SQLException {
            Sqlite.execute(db, "INSERT INTO numbers VALUES (" + from + to + ")");
        }

        @Override
        public byte[] apply(Connection db, Command command) throws SQLException {
            for (String sql : new String(command.data(), UTF_8).split(";", -1)) {
                try {
                    Sqlite.execute(db, sql);
                } catch (SQLException e) {
                    if (!sql.endsWith("--")) {
                        throw e;
                    }
                }
            }
            return numbers(db).getBytes(UTF_8);
        }
    }

    @TempDir
    private Path directory;

    private final Map<Long, byte[]> records = new TreeMap<>();

    @Override
    public SqliteStateMachine create(Path home) {
        return new SqliteStateMachine(home.resolve("test.db"), new Statements());
    }

    @Override
    public byte[] command(int index) {
        return INSERT.getBytes(UTF_8);
    }

    @Override
    public Object state(SqliteStateMachine machine) {
        return machine.query(SqliteStateMachineTest::numbers);
    }

    @TestFactory
    Stream<DynamicTest> conforms() {
        return DatabaseConformance.checks().stream()
                .map(check -> dynamicTest(check.name(), () -> check.run(this, directory)));
    }

    @Test
    void refusesAForeignDatabaseWithoutChangingIt() throws Exception {
        Path file = directory.resolve("test.db");
        try (Connection db = Sqlite.connect(file)) {
            Sqlite.execute(db, "CREATE TABLE precious (n)");
        }
        byte[] before = Files.readAllBytes(file);

        try (SqliteStateMachine machine = create(directory)) {
            assertThatThrownBy(() -> machine.open(records::put)).hasMessageContaining("use a new file");
        }

        assertThat(file).hasBinaryContent(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMIT", "COMMIT;BEGIN", "COMMIT;nonsense", "ROLLBACK;" + INSERT})
    void aCommandThatCommitsForcesARebuild(String sql) {
        try (SqliteStateMachine machine = withOneRow()) {
            apply(machine, INSERT);
            assertThatThrownBy(() -> apply(machine, sql)).isInstanceOf(IllegalStateException.class);
        }

        try (SqliteStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(records).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLBACK, ended the transaction",
        "INSERT OR ROLLBACK INTO numbers VALUES (0) --, SQLITE_CONSTRAINT",
        "PRAGMA max_page_count = 9;INSERT INTO numbers VALUES (zeroblob(99999)) --, SQLITE_FULL",
        "PRAGMA max_page_count = 9;INSERT INTO numbers VALUES (zeroblob(99999)), SQLITE_FULL"
    })
    @Tag("long")
    void aLostTransactionFailsAndLeavesTheLastCommit(String sql, String message) {
        try (SqliteStateMachine machine = withOneRow()) {
            apply(machine, INSERT);
            assertThatThrownBy(() -> apply(machine, sql)).hasMessageContaining(message);
        }

        try (SqliteStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(records).containsOnlyKeys(1L);
            assertThat(state(machine)).isEqualTo("0");
        }
    }

    @Test
    void aQueryThatCommitsPartOfABatchForcesARebuild() {
        try (SqliteStateMachine machine = withOneRow()) {
            apply(machine, INSERT);
            assertThatThrownBy(() -> {
                        machine.query(db -> {
                            db.commit();
                            return 0;
                        });
                        machine.commit(POSITION);
                    })
                    .hasMessageContaining("ended the transaction");
        }

        try (SqliteStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(records).isEmpty();
        }
    }

    @Test
    void savepointsAndCaughtViolationsKeepTheBatch() {
        try (SqliteStateMachine machine = withOneRow()) {
            machine.levelChanged(1, 2);
            apply(machine, "SAVEPOINT s;DELETE FROM numbers;ROLLBACK TO s;RELEASE s");
            apply(machine, "INSERT INTO numbers VALUES (0) --");
            machine.commit(POSITION);

            assertThat(state(machine)).isEqualTo("0,12");
        }
    }

    @Test
    void aQueryCannotWrite() {
        try (SqliteStateMachine machine = withOneRow()) {
            assertThatThrownBy(() -> machine.query(db -> value(db, "DELETE FROM numbers RETURNING n")))
                    .hasMessageContaining("SQLITE_READONLY");

            apply(machine, INSERT);
            assertThat(state(machine)).isEqualTo("0,1");
        }
    }

    @Test
    void keepsTheApplicationsPragmasExceptUnsafeOnes() {
        try (SqliteStateMachine machine = withOneRow()) {
            assertThat(Stream.of("foreign_keys", "synchronous", "journal_mode")
                            .map(name -> machine.<String>query(db -> value(db, "PRAGMA " + name))))
                    .containsExactly("1", "1", "wal");
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void restoresBesideAReaderAtAnyPathAndLeavesNoCopies() throws Exception {
        directory = directory.resolve("a b?cache_size=1#%41'");
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (SqliteStateMachine machine = withOneRow();
                Connection reader = Sqlite.connect(directory.resolve("test.db"))) {
            try (FileCapture capture = machine.capture()) {
                capture.writeTo(snapshot);
            }
            apply(machine, INSERT);
            machine.commit(POSITION);
            assertThat(numbers(reader)).isEqualTo("0,1");

            machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

            assertThat(numbers(reader)).isEqualTo("0");
            assertThat(directory.resolve("test.db-balsa/copies")).isEmptyDirectory();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", SqliteCapture.NAME})
    void refusesAForeignSnapshot(String name) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        FileCapture foreign = () -> List.of(SnapshotFile.copied(name, InputStream::nullInputStream));
        foreign.writeTo(snapshot);

        try (SqliteStateMachine machine = withOneRow()) {
            assertThatThrownBy(() -> machine.restore(new ByteArrayInputStream(snapshot.toByteArray())))
                    .isInstanceOf(IOException.class);
            assertThat(state(machine)).isEqualTo("0");
        }
    }

    @Test
    @Tag("long")
    void aRestoreReportsProgressDuringItsCheckAndItsCopy() throws Exception {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        Set<String> reporters = new TreeSet<>();
        try (SqliteStateMachine machine = withOneRow()) {
            apply(
                    machine,
                    "INSERT INTO numbers WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c LIMIT 3000)"
                            + " SELECT n FROM c");
            machine.commit(POSITION);
            try (FileCapture capture = machine.capture()) {
                capture.writeTo(snapshot);
            }

            Call outer = Call.current()
                    .reportingTo(() -> StackWalker.getInstance().forEach(frame -> reporters.add(frame.getMethodName())))
                    .enter();
            try {
                machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
            } finally {
                Call.leave(outer);
            }
        }

        assertThat(reporters).contains("checkPages", "backUp");
    }

    @Test
    void aLongCopyReportsProgressAndIgnoresCommitsMeanwhile() throws Exception {
        try (SqliteStateMachine machine = withOneRow()) {
            apply(machine, "CREATE TABLE ballast AS SELECT zeroblob(2500000)");
            machine.commit(POSITION);

            try (FileCapture capture = machine.capture()) {
                List<SnapshotFile> files = capture.files(() -> {
                    apply(machine, INSERT);
                    machine.commit(POSITION);
                });

                assertThat(state(machine)).isEqualTo("0,1,2,3");
                try (Connection copy = Sqlite.connect(files.get(0).linkSource().orElseThrow())) {
                    assertThat(numbers(copy)).isEqualTo("0");
                }
            }
        }
    }

    @Test
    void aCancelledCopyFails() throws IOException {
        try (SqliteStateMachine machine = withOneRow();
                FileCapture capture = machine.capture()) {
            assertThatThrownBy(() -> capture.files(() -> {
                        throw new IOException("closing");
                    }))
                    .hasRootCauseMessage("closing");
        }
    }

    @Test
    void aFailedBackupIsReported() throws Exception {
        Path target = Files.writeString(directory.resolve("text"), "not a database".repeat(100));

        try (SQLiteConnection source = Sqlite.connectInMemory()) {
            assertThatThrownBy(() -> Sqlite.backUp(source, target, () -> {})).hasMessageContaining("SQLITE_NOTADB");
        }
    }

    private SqliteStateMachine withOneRow() {
        SqliteStateMachine machine = create(directory);
        machine.open(records::put);
        machine.clear();
        apply(machine, INSERT);
        machine.commit(POSITION);
        return machine;
    }

    private static void apply(SqliteStateMachine machine, String sql) {
        machine.apply(new Command(1, 1, ByteBuffer.wrap(sql.getBytes(UTF_8))));
    }

    private static String numbers(Connection db) throws SQLException {
        return value(db, "SELECT coalesce(group_concat(n ORDER BY n), '') FROM numbers");
    }

    private static String value(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
