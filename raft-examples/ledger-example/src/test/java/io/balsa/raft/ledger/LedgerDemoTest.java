package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LedgerDemoTest {

    @TempDir
    private Path directory;

    @Test
    @Tag("long")
    void keepsItsBalancesAcrossARestartAndRebuildsADeletedDatabase() throws Exception {
        assertThat(run("bank alice 100\nalice bob 101\nalice bob -1\nalice bob 30 rent"))
                .containsSubsequence("ok", "insufficient funds", "expected FROM TO AMOUNT", "ok");

        Files.delete(directory.resolve("node-2/ledger.db"));

        String balances = ": {alice=70, bank=-100, bob=30}";
        assertThat(run("")).contains("node 1" + balances, "node 2" + balances, "node 3" + balances);
    }

    @Test
    void theDocsQuoteTheSources() throws IOException {
        Path sources = Path.of("src/main/java/io/balsa/raft/ledger");
        String code =
                Files.readString(sources.resolve("Ledger.java")) + Files.readString(sources.resolve("LedgerDemo.java"));
        String section = Files.readString(Path.of("../../docs/guides/databases.md"))
                .split("## A SQLite ledger", 2)[1]
                .split("\n## ", 2)[0];

        assertThat(Pattern.compile("(?s)```java(.*?)```").matcher(section).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(code).containsIgnoringWhitespaces(block.group(1)));
    }

    private String run(String input) throws Exception {
        List<String> output = new ArrayList<>();
        LedgerDemo.run(directory, new Scanner(input), output::add);
        return String.join("\n", output);
    }
}
