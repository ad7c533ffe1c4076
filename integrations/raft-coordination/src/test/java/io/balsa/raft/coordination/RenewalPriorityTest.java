package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How nodes and remote clients tell renewals from other commands. */
class RenewalPriorityTest {

    @Test
    void theStateMachineRecognizesOnlyRenewals() {
        CoordinationStateMachine machine = new CoordinationStateMachine();
        byte[] renewal = new Operation.Renew(7).encode();

        ByteBuffer afterHeader =
                ByteBuffer.allocate(3 + renewal.length).put(3, renewal).position(3);

        assertThat(machine.isRenewal(afterHeader)).isTrue();
        assertThat(machine.isRenewal(ByteBuffer.wrap(new Operation.Revoke(7).encode())))
                .isFalse();
        assertThat(machine.isRenewal(ByteBuffer.wrap(renewal, 0, 1))).isFalse();
    }

    @Test
    @Tag("long")
    void aLeaseSurvivesWhileOnlyRenewalsPass() {
        ScriptedCluster cluster = new ScriptedCluster();
        Coordinator coordinator = cluster.connect();
        Lease lease = coordinator.lease(Duration.ofSeconds(5)).join();
        cluster.onCommand = command -> new CompletableFuture<>();
        cluster.prefersRenewals = true;

        for (int i = 0; i < 6000; i++) {
            assertThat(coordinator.put("key", "value").isDone()).isFalse();
            cluster.pass(10);
        }

        assertThat(lease.isValid()).isTrue();
    }
}
