package io.balsa.raft.views;

import static io.balsa.raft.views.Store.PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.support.SharedThreads;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.typed.TypedClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("QueryPathsTest: Queries")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueryPathsTest {

    private static final List<Member> ALONE = List.of(Member.of(1, "local:1"));

    private final Register register = new Register();
    private final Nodes nodes = new Nodes("views").config(config -> config.leaseReads(true));

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        register.released.complete(null);
        nodes.close();
    }

    private RaftNode startNode(Store store) {
        return ready(nodes.start(nodes.builder(1, 1).stateMachine(store.machine(directory.resolve("node"), register))));
    }

    private RaftHost startHost(Store store) {
        return nodes.start(nodes.hostBuilder(1)
                .stateMachines(group -> store.machine(directory.resolve("group-" + group), register)));
    }

    private static RaftNode ready(RaftNode node) {
        await().until(() -> node.health().ready());
        return node;
    }

    private void assertThatAHeldQueryDelaysNothing(TypedClient<Long, Long, Long, Long> client) {
        client.propose(1L).join();
        CompletableFuture<Long> held = client.read(Register.HELD);
        register.holding.join();

        client.propose(2L).join();

        assertThat(client.read(Register.PLAIN).join()).isEqualTo(2);
        register.released.complete(null);
        assertThat(held.join()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void stayOnTheApplyThreadWithoutTheOptIn(Store store) {
        register.optsIn = false;
        RaftNode node = startNode(store);

        try (RaftEndpoint endpoint = RaftEndpoint.builder(node).start();
                RaftClient remote = RaftClient.of("views", endpoint.uri().toString())) {
            for (var client : List.of(PROTOCOL.client(node), remote.typed(PROTOCOL))) {
                for (ReadPolicy policy : ReadPolicy.values()) {
                    client.propose(1L).join();
                    client.read(policy, Register.PLAIN).join();
                    client.read(policy, Register.PLAIN).join(); // the first has published the lease
                }
            }
        }

        assertThat(register.queryThreads).hasSize(1).isEqualTo(register.commandThreads);
    }

    @ParameterizedTest
    @EnumSource
    void ofARemoteClientRunOnViews(Store store) {
        try (RaftEndpoint endpoint = RaftEndpoint.builder(startNode(store)).start();
                RaftClient remote = RaftClient.of("views", endpoint.uri().toString())) {
            assertThatAHeldQueryDelaysNothing(remote.typed(PROTOCOL));
        }
    }

    @ParameterizedTest
    @EnumSource
    void ofAHostedGroupRunOnViews(Store store) {
        RaftHost host = startHost(store);
        host.create(1, ALONE).join();

        assertThatAHeldQueryDelaysNothing(PROTOCOL.client(ready(host.group(1))));
    }

    @Test
    void ofAHostStartNoThreadPerGroup() {
        int poolThreads = 5 * (SharedThreads.QUERIES_PER_REPLICA - 1);
        int groups = 8 * poolThreads;
        RaftHost host = startHost(Store.TABLES);
        int before = Threads.named("balsa").size();
        IntStream.rangeClosed(1, groups)
                .mapToObj(group -> host.create(group, ALONE))
                .toList()
                .forEach(CompletableFuture::join);

        for (int group = 1; group <= groups; group++) {
            PROTOCOL.client(ready(host.group(group))).read(Register.PLAIN).join();
        }

        assertThat(register.queryThreads)
                .hasSizeBetween(1, poolThreads)
                .allMatch(thread -> thread.getName().startsWith("balsa-query"));
        assertThat(Threads.named("balsa").size() - before).isLessThan(groups / 2);
    }
}
