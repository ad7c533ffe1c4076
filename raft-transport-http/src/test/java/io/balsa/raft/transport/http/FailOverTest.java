package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs real nodes over HTTP, with an election timeout longer than the test waits. */
@DisplayName("FailOverTest: A cluster does not wait for an election timeout")
@Timeout(120)
class FailOverTest {

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(40);

    private final List<HttpTransport> transports = new ArrayList<>();

    @AutoClose
    private final Nodes nodes = new Nodes("test").config(config -> config.electionTimeout(ELECTION_TIMEOUT));

    private void start() {
        for (int id = 1; id <= 3; id++) {
            HttpTransport transport = Server.builder().listen("127.0.0.1:0").build();
            transport.bind();
            transports.add(transport);
        }
        for (int id = 1; id <= 3; id++) {
            RaftNode.Builder builder = nodes.builder(id).transport(transports.get(id - 1));
            for (int member = 1; member <= 3; member++) {
                builder.member(member, transports.get(member - 1).address());
            }
            nodes.add(builder);
        }
        nodes.all().forEach(RaftNode::start);
    }

    private Optional<RaftNode> leaderAfter(long term) {
        return nodes.all().stream()
                .filter(node -> node.status().isLeader() && node.status().term() > term)
                .findFirst();
    }

    private RaftNode awaitLeaderAfter(long term) {
        await().atMost(ELECTION_TIMEOUT.dividedBy(2))
                .until(() -> leaderAfter(term).isPresent());
        return leaderAfter(term).orElseThrow();
    }

    @Test
    @DisplayName("at startup, or after its leader's transport has closed")
    void electsWithoutWaitingForTheTimeout() {
        start();
        RaftNode first = awaitLeaderAfter(0);
        first.propose(new byte[] {1}).join(); // at least one follower now knows the leader

        transports.get(nodes.all().indexOf(first)).close();

        RaftNode second = awaitLeaderAfter(first.status().term());
        assertThat(second).isNotSameAs(first);
        assertThat(second.propose(new byte[] {2}).join().result()).containsExactly(2);
    }
}
