package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("RemovalsTest: Removed nodes and deleted groups are forgotten")
@Timeout(60)
class RemovalsTest {

    private static final int GROUPS = 300;

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @Test
    void aRemovedNodeThatKeepsAnnouncingIsNotListed() {
        RaftNode leader = nodes.start(nodes.builder(1, 1).learner(2, "local:2"));
        RaftNode learner = nodes.start(nodes.builder(2, 1).learner(2, "local:2"));
        leader.awaitLeader().join();
        await().until(() -> {
            learner.clientAddresses().announce("two");
            return leader.clientAddresses().known().containsKey(NodeId.of(2));
        });

        leader.membership().remove(2).join();
        await().until(() -> !leader.status().membership().contains(NodeId.of(2)));
        leader.clientAddresses().announce("one");
        await().until(
                        () -> { // the reply shows that the leader has handled an announcement
                            learner.clientAddresses().announce("two");
                            return learner.clientAddresses().known().containsKey(NodeId.of(1));
                        });

        assertThat(leader.clientAddresses().known()).containsOnlyKeys(NodeId.of(1));
    }

    @Test
    void aHostForgetsItsLastPeer() {
        List<Member> voters = List.of(Member.of(1, "local:1"), Member.of(2, "local:2"));
        RaftHost one = startHost(1);
        RaftHost two = startHost(2);
        one.create(0, voters.subList(0, 1)).join();
        List.of(one.create(1, voters), two.create(1, voters)).forEach(CompletableFuture::join);
        await().until(() -> {
            two.clientAddresses().announce("two");
            return one.clientAddresses().known().containsKey(NodeId.of(2));
        });

        one.destroy(1).join();

        await().untilAsserted(() -> {
            one.clientAddresses().announce("one");
            assertThat(one.clientAddresses().known()).containsOnlyKeys(NodeId.of(1));
        });
    }

    @Test
    @Tag("long")
    void aClientForgetsDeletedGroupsAndLeavesTheOthersAlone() {
        RaftHost host = startHost(1);
        forGroups(0, 2 * GROUPS, group -> host.create(group, List.of(Member.of(1, "local:1"))));
        try (RaftEndpoint endpoint = RaftEndpoint.builder(host).start();
                RaftClient client = RaftClient.of("shop", endpoint.uri().toString())) {
            RemoteGroup kept = client.group(0);
            RemoteGroup deleted = client.group(1);
            long keptIndex = kept.propose(new byte[1]).join().index();
            long deletedIndex = deleted.propose(new byte[1]).join().index();
            Optional<String> history = kept.historyOf(keptIndex);
            assertThat(deleted.historyOf(deletedIndex)).isPresent();
            host.destroy(1).join();

            forGroups(2, GROUPS, group -> client.group(group).propose(new byte[1]));
            forGroups(GROUPS, 2 * GROUPS, group -> client.group(group).propose(new byte[1]));

            await().until(() -> deleted.historyOf(deletedIndex).isEmpty());
            assertThat(kept.historyOf(keptIndex)).isPresent().isEqualTo(history);
            assertThat(kept.propose(new byte[1]).join().index()).isEqualTo(keptIndex + 1);
        }
    }

    private RaftHost startHost(long id) {
        return nodes.start(nodes.hostBuilder(id).stateMachines(group -> command -> new byte[0]));
    }

    private static void forGroups(int from, int to, IntFunction<CompletableFuture<?>> call) {
        IntStream.range(from, to).mapToObj(call).toList().forEach(CompletableFuture::join);
    }
}
