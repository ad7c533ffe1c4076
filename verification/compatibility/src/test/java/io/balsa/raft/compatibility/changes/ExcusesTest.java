package io.balsa.raft.compatibility.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.names.NameList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("ExcusesTest: The changelog")
class ExcusesTest {

    private static final Excuses EXCUSES = new Excuses("""
            # Changelog
            ## Release 3
            ### What to do
            | `Early` | `row` | Read on. |
            ### Breaking changes
            Prose about `Policy` and `prose`.

            | Where | What | Do this |
            |---|---|---|
            | `Policy`, `Policy.Builder` | `piece` and `mend` are gone | Use `chunk`. |
            | `Router` | everything | Use `Server`. |
            | `Node` | everything is faster | Enjoy it. |
            | `Store` | `silent` | |
            ### Added
            | `Late` | `row` | Read on. |
            ## Release 2
            ### Breaking changes
            | `Old` | `row` | Read on. |
            """.lines().toList());

    @ParameterizedTest
    @CsvSource({"Policy, piece", "Policy.Builder, mend", "Router, everything", "Router, route"})
    @DisplayName("excuses what a row of the coming release's breaking changes names")
    void excusesARow(String where, String what) {
        assertThat(EXCUSES.cover(new Difference(where, what))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "Policy, everything",
        "Policy, chunk",
        "Policy, prose",
        "Builder, piece",
        "Node, piece",
        "Node, everything",
        "Store, silent",
        "Early, row",
        "Late, row",
        "Old, row"
    })
    @DisplayName("excuses nothing else")
    void excusesNothingElse(String where, String what) {
        assertThat(EXCUSES.cover(new Difference(where, what))).isFalse();
    }

    @Test
    @DisplayName("leaves the missing names that it does not excuse")
    void leavesUnexcusedNames(@TempDir Path directory) throws IOException {
        Path released = Files.writeString(
                directory.resolve("released"), "Node\n    id\nPolicy\n    chunk kept piece\nRouter\n    route\n");
        Path current = Files.writeString(directory.resolve("current"), "Policy\n    added kept\n");

        assertThat(NameList.read(released).without(EXCUSES).missingFrom(NameList.read(current)))
                .containsExactly(Difference.ofAll("Node"), new Difference("Policy", "chunk"));
    }
}
