package io.balsa.raft.internal.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProposalBatcherTest {

    private static final long LATER = Duration.ofHours(1).toNanos();

    @Test
    void aHoldSuspendsTheDeadlineOfTheWaitingBatch() {
        ProposalBatcher batcher = new ProposalBatcher(
                new BatchConfig(100, 1024, Duration.ofMillis(1)),
                new CallbackRequests(new Inbox<>()),
                new CommitTimes());
        Proposal first = new Proposal(new byte[1]);
        Proposal second = new Proposal(new byte[2]);
        assertThat(batcher.due(List.of(first), 0, 1)).isEmpty();
        assertThat(batcher.earlierDeadline(LATER)).isLessThan(LATER);

        batcher.hold(List.of(second));

        assertThat(batcher.earlierDeadline(LATER)).isEqualTo(LATER);
        assertThat(batcher.due(List.of(), 1, 1)).containsExactly(first, second);
    }
}
