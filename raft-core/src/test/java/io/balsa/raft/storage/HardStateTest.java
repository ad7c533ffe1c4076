package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.cluster.NodeId;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("HardStateTest: A hard state")
class HardStateTest {

    private static final Optional<NodeId> VOTE = Optional.of(NodeId.of(2));

    @Test
    @DisplayName("equals another only if term and vote are equal")
    void equalsByItsParts() {
        assertThat(new HardState(5, VOTE))
                .isEqualTo(new HardState(5, Optional.of(NodeId.of(2))))
                .hasSameHashCodeAs(new HardState(5, Optional.of(NodeId.of(2))))
                .isNotEqualTo(new HardState(6, VOTE))
                .isNotEqualTo(new HardState(5, Optional.of(NodeId.of(3))))
                .isNotEqualTo(new HardState(5, Optional.empty()));
    }

    @Test
    @DisplayName("has no negative term")
    void refusesANegativeTerm() {
        assertThatIllegalArgumentException().isThrownBy(() -> new HardState(-1, VOTE));
    }
}
