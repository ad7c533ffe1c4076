package io.balsa.raft.sqlite;

import io.balsa.raft.fuzzing.Target;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.rules.Scope;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.util.List;
import java.util.Set;

/** The tokenizer and the rules that find nondeterministic SQL. No statement runs. */
public final class SqlTargets {

    private SqlTargets() {}

    public static Target<?> statements() {
        SqlRules rules = new SqlRules(Set.of("OWN"), true);
        List<Scope> scopes = List.of(Scope.values());
        return Target.ofText("sql", text -> {
                    List<SqlStatement> statements = SqlStatement.split(text);
                    for (SqlStatement statement : statements) {
                        SqlRules.onlyReads(statement);
                        rules.check(statement, scopes.get(text.length() % scopes.size()));
                    }
                    return statements;
                })
                .seededWith(
                        "EXPLAIN SELECT date(date(:a), 'utc'), 'it''s', [b], `c` /* d */ FROM \"t\"; -- e",
                        "CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN SELECT RAISE(ROLLBACK, 'no'); END;",
                        "PRAGMA main.foreign_keys = ON; INSERT OR ROLLBACK INTO a VALUES (CURRENT_TIME)");
    }
}
