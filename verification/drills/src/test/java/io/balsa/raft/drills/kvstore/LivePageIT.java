package io.balsa.raft.drills.kvstore;

import static io.balsa.raft.drills.kvstore.PageDriver.attribute;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.drills.kvstore.PageDriver.Look;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import io.balsa.raft.examples.kvstore.server.InProcessCluster;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.remote.live.ServerPage;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WebElement;

@Tag("long")
@Tag("alone")
@DisplayName("LivePageIT: The live page in a browser")
@Timeout(300)
class LivePageIT {

    private static final int SIZE = 3;

    @TempDir
    private Path directory;

    @Test
    @DisplayName("of one server shows the logs of followers that have never led")
    void showsFollowers() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory);
                PageDriver page =
                        new PageDriver(cluster.startAll().clients().get(0).resolve(ServerPage.PATH))) {
            long index = new KvClient(cluster.clients(), Duration.ofSeconds(30), KvClient.UnknownOutcome.RETRY)
                    .put("a", new byte[1]);

            String entry = ".cell.applied[data-index='" + index + "']";
            page.awaitCount(entry, SIZE);
            assertThat(page.all(entry)).allMatch(WebElement::isDisplayed);
        }
    }

    @Test
    @DisplayName("shows a node whose state machine threw as stopped, on its own page and on a peer's")
    void showsAStoppedNode() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory)) {
            AtomicBoolean broken = new AtomicBoolean();
            cluster.start(1, "balsa", throwingWhen(broken), disk -> disk);
            cluster.start(2, "balsa", new KvStateMachine(), disk -> disk);
            cluster.start(3, "balsa", new KvStateMachine(), disk -> disk);
            try (PageDriver page = new PageDriver(cluster.clients().get(1).resolve(ServerPage.PATH))) {
                page.one("[data-server='1'] .cell.applied"); // node 1 has announced its address, so node 2 polls it

                broken.set(true);
                new KvClient(cluster.clients().subList(1, SIZE), Duration.ofSeconds(30), KvClient.UnknownOutcome.RETRY)
                        .put("a", new byte[1]);

                page.one("[data-server='1'][data-role=stopped]");
                assertThat(page.one("#reason").getText()).contains("Node 1 is stopped.");
            }
            try (PageDriver page = new PageDriver(cluster.clients().get(0).resolve(ServerPage.PATH))) {
                page.one("[data-server='1'][data-role=stopped]");
                assertThat(page.one("#verdict").getText()).isEqualTo("Node 1 is stopped");
                assertThat(page.one("#reason").getText()).contains("a bug in apply");
            }
        }
    }

    /** A store that throws from {@code apply} once the flag is set. */
    private static KvState throwingWhen(AtomicBoolean broken) {
        KvState state = new KvStateMachine();
        return (KvState) Proxy.newProxyInstance(
                KvState.class.getClassLoader(), new Class<?>[] {KvState.class}, (proxy, method, arguments) -> {
                    if (broken.get() && method.getName().startsWith("apply")) {
                        throw new IllegalStateException("a bug in apply");
                    }
                    return method.invoke(state, arguments);
                });
    }

    @Tag("soak")
    @Test
    @DisplayName("of one server shows every log under load, and forgets a removed member")
    void underLoad() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory);
                PageDriver page =
                        new PageDriver(cluster.startAll().clients().get(0).resolve(ServerPage.PATH));
                WriteLoad load = WriteLoad.start(cluster.clients(), 8)) {
            page.awaitCount(".server-row:has(.cell.applied)", SIZE);
            String emptyLog = ".running .cells:not([style*=hidden]):not(:has(.cell:not(.missing)))";
            for (int look = 0; look < 5; look++) {
                assertThat(load.awaitMore(100, Duration.ofSeconds(60))).isTrue();
                assertThat(page.all(emptyLog)).isEmpty();
            }
            page.one("#events :is([data-event=leader_changed], [data-event=election_won])");
            page.picture(new Look("server-under-load", 1280, "light"));

            assertThat(Examples.kvstore("remove", "3", "--cluster", cluster.addresses())
                            .err())
                    .isEmpty();

            page.awaitCount(".server-row", SIZE - 1);
            assertThat(page.all("#diagram .server")).hasSize(SIZE - 1);
        }
    }

    @Test
    @DisplayName("of a host pages through the groups, and links to each group's page")
    void showsHost() throws Exception {
        try (ChildProcess example = Examples.start(
                directory, "io.balsa.raft.examples.sharded.ShardedStore", "--shards", "60", "--no-self-test")) {
            example.awaitLines(1, "Type");
            example.send("colour=blue");
            example.send("colour");
            try (PageDriver page =
                    new PageDriver(URI.create(example.output().replaceFirst("(?s).*Live page: (\\S+)/\\R.*", "$1")))) {
                page.awaitCount("#groups tr", 50);
                assertThat(page.one("#verdict").getText()).endsWith("of 60 groups");

                page.click("#only [value=problems]");
                page.awaitCount("#groups tr", 0);
                page.click("#only [value=all]");
                page.click("#next:enabled");
                page.awaitCount("#groups tr", 10);
                page.awaitCount("#hosts a", SIZE - 1);
                page.picture(new PageDriver.Look("host", 1280, "light"));

                page.click("#groups a");
                page.awaitCount(".server-row", SIZE);
                assertThat(page.one("#whose").getText()).contains("sharded.50");
            }
            example.closeInput();
            assertThat(example.exitCode()).isZero();
            assertThat(example.output()).contains("committed at index", ": blue");
        }
    }

    @Test
    @DisplayName("shows three servers, a new leader after a kill, and writes")
    void showsAFailover() throws Exception {
        try (DemoProcess demo = DemoProcess.start(directory);
                PageDriver page = new PageDriver(demo.address())) {
            page.one("[data-role=leader]");
            page.awaitCount("[data-role=follower]", SIZE - 1);
            assertThat(page.all("#diagram .server")).hasSize(SIZE);
            write(page, "name", "ada", SIZE);
            write(page, "colour", "blue", SIZE);

            failOver(page);
            write(page, "colour", "green", SIZE - 1);
            page.picture(new Look("laptop-light", 1280, "light"));
            page.picture(new Look("phone-dark", 390, "dark"));
            page.picture(new Look("phone-light", 390, "light"));
            page.picture(new Look("laptop-dark", 1280, "dark"));
        }
    }

    /** Kills the leader, and waits until the page shows that another server has won an election. */
    private static void failOver(PageDriver page) {
        String leader = attribute(page.one("[data-role=leader]"), "data-server");
        page.click("[data-server='" + leader + "'] [data-do=kill]");

        page.one("[data-server='" + leader + "'][data-role=killed]");
        WebElement killed = page.one("#events [data-event=kill][data-node='" + leader + "']");
        double begun = time(killed);
        page.await(
                "another leads",
                () -> page.all("#events [data-event=election_won]").stream()
                        .filter(won -> time(won) > begun)
                        .findFirst());
        assertThat(attribute(page.one("[data-role=leader]"), "data-server")).isNotEqualTo(leader);
    }

    private static double time(WebElement event) {
        return Double.parseDouble(attribute(event, "data-time"));
    }

    /** Writes a key, and waits until the page shows that this many servers have applied the write. */
    private static void write(PageDriver page, String key, String value, int servers) {
        page.fill("#key", key);
        page.fill("#value", value);
        page.click("#write .primary");

        String index = page.await(
                "the answer",
                () -> page.all("#events [data-event=written]").stream()
                        .findFirst()
                        .filter(written -> written.getText().contains(key + " = " + value))
                        .map(written -> attribute(written, "data-index")));
        page.awaitCount(".cell.applied.labelled[data-index='" + index + "']", servers);
    }

    @Test
    @DisplayName("of a server shows the cluster, and offers no controls")
    void isReadOnlyOnAServer() throws Exception {
        LocalCluster.Options options =
                LocalCluster.Options.of(SIZE, Duration.ofSeconds(1)).withExtras("--ui");
        try (LocalCluster cluster = new LocalCluster(directory, Jar.path().toString(), options)) {
            cluster.startAll();
            KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(60), KvClient.UnknownOutcome.FAIL);
            client.put("a", "b".getBytes(StandardCharsets.UTF_8));

            try (PageDriver page = new PageDriver(URI.create(cluster.client(1) + ServerPage.PATH))) {
                long index = client.put("c", "d".getBytes(StandardCharsets.UTF_8));
                page.one("[data-server='1'] .cell.applied[data-index='" + index + "']");
                page.one("[data-role=leader]");
                page.awaitCount("[data-server]", SIZE);

                assertThat(page.all("button, input")).noneMatch(WebElement::isDisplayed);
                page.picture(new Look("server-light", 1280, "light"));
            }
        }
    }
}
