package io.balsa.raft.internal.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProposalInboxTest {
    private final ProposalInbox inbox = new ProposalInbox();

    private boolean wakesAfter(int bytes) {
        inbox.put(new Proposal(new byte[bytes]));
        return inbox.needsAgent();
    }

    @Test
    void theFirstProposalWakesAnIdleAgent() {
        assertThat(inbox.needsAgent()).isFalse();
        assertThat(wakesAfter(0)).isTrue();
    }

    @Test
    void onlyTheProposalThatFillsTheBatchWakesTheAgent() {
        inbox.wakeAt(3, 100);
        assertThat(List.of(wakesAfter(30), wakesAfter(30), wakesAfter(30))).containsExactly(false, false, true);
        assertThat(inbox.takeAll()).hasSize(3);
        assertThat(List.of(wakesAfter(99), wakesAfter(1))).containsExactly(false, true);
    }

    @Test
    void loweringTheThresholdWakesTheAgentForAQueuedProposal() {
        inbox.wakeAt(3, 100);
        assertThat(wakesAfter(1)).isFalse();
        inbox.wakeAt(1, 100);
        assertThat(inbox.needsAgent()).isTrue();
    }
}
