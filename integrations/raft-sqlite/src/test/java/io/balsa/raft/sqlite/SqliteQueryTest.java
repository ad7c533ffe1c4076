package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqliteQueryTest {

    private static final String COUNT = "SELECT count(*) FROM t";

    @AutoClose
    private SqliteStateMachine machine;

    @BeforeEach
    void open(@TempDir Path directory) {
        machine = new Script("PRAGMA auto_vacuum = FULL", "CREATE TABLE t (a); INSERT INTO t VALUES (1), (2)")
                .strict(directory.resolve("test.db"));
    }

    @Test
    void aQueryCannotMakeItselfWritable() {
        assertThatThrownBy(() -> machine.query(db -> {
                    Script.update(db, "PRAGMA query_only = OFF; DELETE FROM t; COMMIT");
                    return 0;
                }))
                .hasMessageContaining("SQLITE_READONLY");
        assertThatThrownBy(() -> query(machine, "PRAGMA hard_heap_limit = 1")).hasMessageContaining("refused");

        assertThat(query(machine, COUNT)).isEqualTo("2");
    }

    @Test
    void anotherThreadCannotApplyAndNothingIsCommittedAfterItHasTried() {
        var applied = CompletableFuture.runAsync(
                () -> run(machine, "INSERT INTO t VALUES (3)"), task -> new Thread(task, "other").start());

        assertThatThrownBy(applied::join).hasMessageContaining("apply is called on thread \"other\"");
        assertThatThrownBy(() -> machine.commit(Script.POSITION)).hasMessageContaining("without an executor");
    }

    @Test
    void aCursorThatAQueryLeavesOpenDoesNotPinTheNextQuery() {
        machine.query(db -> db.createStatement().executeQuery("SELECT * FROM t").next());

        run(machine, "INSERT INTO t VALUES (3)");
        machine.commit(Script.POSITION);

        assertThat(query(machine, COUNT)).isEqualTo("3");
    }

    @Test
    void neitherSettingsNorACloseReachTheNextQuery() {
        query(machine, "PRAGMA case_sensitive_like = ON");
        assertThat(query(machine, "SELECT 'a' LIKE 'A'")).isEqualTo("1");

        machine.query(db -> {
            db.close();
            return 0;
        });
        assertThat(machine.<String>query(db -> query(machine, COUNT))).isEqualTo("2");
    }

    @Test
    void onlyTheApplyingThreadSeesPartOfABatch() {
        run(machine, "INSERT INTO t VALUES (3)");

        assertThat(query(machine, COUNT)).isEqualTo("3");
        assertThat(CompletableFuture.supplyAsync(() -> query(machine, COUNT)).join())
                .isEqualTo("2");
    }
}
