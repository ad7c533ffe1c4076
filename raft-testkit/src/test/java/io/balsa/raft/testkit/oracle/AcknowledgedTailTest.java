package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("AcknowledgedTailTest: Entries that a follower has acknowledged (invariant D9)")
class AcknowledgedTailTest {

    private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);

    @BeforeEach
    void acknowledgesFour() {
        cluster.elect(N1, 1, N1, N2);
        cluster.replicate(ScriptedCluster.noOp(1, 1), N2);
        cluster.replicate(entries(2, 4, 1), N1, N2);
        cluster.oracle.onSent(new AppendEntriesAccepted(1, N2, N1, 4));
    }

    @Test
    @DisplayName("must not be truncated by a late request of the same leader")
    void lateRequest() {
        assertViolates("D9", () -> cluster.step(N2).appends(entries(2, 3, 1)).runWithoutSync());
    }

    @Test
    @DisplayName("must not be dropped after a restart in the same term")
    void afterRestart() {
        cluster.restarts(N2, ScriptedCluster.state(1, N1), ScriptedCluster.noOp(1, 1), entries(2, 4, 1));

        assertViolates("D9", () -> cluster.step(N2).endsAt(3).runWithoutSync());
    }

    @Test
    @DisplayName("may be replaced in a later term")
    void laterTerm() {
        assertThatCode(() -> cluster.replicate(entries(2, 2, 2), N2)).doesNotThrowAnyException();
    }
}
