package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Cancellation;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.Function;

@DisplayName("QueryLimitsTest: A statement of a query")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueryLimitsTest {

    private static final String COUNTING = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) ";
    private static final String ENDLESS = COUNTING + "SELECT max(i) FROM n";
    private static final String LONG_SUM = COUNTING + "SELECT sum(i) FROM (SELECT i FROM n LIMIT 10000)";

    @TempDir
    private Path directory;

    private SqliteStateMachine machine;

    @BeforeEach
    void open() {
        machine = new SqliteStateMachine(directory.resolve("db"), (db, command) -> new byte[0]);
        machine.open((key, value) -> {});
        machine.clear();
    }

    @AfterEach
    void close() {
        machine.close();
    }

    @Test
    void isInterruptedByACancellationWhichTheNextQueryDoesNotSee() {
        AtomicInteger checks = new AtomicInteger();
        Call call = Call.NONE.stoppedBy(new Cancellation(() -> checks.incrementAndGet() > 10));

        assertThatThrownBy(() -> call.run(() -> machine.query(db -> Sqlite.number(db, ENDLESS))))
                .hasMessageContaining("SQLITE_INTERRUPT");

        long sum = machine.query(db -> Sqlite.number(db, LONG_SUM));
        assertThat(sum).isEqualTo(50_005_000);
    }

    @Test
    void hasNoFurtherRowsAfterACancellationThatTheQueryCatches() {
        AtomicInteger rowsRead = new AtomicInteger();
        Call call = Call.NONE.stoppedBy(new Cancellation(() -> rowsRead.get() > 10));

        int caught = call.run(() -> machine.query(db -> {
            int errors = 0;
            try (PreparedStatement select = db.prepareStatement(COUNTING + "SELECT i FROM n");
                    ResultSet rows = select.executeQuery()) {
                for (boolean more = true; more && errors < 100; rowsRead.incrementAndGet()) {
                    try {
                        more = rows.next();
                    } catch (SQLException e) {
                        errors++;
                    }
                }
            }
            return errors;
        }));

        assertThat(caught).isOne();
    }

    @Test
    @Tag("long")
    void endsAtItsTimeout() {
        assertThatThrownBy(() -> machine.query(db -> withTimeout(db, ENDLESS)))
                .hasCauseInstanceOf(SQLTimeoutException.class)
                .hasMessageContaining("query timeout of 1 s");
    }

    @Test
    @Tag("long")
    void endsAtItsTimeoutAfterItsFirstRowAndLeavesOtherStatementsAlone() {
        long sum = machine.query(db -> {
            try (Statement statement = db.createStatement()) {
                statement.setQueryTimeout(1);
                ResultSet rows = statement.executeQuery(COUNTING + "SELECT i FROM n WHERE i = 1");
                assertThat(rows.next()).isTrue();
                assertThat(rows.getLong(1)).isOne();

                assertThatThrownBy(rows::next).isInstanceOf(SQLTimeoutException.class);
                assertThat(rows.next()).isFalse();

                return Sqlite.number(db, LONG_SUM);
            }
        });

        assertThat(sum).isEqualTo(50_005_000);
    }

    @Test
    @Tag("long")
    void hasNoTimeoutWhenAnEntryRunsIt() {
        long sum = Call.ofCommand(LibraryFeature.LATEST_LEVEL)
                .run(() -> machine.query(db -> {
                    Function.create(db, "outlast", new Outlast());
                    return withTimeout(db, LONG_SUM.replace("(SELECT 1 ", "(SELECT outlast() "));
                }));

        assertThat(sum).isEqualTo(50_005_000);
    }

    /** Returns 1 after more than a second. */
    private static final class Outlast extends Function {
        @Override
        protected void xFunc() throws SQLException {
            long startNanos = System.nanoTime();
            await().until(() -> System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(1));
            result(1);
        }
    }

    private static long withTimeout(Connection db, String sql) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            statement.setQueryTimeout(1);
            return statement.executeQuery().getLong(1);
        }
    }
}
