package io.balsa.raft.testkit.world;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.transport.LocalNetwork;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("MachineAdapterTest: A simulated state machine")
class MachineAdapterTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("stops its node if the simulator throws inside a command")
    void theSimulatorsExceptionGetsNoVerdict(boolean isBatched) {
        Violation violation = new Violation("A1", "found inside a command");
        StateMachine machine = _ -> {
            throw violation;
        };
        MachineAdapter adapter = new MachineAdapter(
                machine, _ -> {}, () -> {}, Optional.empty(), Optional.empty(), Optional.empty(), new Coverage());
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("test")
                        .id(1)
                        .member(1, "local:1")
                        .stateMachine(isBatched ? adapter.batched() : adapter.unbatched())
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .build()) {
            node.start();
            node.awaitLeader().join();

            assertThatThrownBy(node.propose(new byte[] {1})::join).hasCauseInstanceOf(OutcomeUnknownException.class);

            assertThatThrownBy(node.terminated()::join).cause().isSameAs(violation);
        }
    }
}
