package io.balsa.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("NodeIdentityTest: The identity of a running server")
class NodeIdentityTest {

    @ParameterizedTest(name = "[{0}] is accepted")
    @DisplayName("has a cluster named by letters, digits, dots, underscores and dashes")
    @ValueSource(
            strings = {
                "orders",
                "A",
                "eu-west_1.orders",
                "0123456789012345678901234567890123456789012345678901234567890123"
            })
    void acceptsAValidName(String cluster) {
        assertThat(new NodeIdentity(cluster, NodeId.of(1), 0).cluster()).isEqualTo(cluster);
    }

    @ParameterizedTest(name = "[{0}] is refused")
    @DisplayName("rejects any other cluster name")
    @ValueSource(
            strings = {"", "a b", "a/b", "ä", "a\n", "01234567890123456789012345678901234567890123456789012345678901234"
            })
    void refusesAnyOtherName(String cluster) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NodeIdentity(cluster, NodeId.of(1), 0))
                .withMessageContaining("unlike '" + cluster + "'");
    }

    @Test
    @DisplayName("equals another only if cluster, node and store id are equal")
    void equalsByItsParts() {
        NodeIdentity identity = new NodeIdentity("orders", NodeId.of(1), 255);

        assertThat(identity)
                .isEqualTo(new NodeIdentity("orders", NodeId.of(1), 255))
                .hasSameHashCodeAs(new NodeIdentity("orders", NodeId.of(1), 255))
                .isNotEqualTo(new NodeIdentity("stock", NodeId.of(1), 255))
                .isNotEqualTo(new NodeIdentity("orders", NodeId.of(2), 255))
                .isNotEqualTo(new NodeIdentity("orders", NodeId.of(1), 254));
    }

    @Test
    @DisplayName("prints as cluster, node and store")
    void printsItsParts() {
        assertThat(new NodeIdentity("orders", NodeId.of(1), 255)).hasToString("orders/n1/ff");
    }
}
