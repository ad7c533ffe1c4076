package io.balsa.raft.drills.kvstore;

import static io.balsa.raft.drills.kvstore.PageDriver.attribute;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.drills.kvstore.PageDriver.Look;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import io.balsa.raft.examples.kvstore.live.Watcher;
import io.balsa.raft.examples.kvstore.server.InProcessCluster;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.live.ServerPage;
import io.balsa.raft.remote.routing.PageResponses;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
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
    private static final Pattern COMMITTED = Pattern.compile("Committed as entry (\\d+)");
    private static final String ORDERS_OF_FIVE_PRESSES = """
            (() => {
              const send = fetch;
              let orders = 0;
              window.fetch = (...request) => (orders++, send(...request));
              for (let i = 0; i < 5; i++) document.querySelector("#write .primary").click();
              return orders;
            })()""";
    private static final String CLIPPED_ELEMENTS = """
            [...document.querySelectorAll("html, #events, #answer")]
              .filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.id || each.tagName)""";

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
                        throw new InternalError("a bug in apply");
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
    @DisplayName("shows three servers, a new leader after a kill, and writes, which wrap on a phone")
    void showsAFailover() throws Exception {
        try (DemoProcess demo = DemoProcess.start(directory);
                PageDriver page = new PageDriver(demo.address())) {
            page.one("[data-role=leader]");
            page.awaitCount("[data-role=follower]", SIZE - 1);
            assertThat(page.all("#diagram .server")).hasSize(SIZE);
            write(page, "name", "ada", SIZE);
            write(page, "colour", "blue", SIZE);

            failOver(page);
            write(page, "colour", "0123456789abcdef".repeat(2), SIZE - 1);
            page.animate();
            page.one("#diagram .flight");
            page.picture(new Look("laptop-light", 1280, "light"));
            page.picture(new Look("phone-dark", 390, "dark"));
            page.picture(new Look("phone-light", 390, "light"));
            assertThat(page.evaluate(CLIPPED_ELEMENTS)).isEqualTo("[]");
            page.picture(new Look("laptop-dark", 1280, "dark"));
        }
    }

    @Test
    @DisplayName("keeps a partitioned node behind over a restart, and blames no election on a fault that has ended")
    void keepsAPartition() throws Exception {
        try (DemoProcess demo = DemoProcess.start(directory);
                PageDriver page = new PageDriver(demo.address())) {
            String follower = withRole(page, "follower");
            press(page, follower, "cut");
            page.awaitText(row(follower), "partitioned");
            String entry = " .cell.applied[data-index='" + write(page, "colour", "blue", SIZE - 1) + "']";

            press(page, follower, "kill");
            press(page, follower, "restart");

            page.one(row(follower) + "[data-role=pre-candidate]"); // it has heard of no leader for a whole timeout
            assertThat(page.one(row(follower)).getText()).contains("partitioned");
            assertThat(page.all(row(follower) + entry)).isEmpty();
            page.picture(new Look("partitioned", 1280, "light"));
            press(page, follower, "heal");
            page.one(row(follower) + entry);

            press(page, follower, "pause");
            press(page, follower, "continue");
            page.awaitText("#reason", "All 3 nodes are active");
            page.awaitText("#events", "You resumed");
            assertThat(latestElectionAfterATransfer(page, demo)).doesNotContain("after node");
        }
    }

    /** Transfers the leadership as an operator would, and returns what the page says about that election. */
    private static String latestElectionAfterATransfer(PageDriver page, DemoProcess demo) {
        long begun = System.currentTimeMillis();
        Awaitility.await()
                .until(() -> Examples.kvstore("transfer", withRole(page, "follower"), "--cluster", demo.servers())
                                .exitCode()
                        == 0);
        return page.await(
                "the election",
                () -> page.all("#events [data-event=election_won]").stream()
                        .filter(won -> Double.parseDouble(attribute(won, "data-time")) >= begun)
                        .map(WebElement::getText)
                        .findFirst());
    }

    @Test
    @DisplayName("says that it is disconnected, and why, and reconnects by itself")
    void saysDisconnected() throws Exception {
        try (DemoProcess demo = DemoProcess.start(directory);
                Relay network = new Relay(demo.address());
                PageDriver page = new PageDriver(network.address())) {
            page.awaitText("#reason", "All 3 nodes are active");

            network.cut();
            page.recordStates();

            page.awaitText("#verdict", "Disconnected");
            page.awaitCount("[data-role=unknown]", SIZE);
            assertThat(page.evaluate("states")).doesNotContain("No quorum: silent,silent,silent");
            page.picture(new Look("disconnected", 1280, "light"));

            network.heal();
            page.awaitText("#reason", "All 3 nodes are active");
        }
    }

    @Test
    @DisplayName("says why the server refuses one browser too many, and connects when another leaves")
    void saysWhyItIsRefused() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory)) {
            URI address = cluster.startAll().clients().getFirst().resolve(ServerPage.PATH);
            List<Watcher> others = new ArrayList<>();
            while (others.size() < PageResponses.MOST_BROWSERS) {
                others.add(new Watcher(address.resolve("stream")));
            }
            try (PageDriver page = new PageDriver(address)) {
                page.awaitText("#reason", "at most 16 browsers can watch");
                page.picture(new Look("refused", 390, "light"));

                others.forEach(Watcher::close);

                page.awaitText("#verdict", "leads term");
            }
        }
    }

    @Test
    @DisplayName("keeps its headline, rows and errors in agreement, and its buttons working, while the quorum is lost")
    void losesTheQuorum() throws Exception {
        try (DemoProcess demo = DemoProcess.start(directory);
                PageDriver page = new PageDriver(demo.address())) {
            String survivor = withRole(page, "leader");
            List<String> others =
                    Stream.of("1", "2", "3").filter(id -> !id.equals(survivor)).toList();
            page.recordStates();
            others.forEach(id -> press(page, id, "kill"));
            page.awaitCount("[data-role=killed]", 2);
            page.awaitText("#verdict", "No quorum");

            // In one script, so that no write can end between two presses.
            assertThat(page.evaluate(ORDERS_OF_FIVE_PRESSES)).isEqualTo("1");
            press(page, survivor, "cut");
            press(page, survivor, "heal");
            page.one("#answer.problem");
            page.picture(new Look("no-quorum", 390, "light"));
            others.forEach(id -> press(page, id, "restart"));

            page.awaitText("#reason", "All 3 nodes are active");
            page.one("[data-role=leader]");
            assertThat(page.all("#answer.problem")).isEmpty();
            page.awaitText("#events [data-event=write_failed]", "colour = blue");
            assertThat(page.evaluate("states.join('\\n')").lines())
                    .anyMatch(state -> state.startsWith("No quorum"))
                    .allMatch(state -> state.startsWith("Node") == state.matches(".*:.*[ ,]leader.*"));
            page.picture(new Look("recovered", 1280, "light"));
        }
    }

    /** Kills the leader, and waits until the page shows that another server has won an election. */
    private static void failOver(PageDriver page) {
        String leader = withRole(page, "leader");
        press(page, leader, "kill");

        page.one(row(leader) + "[data-role=killed]");
        page.one("#events [data-event=kill][data-node='" + leader + "']");
        page.one("#events [data-event=election_won][data-node='" + withRole(page, "leader") + "']");
    }

    private static String withRole(PageDriver page, String role) {
        return attribute(page.one("[data-role=" + role + "]"), "data-server");
    }

    private static String row(String server) {
        return "[data-server='" + server + "']";
    }

    private static void press(PageDriver page, String server, String action) {
        page.click(row(server) + " [data-do=" + action + "]:enabled");
    }

    /** Writes a key, again if an election interferes. Returns the entry's index once this many servers have applied it. */
    private static String write(PageDriver page, String key, String value, int servers) {
        page.fill("#key", key);
        page.fill("#value", value);
        String index = page.await("a commit", () -> {
            page.click("#write .primary");
            page.one("#write .primary:not([aria-disabled])");
            return Optional.of(COMMITTED.matcher(page.one("#answer").getText()))
                    .filter(Matcher::find)
                    .map(answer -> answer.group(1));
        });
        page.awaitText("#events [data-event=written][data-index='" + index + "']", key + " = " + value);
        page.awaitCount(".cell.applied.labelled[data-index='" + index + "']", servers);
        return index;
    }

    @Test
    @DisplayName("of a server shows the cluster, and offers no controls")
    void isReadOnlyOnAServer() throws Exception {
        LocalCluster.Options options =
                LocalCluster.Options.of(SIZE, Timeouts.ABOVE_PAUSES).withExtras("--ui");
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
