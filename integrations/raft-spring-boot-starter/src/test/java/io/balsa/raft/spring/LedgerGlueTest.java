package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import sqliteledger.Book.Deposit;
import sqliteledger.Book.Transfer;
import sqliteledger.Ledger;

@DisplayName("LedgerGlueTest: The Spring ledger")
@Tag("long")
class LedgerGlueTest {

    private static final Path SOURCES = Path.of("..", "..", "raft-examples", "spring-ledger", "src");
    private static final Path BUSINESS_LOGIC = SOURCES.resolve("main/java/ledger/Book.java");
    private static final Path ON_SQLITE = Path.of("src", "test", "java", "sqliteledger");
    private static final Path SQLITE_RESOURCES = Path.of("src", "test", "resources", "sqliteledger");
    private static final Path BILLING = Path.of("src/test/java/billing/Billing.java");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```java(.*?)```");

    @Test
    @DisplayName("has business logic that knows none of the libraries")
    void businessLogicIsPlain() {
        assertThat(List.of(BUSINESS_LOGIC, ON_SQLITE.resolve("Book.java")))
                .allSatisfy(
                        file -> assertThat(file).content().doesNotContain("io.balsa", "springframework", "jackson"));
    }

    @Test
    @DisplayName("contains the Java code that the guide shows, apart from what other tests run")
    void guideQuotesIt() throws IOException {
        String source = Files.readString(BUSINESS_LOGIC.resolveSibling("Ledger.java"))
                + Files.readString(BUSINESS_LOGIC.resolveSibling("Accounts.java"))
                        .replaceAll("(?s)// A new service needs nothing below.*", "}")
                + Files.readString(Path.of("src/test/java/io/balsa/raft/spring/HostClusterTest.java"))
                + Files.readString(BILLING)
                + Files.readString(Path.of("src/test/java/io/balsa/raft/spring/StarterLockRegistryTest.java"))
                + Files.readString(Path.of("src/test/java/io/balsa/raft/spring/SelfManagedStarterTest.java"));
        String guide = Files.readString(Path.of("..", "..", "docs", "guides", "spring-boot.md"))
                + Files.readString(Path.of("..", "..", "docs", "operating", "membership.md"))
                        .split("## Self-managed clusters", 2)[1];

        assertThat(JAVA_BLOCK.matcher(guide).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block.group(1)));
    }

    @Test
    @DisplayName("on SQLite is the one that the manual shows")
    void manualQuotesIt() throws IOException {
        String source = Files.readString(ON_SQLITE.resolve("Ledger.java"))
                + Files.readString(ON_SQLITE.resolve("LedgerTest.java"));
        String section = Files.readString(Path.of("..", "..", "docs", "guides", "databases.md"))
                .split("## Typed commands on a database", 2)[1]
                .split("\n## ", 2)[0];

        assertThat(JAVA_BLOCK.matcher(section).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block.group(1)));
    }

    @Test
    @DisplayName("on SQLite serves a remote client, refuses an invalid command, and keeps its balances at a restart")
    void sqliteLedgerRuns(@TempDir Path directory) {
        for (long start = 1; start <= 2; start++) {
            try (ConfigurableApplicationContext node = startOnSqlite(directory);
                    RaftClient client = RaftClient.of(
                            "ledger", node.getBean(RaftEndpoint.class).uri().toString())) {
                var ledger = client.typed(Ledger.PROTOCOL);

                assertThat(ledger.propose(new Deposit("alice", 100)).join()).isTrue();
                assertThat(ledger.propose(new Transfer("alice", "bob", 30)).join())
                        .isTrue();
                assertThat(ledger.propose(new Transfer("bob", "alice", 99)).join())
                        .isFalse();
                assertThatThrownBy(ledger.propose(new Deposit(null, 1))::join).hasMessageContaining("cannot decode");

                assertThat(ledger.read("alice").join()).isEqualTo(70 * start);
            }
        }
    }

    private static ConfigurableApplicationContext startOnSqlite(Path directory) {
        return SpringApplication.run(
                Ledger.class,
                "--spring.config.location=" + SQLITE_RESOURCES + "/",
                "--spring.main.banner-mode=off",
                "--ledger.file=" + directory.resolve("ledger.db"),
                "--balsa.node.id=1",
                "--balsa.node.data=" + directory.resolve("raft"),
                "--balsa.node.members.1=127.0.0.1:7001",
                "--balsa.peers.listen=127.0.0.1:0",
                "--balsa.endpoint.listen=127.0.0.1:0");
    }
}
