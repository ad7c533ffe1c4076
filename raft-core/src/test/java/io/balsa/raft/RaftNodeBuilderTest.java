package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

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
