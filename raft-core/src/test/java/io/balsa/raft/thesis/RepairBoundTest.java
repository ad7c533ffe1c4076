package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import org.junit.jupiter.api.Test;

/**
 * Tests when a repair ends. A follower had three entries and lost the last one, but its storage does not know how many
 * it lost. Its leader stays in term 2.
 */
class RepairBoundTest {

    private final TestServer server =
            Setup.cluster(3).withoutPreVote().log(1, 2, 2).currentTerm(2).server(2);

    RepairBoundTest() {
        server.restartWithUnknownLoss(/* fromIndex= */ 3, /* seed= */ 7);
    }

    private long triggerRepairRequest() {
        server.receive(new Heartbeat(2, ONE, TWO, 0, 1));
        return server.takeSent(RepairRequest.class).get(0).id();
    }

    private void receiveLostEntry() {
        server.receive(append(2, at(2, 2), 0, run(3, 2, "x")));
    }

    private boolean grantsVote() {
        server.receive(new RequestVote(3, THREE, TWO, at(3, 2), RequestVote.Cause.TRANSFER));
        server.sync();
        return server.takeSent(RequestVoteReply.class).get(0).granted();
    }

    @Test
    void votesAgainOnceItsLogReachesTheLeadersLastEntry() {
        server.receive(new RepairReply(2, ONE, TWO, triggerRepairRequest(), 3));
        assertThat(server.core().isUnderRepair()).isTrue();

        receiveLostEntry();
        server.sync();

        assertThat(grantsVote()).isTrue();
    }

    @Test
    void staysRepairedAfterARestartWithoutALeader() {
        receiveLostEntry();
        server.sync();
        server.receive(new RepairReply(2, ONE, TWO, triggerRepairRequest(), 3));
        server.sync();

        server.restartWithSeed(8);

        assertThat(grantsVote()).isTrue();
    }

    @Test
    void waitsUntilTheEntriesAreDurable() {
        server.receive(new RepairReply(2, ONE, TWO, triggerRepairRequest(), 3));

        receiveLostEntry();

        assertThat(server.core().isUnderRepair()).isTrue();
    }

    @Test
    void ignoresAReplyToAnEarlierIncarnation() {
        long earlier = triggerRepairRequest();
        server.restartWithSeed(8);
        triggerRepairRequest();

        server.receive(new RepairReply(2, ONE, TWO, earlier, 2));

        assertThat(grantsVote()).isFalse();
    }

    @Test
    void doesNotAskWithEveryHeartbeat() {
        triggerRepairRequest();

        server.receive(new Heartbeat(2, ONE, TWO, 0, 2));

        assertThat(server.takeSent(RepairRequest.class)).isEmpty();
    }

    @Test
    void aLaterTermEndsTheRepairWithoutAReply() {
        triggerRepairRequest();

        server.receive(append(3, at(2, 2), 0, run(3, 3, "x")));

        assertThat(server.core().isUnderRepair()).isFalse();
    }
}
