package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.LocalNetwork;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("RaftNodeBuilderTest: A node builder")
class RaftNodeBuilderTest {

    private static RaftNode.Builder complete() {
        return RaftNode.builder()
                .cluster("orders")
                .id(1)
                .member(1, "local:1")
                .member(2, "local:2")
                .stateMachine(Command::data)
                .storage(new MemoryStorage())
                .transport(new LocalNetwork(1).transport());
    }

    @Test
    @DisplayName("builds an unstarted node that has its identity and can be closed")
    void builds() {
        RaftNode node = complete().build();

        assertThat(node.identity().cluster()).isEqualTo("orders");
        assertThat(node.identity().node()).isEqualTo(NodeId.of(1));
        assertThat(node.status().membership().members().keySet()).containsExactly(NodeId.of(1), NodeId.of(2));
        assertThat(node.terminated()).isNotDone();
        node.close();
        assertThat(node.terminated()).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({
        "true, http://10.0.0.1:7001 http://10.0.0.2:7001, default, true",
        "true, 127.0.0.1:7001 https://db.example:7001, default, true",
        "true, 127.0.0.1:7001 127.example:7001, default, true",
        "true, 10.0.0.1:7001 10.0.0.2:7001, automatic, false",
        "true, http://10.0.0.1:7001, default, false",
        "true, LOCALHOST:7001 https://127.8.0.2:7002 [::1]:7003, default, false",
        "true, 127.0.0.1:7001 127.0.0.1:7002, explicit, true",
        "false, http://10.0.0.1:7001 http://10.0.0.2:7001, default, false"
    })
    void waitsForTheBootstrapBeyondLoopback(boolean hasSockets, String addresses, String choice, boolean waits) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("orders")
                .id(1)
                .stateMachine(Command::data)
                .storage(new MemoryStorage())
                .transport(new ForwardingTransport(new LocalNetwork(1).transport()) {
                    @Override
                    public boolean hasSocketAddresses() {
                        return hasSockets;
                    }
                });
        String[] members = addresses.split(" ", -1);
        for (int id = 1; id <= members.length; id++) {
            builder.member(id, members[id - 1]);
        }
        if (!choice.equals("default")) {
            var _ = choice.equals("explicit") ? builder.explicitBootstrap() : builder.automaticBootstrap();
        }

        try (RaftNode node = builder.build()) {
            node.start();

            assertThat(node.health().has(RaftHealth.Kind.AWAITS_BOOTSTRAP)).isEqualTo(waits);
        }
    }

    @Test
    @DisplayName("lists all missing settings in one exception")
    void missing() {
        assertThatThrownBy(() -> RaftNode.builder().build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "cluster is missing",
                        "id is missing",
                        "members are missing",
                        "stateMachine is missing",
                        "storage is missing",
                        "transport is missing");
    }

    @Test
    @DisplayName("lists invalid and missing settings together")
    void wrong() {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("orders/2")
                .id(3)
                .member(1, "local:1")
                .member(1, "local:2")
                .stateMachine(Command::data)
                .storage(new MemoryStorage());

        assertThatThrownBy(builder::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "'orders/2'",
                        "id 3 is not among the members [1, 1]",
                        "two members have the id 1",
                        "transport is missing");
    }

    @Test
    @DisplayName("requires a joining node to list the cluster's members, without itself")
    void joins() {
        RaftNode node = complete().id(3).join().build();
        assertThat(node.status().membership().members().keySet()).containsExactly(NodeId.of(1), NodeId.of(2));
        assertThat(node.members()).isEmpty();
        node.close();

        assertThatThrownBy(() -> complete().join().build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("id 1 joins, but is among the members [1, 2]");
        assertThatThrownBy(() -> RaftNode.builder().id(3).join().build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("members are missing");
    }

    @Test
    @DisplayName("accepts learners, including the node itself, but needs a voter and distinct ids")
    void learners() {
        RaftNode node = complete().id(3).learner(3, "local:3").build();
        assertThat(node.status().membership().voters()).containsExactly(NodeId.of(1), NodeId.of(2));
        assertThat(node.status().membership().learners()).containsExactly(NodeId.of(3));
        node.close();

        assertThatThrownBy(() -> complete().learner(2, "local:3").build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("two members have the id 2");
        assertThatThrownBy(() -> RaftNode.builder().id(1).learner(1, "local:1").build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a membership needs at least one voter");
    }

    @Test
    @DisplayName("rejects an invalid or null argument immediately")
    @SuppressWarnings("NullAway") // that is the point
    void atOnce() {
        RaftNode.Builder builder = complete();

        assertThatThrownBy(() -> builder.id(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.member(-1, "local:1")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.cluster(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> builder.stateMachine(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> builder.storage(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> builder.transport(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> builder.config(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> builder.callbackExecutor(null)).isInstanceOf(NullPointerException.class);
    }
}
