package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.storage.MemoryStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class CoordinationCommandsTest {

    private static final Membership ONE_VOTER = Membership.ofVoters(List.of(Member.of(1, "local:1")));

    private final Nodes nodes = new Nodes("shop");
    private final List<String> options = new ArrayList<>();
    private RaftEndpoint endpoint;

    @AfterEach
    void stop() {
        try (nodes) {
            endpoint.close();
        }
    }

    @Test
    void writesReadsAndDeletesAKeyWithoutPrintingControlCharacters() {
        serve(RaftEndpoint.builder(node()));
        String value = "a\n\u001b\u009b" + Character.toString(0x202e);

        long revision = rows("key", "put", "k\t", value).get(0).path("revision").asLong();

        balsa("key", "put", "k\t", "other", "--if-revision", 0).exitedWith(1);
        assertThat(balsa("key", "list", "k").exitedWith(0).out().lines())
                .endsWith("k\\t\t" + revision + "\t-\ta\\n\\x1b\\xc2\\x9b\\xe2\\x80\\xae");
        assertThat(rows("key", "get", "k\t").get(0).path("value").asString()).isEqualTo(value);
        balsa("key", "delete", "k\t", "--if-revision", revision).exitedWith(0);
        assertThat(balsa("key", "delete", "k\t").exitedWith(1).err()).contains("there is no key 'k\\t'");
    }

    @Test
    void watchesKeysComeAndGo() {
        RaftNode node = node();
        serve(RaftEndpoint.builder(node));
        StringWriter out = new StringWriter();
        try (Coordinator coordinator = Coordinator.of(node)) {
            long revision = coordinator.put("a", "1").join();
            CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(() -> BalsaMain.commandLine()
                    .setOut(new PrintWriter(out))
                    .execute("key", "watch", "--count=2", "--cluster=" + endpoint.uri()));
            await().until(() -> out.toString().contains("put"));

            coordinator.delete("a").join();

            assertThat(exit.join()).isZero();
            assertThat(out.toString().lines()).containsExactly("put\ta\t" + revision + "\t1", "delete\ta");
        }
    }

    @Test
    void aRevokedLeaseKeepsItsLock() {
        try (Coordinator coordinator = Coordinator.of(servedGroup())) {
            coordinator
                    .lock("job", coordinator.lease(Duration.ofHours(1)).join(), "a")
                    .join();
            String lease = rows("lock", "list").get(0).path("lease").asString();

            balsa("lease", "revoke", lease, "--no-wait").exitedWith(0);

            assertThat(balsa("lease", "list").exitedWith(0).out()).contains(lease + "\t3600000ms\t0\t1\trevoked");
            assertThat(coordinator.holder("job").join()).isPresent();
        }
    }

    @Test
    @Tag("soak")
    void theWaiterGetsTheLockOnceTheRevokedHoldIsInvalid() {
        try (Coordinator coordinator = Coordinator.of(servedGroup())) {
            Hold hold = coordinator
                    .lock("job", coordinator.lease(Duration.ofSeconds(5)).join(), "a")
                    .join();
            CompletableFuture<Boolean> overlapped = coordinator
                    .lock("job", coordinator.lease(Duration.ofHours(1)).join(), "b")
                    .thenApply(next -> hold.isValid());
            List<JsonNode> queue = await().until(() -> rows("lock", "list"), rows -> rows.size() == 2);
            assertThat(queue).map(row -> row.path("role").asString()).containsExactly("holder", "waiter");
            String lease = queue.get(0).path("lease").asString();

            balsa("lease", "revoke", lease).exitedWith(0);

            assertThat(coordinator.holder("job").join().orElseThrow().value()).isEqualTo("b");
            assertThat(overlapped.join()).isFalse();
            assertThat(balsa("lease", "revoke", lease).exitedWith(1).err()).contains("there is no lease");
        }
    }

    @Test
    void revokingNeedsLevelFour() {
        try (RaftNode node = nodeAtLevelThree()) {
            node.start();
            serve(RaftEndpoint.builder(node));

            assertThat(balsa("lease", "revoke", 1).exitedWith(1).err()).contains("library level 4", "upgrade");
        }
    }

    @Test
    void anotherStateMachineGetsNoCommand() {
        Counter counter = new Counter();
        RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(counter));
        serve(RaftEndpoint.builder(node).queries((group, query) -> query));

        assertThat(balsa("key", "put", "a", "1").exitedWith(1).err())
                .contains("does not run a CoordinationStateMachine");
        assertThat(counter.count).hasValue(0);
    }

    @Test
    void aReaderListsButCannotRevoke(@TempDir Path directory) throws IOException {
        String token = CounterCluster.token("read");
        serve(RaftEndpoint.builder(node())
                .access(AccessControl.builder()
                        .token("reader", token, Right.parse("read"))
                        .build()));
        assertThat(balsa("lease", "list").exitedWith(1).err()).contains("--token-file");

        options.add("--token-file=" + Files.writeString(directory.resolve("token"), token));

        balsa("lease", "list").exitedWith(0);
        assertThat(balsa("lease", "revoke", 1).exitedWith(1).err()).contains("--token-file");
    }

    private RaftNode node() {
        return nodes.start(nodes.builder(1, 1).stateMachine(new CoordinationStateMachine()));
    }

    private RaftNode nodeAtLevelThree() {
        NodeId id = NodeId.of(1);
        RaftConfig config = RaftConfig.defaults();
        NodeParts parts = new NodeParts(
                "shop",
                id,
                ONE_VOTER,
                new CoordinationStateMachine(),
                new MemoryStorage(),
                nodes.network.transport(),
                config,
                Runnable::run,
                new EventEmitter(id),
                NodeParts.Options.DEFAULT);
        return new NodeRuntime(
                parts, NodeEnvironment.production(id, config.idleStrategy()), new SupportedLevels(3, 1, 1));
    }

    private RaftNode servedGroup() {
        RaftHost host = nodes.start(nodes.hostBuilder(1).stateMachines(group -> new CoordinationStateMachine()));
        serve(RaftEndpoint.builder(host));
        options.add("--group=7");
        return host.create(7, ONE_VOTER).join();
    }

    private void serve(RaftEndpoint.Builder builder) {
        endpoint = builder.listen("127.0.0.1:0").start();
        options.add("--cluster=" + endpoint.uri());
    }

    private Result balsa(Object... words) {
        List<Object> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(options);
        return InProcess.run(BalsaMain.commandLine(), arguments);
    }

    private List<JsonNode> rows(Object... words) {
        List<Object> arguments = new ArrayList<>(List.of(words));
        arguments.add("--json");
        List<String> lines =
                balsa(arguments.toArray()).exitedWith(0).out().lines().toList();
        assertThat(String.join("", lines)).doesNotContainPattern("\\p{Cc}");
        return lines.stream()
                .map(line -> StrictJson.readObject(line.getBytes(UTF_8)))
                .toList();
    }
}
