package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real sockets. Node 1 is the only initial voter. */
@DisplayName("ReadReplicasTest: Among learners")
@Tag("long")
class ReadReplicasTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<HttpTransport> transports = new ArrayList<>();
    private volatile boolean threeGetsEntriesFromOne = true;

    private final Nodes nodes = new Nodes("test");

    @AfterEach
    void close() {
        nodes.close();
        transports.forEach(HttpTransport::close);
    }

    @Test
    void eachLinksOnlyToTheVoterAndStillLearnsAllClientAddresses() {
        startNodes(6);

        awaitClientAddresses(nodes.all().stream().map(RaftNode::clientAddresses).toList(), "first:");
        awaitClientAddresses(nodes.all().stream().map(RaftNode::clientAddresses).toList(), "moved:");

        assertThat(linksOf(1)).containsExactly(2L, 3L, 4L, 5L, 6L);
        IntStream.rangeClosed(2, 6).forEach(id -> assertThat(linksOf(id)).containsExactly(1L));
    }

    @Test
    void aPromotedOneGetsALinkToEachMember() {
        startNodes(4);

        nodes.get(1).membership().promote(2).join();

        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(linksOf(2)).containsExactly(1L, 3L, 4L);
            assertThat(linksOf(3)).containsExactly(1L, 2L);
        });
    }

    @Test
    void oneThatMissedAPromotionFollowsThePromotedLeader() {
        startNodes(3);
        threeGetsEntriesFromOne = false;
        nodes.get(1).membership().promote(2).join();
        assertThat(nodes.get(3).status().membership().isLearner(NodeId.of(2))).isTrue();

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            nodes.get(1).transferLeadership(2).join();
            return true;
        });

        awaitReadAt(nodes.get(3));
        assertThat(linksOf(3)).contains(2L);
    }

    @Test
    void oneThatMissedThePromotionOfBothVotesForTheOther() {
        startNodes(3);
        threeGetsEntriesFromOne = false;
        nodes.get(1).membership().promote(2).join();
        nodes.get(1).membership().promote(3).join();
        assertThat(linksOf(3)).doesNotContain(2L);

        transports.get(0).close();

        awaitReadAt(nodes.get(3));
        assertThat(nodes.get(2).status().isLeader()).isTrue();
    }

    @Test
    void oneThatHasMovedDialsAllMembersWhileItKnowsNoLeader() {
        bind(4);

        nodes.start(nodes.builder(3)
                .transport(transports.get(2))
                .member(1, member(1).address())
                .learner(2, member(2).address())
                .learner(3, member(4).address())
                .addressOverride(3, member(3).address()));

        assertThat(linksOf(3)).containsExactly(1L, 2L);
    }

    @Test
    void aHostLinksToAnotherOnlyWhileSomeGroupNeedsThat() {
        bind(4);
        List<RaftHost> hosts = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> nodes.start(
                        nodes.hostBuilder(id).transport(transports.get(id - 1)).stateMachines(group -> Command::data)))
                .toList();
        Membership initial = Membership.of(List.of(member(1)), List.of(member(2), member(3), member(4)));
        for (int group : List.of(1, 2)) {
            hosts.forEach(host -> host.create(group, initial).join());
            hosts.forEach(host -> awaitReadAt(host.group(group)));
        }
        awaitClientAddresses(hosts.stream().map(RaftHost::clientAddresses).toList(), "host:");
        assertThat(linksOf(3)).containsExactly(1L);

        hosts.get(0).group(2).membership().promote(2).join();

        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(linksOf(3)).containsExactly(1L, 2L));
    }

    private void bind(int count) {
        for (int i = 0; i < count; i++) {
            transports.add(Server.builder().listen("127.0.0.1:0").build());
            transports.get(i).bind();
        }
    }

    private Member member(int id) {
        return Member.of(id, transports.get(id - 1).address());
    }

    private void startNodes(int count) {
        bind(count);
        for (int id = 1; id <= count; id++) {
            Transport transport = transports.get(id - 1);
            RaftNode.Builder builder = nodes.builder(id)
                    .transport(id == 1 ? new Withholding(transport) : transport)
                    .member(1, member(1).address());
            for (int learner = 2; learner <= count; learner++) {
                builder.learner(learner, member(learner).address());
            }
            nodes.start(builder);
        }
        nodes.all().forEach(ReadReplicasTest::awaitReadAt);
    }

    private static void awaitReadAt(RaftNode node) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.read(ReadPolicy.LINEARIZABLE, () -> true))
                        .succeedsWithin(Duration.ofSeconds(5)));
    }

    private static void awaitClientAddresses(List<ClientAddresses> all, String prefix) {
        List<String> expected =
                IntStream.range(0, all.size()).mapToObj(i -> prefix + i).toList();
        await().atMost(TIMEOUT).untilAsserted(() -> {
            IntStream.range(0, all.size()).forEach(i -> all.get(i).announce(expected.get(i)));
            all.forEach(each -> assertThat(each.known().values()).containsExactlyElementsOf(expected));
        });
    }

    private List<Long> linksOf(int id) {
        return transports.get(id - 1).links().stream()
                .map(link -> link.peer().value())
                .toList();
    }

    private final class Withholding extends ForwardingTransport {

        Withholding(Transport delegate) {
            super(delegate);
        }

        @Override
        public void send(NodeId to, Frame frame) {
            if (threeGetsEntriesFromOne || to.value() != 3 || frame.lane() != Lane.ENTRIES) {
                super.send(to, frame);
            }
        }
    }
}
