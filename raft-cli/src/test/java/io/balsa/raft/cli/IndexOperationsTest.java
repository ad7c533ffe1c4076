package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.cli.Catalog.Build;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.metrics.RaftMetrics.Table;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("IndexOperationsTest: What operators and clients see of indexes")
@Timeout(90)
class IndexOperationsTest {

    private static final String ROW_2 = "index by-price of table prices has no key for row 2";

    private final Nodes nodes = new Nodes("shop").config(config -> config.divergenceInterval(4));
    private final MemoryStorage storage = new MemoryStorage();
    private final List<RaftEndpoint> endpoints = new ArrayList<>();
    private final List<RaftClient> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.forEach(RaftClient::close);
        endpoints.forEach(RaftEndpoint::close);
        nodes.close();
    }

    @Test
    @DisplayName("a row without a key fails doctor, also with --wait, until it is corrected; the node stays ready")
    @Tag("long")
    void unreadableIndex() {
        store("put 1 10", "put 2 free");
        RaftNode node = serve(startAlone(new Catalog(Build.THROWING)));
        node.barrier().join();

        assertThat(node.health().ready()).isTrue();
        assertThat(balsa("doctor --wait 200ms").exitedWith(37).out())
                .startsWith("UNREADABLE_INDEX: node 1: " + ROW_2)
                .doesNotContain("free");
        assertThatThrownBy(() -> remote().read("").join()).hasMessageContaining(ROW_2);

        propose(node, "put 2 5");

        balsa("doctor").succeeded();
        assertThat(remote().read("").join()).endsWith(" false 2 1");
    }

    @Test
    @DisplayName("a host names the group")
    @Tag("long")
    void onHost() {
        AtomicReference<Build> build = new AtomicReference<>(Build.NO_INDEX);
        RaftHost host = nodes.start(nodes.hostBuilder(1).stateMachines(_ -> new Catalog(build.get())));
        endpoints.add(RaftEndpoint.builder(host).admin().start());
        host.create(7, List.of(Member.of(1, "local:1"))).join();
        host.group(7).awaitLeader().join();

        propose(host.group(7), "put 2 free");
        build.set(Build.THROWING);
        balsa("group restart 7 --host 1").succeeded();
        host.group(7).awaitLeader().join();
        host.group(7).barrier().join();

        assertThat(host.health().ready()).isTrue();
        assertThat(balsa("doctor").exitedWith(37).out()).contains("group 7: " + ROW_2);
    }

    @Test
    @DisplayName(
            "a node restores such rows and logs once; a command that reads the index fails, also with a corrected build")
    void poisonCommand() {
        RaftNode first = startAlone(new Catalog(Build.NO_INDEX));
        propose(first, "put 1 10", "put 2 free", "put 3 free", "put 4 5");
        first.snapshots().trigger().join();
        first.close();

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            RaftNode restored = startAlone(new Catalog(Build.THROWING));
            assertThatThrownBy(() -> propose(restored, "put 5 free")).hasMessageContaining("the state machine threw");

            assertThat(log.containing("has no key for row 2"))
                    .singleElement()
                    .asString()
                    .startsWith("ERROR The " + ROW_2);
            assertThat(restored.health().has(Kind.UNREADABLE_INDEX)).isTrue();
            assertThatThrownBy(() -> propose(restored, "sell")).hasMessageContaining("the state machine threw");
            assertThat(restored.health().live()).isTrue();
            restored.close();
        }
        RaftNode corrected = startAlone(new Catalog(Build.INDEXED));

        assertThat(Catalog.PROTOCOL.client(corrected).read("").join()).endsWith(" false 4 1");
        assertThat(corrected.metrics().state().tables())
                .containsExactly(new Table("prices", 4, Map.of("by-price", 2L)));
        assertThat(corrected.health().problems()).isEmpty();
    }

    @Test
    @DisplayName("a wrapped state machine is reported during a command, and forgotten once it is replaced")
    @Tag("long")
    void wrapped() {
        beginAtLevel7();
        Wrapper wrapper = new Wrapper();
        RaftNode node = startAlone(wrapper);
        propose(node, "put 1 10");
        WeakReference<Catalog> replaced = new WeakReference<>(wrapper.inner);

        CompletableFuture<?> running = node.propose("put 2 free".getBytes(UTF_8));
        try {
            await().until(() -> node.health().has(Kind.UNREADABLE_INDEX));
            assertThat(node.metrics().state().tables()).containsExactly(new Table("prices", 2, Map.of("by-price", 2L)));
            assertThat(running).isNotDone();
        } finally {
            wrapper.mayEnd.complete(true);
        }
        propose(node, "reset");

        await().until(() -> {
            System.gc();
            return replaced.refersTo(null);
        });
        assertThat(node.metrics().state().tables()).isEmpty();
    }

    @Test
    @DisplayName("a state machine that a restore has replaced no longer counts, even before it is collected")
    @Tag("long")
    void replacedByRestore() {
        beginAtLevel7();
        nodes.config(config ->
                config.snapshots(SnapshotConfig.builder().trailingEntries(0).build()));
        Wrapper wrapper = new Wrapper();
        wrapper.mayEnd.complete(true);
        RaftNode leader = startAlone(new Catalog(Build.INDEXED));
        RaftNode learner = nodes.start(nodes.builder(2, 1).join().stateMachine(wrapper));
        leader.membership()
                .ensure(MembershipChange.begin().addLearner(Member.of(2, "local:2")))
                .join();
        propose(leader, "put 1 10", "put 2 free");
        await().until(() -> learner.health().has(Kind.UNREADABLE_INDEX));
        Catalog replaced = wrapper.inner;

        nodes.network.cut(NodeId.of(1), NodeId.of(2));
        await().until(() -> {
            propose(leader, "remove 2");
            leader.snapshots().trigger().join();
            return NodeAccess.of(leader).diagnosis().orElseThrow().firstLogIndex()
                    > learner.status().lastIndex() + 1;
        });
        nodes.network.heal();

        await().untilAsserted(() -> assertThat(learner.metrics().state().tables())
                .containsExactly(new Table("prices", 1, Map.of("by-price", 1L))));
        assertThat(learner.health().has(Kind.UNREADABLE_INDEX)).isFalse();
        assertThat(wrapper.inner).isNotSameAs(replaced);
    }

    @Test
    @DisplayName("a bad cursor fails only its query, and check keeps it out of a command")
    @Tag("long")
    void badCursor() {
        RaftNode node = serve(startAlone(new Catalog(Build.INDEXED)));
        propose(node, "put 1 10");
        String complaint = "the cursor is not from a page of index by-price of table prices";

        for (var client : List.of(Catalog.PROTOCOL.client(node), remote())) {
            assertThatThrownBy(() -> client.read("bad!").join()).hasMessageContaining(complaint);
            assertThatThrownBy(() -> client.propose("purge bad!").join())
                    .hasCauseInstanceOf(ProposalRefusedException.class)
                    .hasMessageContaining(complaint);
            String page = client.read("").join();
            assertThat(page).endsWith(" false 1");
            client.propose("purge " + page.substring(0, page.indexOf(' '))).join();
        }

        assertThat(node.health().problems()).isEmpty();
    }

    @Test
    @DisplayName("verify passes between builds with different indexes")
    @Tag("long")
    void differentIndexes() {
        start(Build.NO_INDEX, Build.INDEXED, Build.DESCENDING);

        balsa("verify").succeeded();
    }

    @Test
    @DisplayName("verify fails for a function that reads a clock, and stops no node")
    @Tag("long")
    void impureFunction() {
        start(Build.INDEXED, Build.INDEXED, Build.READS_CLOCK);

        assertThat(balsa("verify").exitedWith(21).out())
                .containsPattern(
                        "node 3 +failed +the function of index by-price of table prices now gives row 1 another key");
        balsa("doctor --wait 30s").succeeded();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sell", "sell-later"})
    @DisplayName("all nodes report a changed index that decides the writes of a command or of expire")
    @Tag("long")
    void changedWrites(String command) {
        var client = start(Build.INDEXED, Build.INDEXED, Build.DESCENDING);

        client.propose(command).join();

        await().until(() -> {
            client.propose("pass").join();
            return nodes.all().stream().allMatch(node -> node.health().has(Kind.REPLICAS_DIFFER));
        });
    }

    @Test
    @DisplayName("a node is quarantined if its changed index decides a result")
    @Tag("long")
    void changedResult() {
        var client = start(Build.INDEXED, Build.INDEXED, Build.DESCENDING);

        client.propose("cheapest").join();

        await().ignoreExceptions().until(() -> {
            client.propose("pass").join();
            return nodes.get(3).health().has(Kind.DIVERGED);
        });
    }

    @Test
    @DisplayName("verify finds a changed index that decides only the declared state")
    @Tag("long")
    void changedState() {
        var client = start(Build.INDEXED, Build.INDEXED, Build.DESCENDING);

        client.propose("note").join();

        assertThat(balsa("verify").exitedWith(17).out()).containsPattern("node 3 +differs .* in state");
    }

    /** Starts a node for each build, and stores two rows. */
    private TypedClient<String, String, String, String> start(Build... builds) {
        for (int id = 1; id <= builds.length; id++) {
            serve(nodes.start(nodes.builder(id, builds.length).stateMachine(new Catalog(builds[id - 1]))));
        }
        var client = remote();
        client.propose("put 1 10").join();
        client.propose("put 2 20").join();
        return client;
    }

    /** Stores these commands with a build that has no index. */
    private void store(String... commands) {
        try (RaftNode node = startAlone(new Catalog(Build.NO_INDEX))) {
            propose(node, commands);
        }
    }

    /** Below level 8, a new row is stored although the index's function throws for it. */
    private void beginAtLevel7() {
        GroupState first = new GroupState(new Levels(7, 1), History.of(7), /* confirmed= */ true, new TreeMap<>());
        try (storage) {
            storage.open(
                    new NodeIdentity("shop", NodeId.of(1), 2), Membership.ofVoters(List.of(Member.of(1, "local:1"))));
            storage.writeHardState(new HardState(1, Optional.empty()));
            storage.append(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(first.encode())));
            storage.sync();
        }
    }

    private RaftNode startAlone(StateMachine machine) {
        RaftNode node = nodes.start(nodes.builder(1, 1).storage(storage).stateMachine(machine));
        node.awaitLeader().join();
        return node;
    }

    private RaftNode serve(RaftNode node) {
        endpoints.add(RaftEndpoint.builder(node).listen("127.0.0.1:0").admin().start());
        return node;
    }

    private static void propose(RaftNode node, String... commands) {
        Stream.of(commands)
                .forEach(command -> node.propose(command.getBytes(UTF_8)).join());
    }

    private TypedClient<String, String, String, String> remote() {
        RaftClient client = RaftClient.of("shop", addresses().toArray(String[]::new));
        clients.add(client);
        return client.typed(Catalog.PROTOCOL);
    }

    private List<String> addresses() {
        return endpoints.stream().map(endpoint -> endpoint.uri().toString()).toList();
    }

    private Result balsa(String command) {
        String line = command + " --cluster " + String.join(",", addresses());
        return InProcess.run(BalsaMain.commandLine(), List.of(line.split(" ", -1)));
    }

    /** Replaces its state machine in each restore and on request. A command with a bad price ends only when the test allows it. */
    private static final class Wrapper implements TimedStateMachine {
        final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        volatile Catalog inner = new Catalog(Build.THROWING);

        @Override
        public byte[] apply(Command command) {
            String text = new String(command.data(), UTF_8);
            byte[] result = inner.apply(command);
            if (text.equals("reset")) {
                inner = new Catalog(Build.THROWING);
            } else if (text.endsWith("free")) {
                mayEnd.join();
            }
            return result;
        }

        @Override
        public void advance(long now) {
            inner.advance(now);
        }

        @Override
        public long nextDeadline() {
            return inner.nextDeadline();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return inner.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            inner = new Catalog(Build.THROWING);
            inner.restore(in);
        }
    }
}
