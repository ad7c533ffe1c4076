package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.GuardedConnection.Extent;
import io.balsa.raft.sqlite.jdbc.GuardedConnection.Guard;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Inspector;
import io.balsa.raft.sqlite.rules.Pragmas;
import io.balsa.raft.sqlite.rules.Scope;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks {@code configure} on a connection that writes. It runs before the node knows the library level, so a strict database
 * refuses only what the rules of every level refuse.
 *
 * @param observer gets each statement
 */
public record SettingsGuard(GuardedConnection db, Strictness strictness, Consumer<SqlStatement> observer)
        implements Guard {

    private static final SqlRules TEXT = new SqlRules(Set.of(), false);

    @Override
    public String admit(String sql, Extent extent) throws SQLException {
        List<SqlStatement> statements = SqlStatement.split(sql);
        statements.forEach(observer);
        if (!strictness.isStrict()) {
            for (SqlStatement statement : statements) {
                for (Hazard hazard : TEXT.check(statement, Scope.CONFIGURE)) {
                    strictness.report(hazard, Scope.CONFIGURE);
                }
            }
            if (statements.size() > 1 && extent == Extent.FIRST_STATEMENT) {
                strictness.report(new Hazard("a second statement", Hazard.Reason.IGNORED), Scope.CONFIGURE);
            }
        }
        return sql;
    }

    @Override
    public boolean inspects() {
        return true;
    }

    @Override
    public String inspect(String sql) throws SQLException {
        List<Hazard> hazards;
        try {
            hazards = new Inspector(db, TEXT, _ -> false)
                    .compile(sql, Scope.CONFIGURE)
                    .hazards();
        } catch (SQLException e) {
            LocalFaults.requireSqlError(e);
            return sql; // running the statement will report the error
        }
        if (!strictness.isStrict()) {
            // All nodes configure the empty database alike. A write that repeats is found when the file is opened.
            boolean empty = db.getUrl().endsWith(":memory:");
            strictness.noteInSetup(
                    hazards.stream()
                            .filter(hazard -> !empty || hazard.reason() != Hazard.Reason.WRITE)
                            .toList(),
                    Set.of());
            return sql;
        }
        for (Hazard hazard : hazards) {
            if (hazard.reason() == Hazard.Reason.SKIPPED) {
                strictness.warn(hazard.toString());
                return Pragmas.skip(sql);
            } else if (TEXT.check(SqlStatement.split(sql).getFirst(), Scope.CONFIGURE)
                    .isEmpty()) {
                strictness.warn(hazard.toString());
            } else {
                strictness.enforce(hazard);
            }
        }
        return sql;
    }
}
