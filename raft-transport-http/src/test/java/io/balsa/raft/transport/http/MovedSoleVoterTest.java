package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.MemoryStorage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("MovedSoleVoterTest: A sole voter that has moved without a change of the membership")
@Tag("long")
@Timeout(180)
class MovedSoleVoterTest {

    private static final String ANY_PORT = "127.0.0.1:0";

    private final MemoryStorage firstStore = new MemoryStorage();
    private final MemoryStorage secondStore = new MemoryStorage();

    @AutoClose
    private final Nodes nodes = new Nodes("test");

    @Test
    @DisplayName("can add a voter, and both elect a leader again after a restart")
    void growsAndRestarts() {
        bootstrap();

        moveGrowAndRestart();
    }

    @Test
    @DisplayName("can do so too if it was readdressed before the move")
    void readdressedEarlier() {
        bootstrap();
        try (HttpTransport other = bound(ANY_PORT)) {
            nodes.get(1).membership().changeAddress(1, other.address()).join();

            moveGrowAndRestart();
        }
    }

    @Test
    @DisplayName("is not confused with the first node of a grown cluster whose members get other names")
    void renamedAfterGrowing() {
        RaftNode first = nodes.start(nodes.builder(1).member(1, "10.0.0.1:7001").storage(firstStore));
        commit();
        nodes.start(nodes.builder(2).member(1, "10.0.0.1:7001").join());
        first.membership().addVoter(2, "10.0.0.2:7001").join();
        nodes.stop(1);

        RaftNode moved =
                nodes.start(nodes.builder(1).member(1, "http://raft-1:7001").storage(firstStore));
        await().until(() -> moved.health().ready() && moved.health().has(RaftHealth.Kind.ADDRESS));
        nodes.stop(1);

        RaftNode renamed = nodes.start(nodes.builder(1)
                .member(1, "http://raft-1:7001")
                .member(2, "http://raft-2:7001")
                .storage(firstStore));

        await().until(() -> renamed.health().ready() && !renamed.health().has(RaftHealth.Kind.ADDRESS));
    }

    private void bootstrap() {
        startFirst(bound(ANY_PORT));
        await().until(() -> nodes.get(1).status().membershipIndex() > 0); // the log has the address
        commit();
    }

    private void moveGrowAndRestart() {
        HttpTransport moved = bound(ANY_PORT);
        HttpTransport second = bound(ANY_PORT);
        nodes.stop(1);
        RaftNode first = startFirst(moved);
        commit();
        startSecond(second, moved.address());
        first.membership().addVoter(2, second.address()).join();

        nodes.stop(1);
        nodes.stop(2);
        first = startFirst(bound(moved.address()));
        startSecond(bound(second.address()), moved.address());

        commit();
        assertThat(first.health().has(RaftHealth.Kind.ADDRESS)).isTrue();
    }

    private static HttpTransport bound(String address) {
        HttpTransport transport = Server.builder().listen(address).build();
        transport.bind();
        return transport;
    }

    private RaftNode startFirst(HttpTransport transport) {
        return nodes.start(nodes.builder(1)
                .member(1, transport.address())
                .storage(firstStore)
                .transport(transport));
    }

    private void startSecond(HttpTransport transport, String seed) {
        nodes.start(nodes.builder(2).member(1, seed).join().storage(secondStore).transport(transport));
    }

    private void commit() {
        await().ignoreExceptions()
                .until(() -> nodes.leader().propose(new byte[1]).join().index() > 0);
    }
}
