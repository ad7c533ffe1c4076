package io.balsa.raft.internal.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.concurrency.Race;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ProposalInboxRaceTest {

    @Test
    void someThreadNoticesThatTheBatchIsFull() {
        Race.explore(() -> {
            ProposalInbox inbox = new ProposalInbox();
            inbox.wakeAt(10, 100);
            AtomicInteger noticed = new AtomicInteger();
            Proposal proposal = new Proposal(new byte[4]);
            Runnable producer = () -> {
                inbox.put(proposal);
                noticed.addAndGet(inbox.needsAgent() ? 1 : 0);
            };
            Runnable agent = () -> {
                int taken = inbox.takeAll().size();
                inbox.wakeAt(10 - taken, 8 - 4L * taken);
                noticed.addAndGet(taken == 2 || inbox.needsAgent() ? 1 : 0);
            };

            return Race.of(producer, producer, agent)
                    .then(() -> assertThat(noticed).hasPositiveValue());
        });
    }
}
