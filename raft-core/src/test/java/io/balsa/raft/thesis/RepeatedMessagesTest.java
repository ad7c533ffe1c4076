package io.balsa.raft.thesis;

import static io.balsa.raft.internal.core.Setup.ELECTION_TIMEOUT;
import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static io.balsa.raft.internal.core.Setup.append;
import static io.balsa.raft.internal.core.Setup.at;
import static io.balsa.raft.internal.core.Setup.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("RepeatedMessagesTest: Beyond the dissertation: repeated appends, snapshot chunks and vote requests")
class RepeatedMessagesTest {

    private static final AppendEntries APPEND = append(1, at(2, 1), 0, run(3, 1, "x"));
    private static final AppendEntries PROBE = append(1, at(9, 1), 0);

    private final TestServer server = Setup.cluster(3).log(1, 1).server(2);

    private InstallSnapshot chunk(long offset) {
        SnapshotInfo snapshot = new SnapshotInfo(at(50, 1), 0, server.core().membership(), 1000, 0);
        return new InstallSnapshot(1, ONE, TWO, snapshot, offset, SnapshotBytes.of(ByteBuffer.allocate(1)));
    }

    /** Receives messages four times per election timeout. */
    private void receiveFor(int electionTimeouts, IntFunction<List<Message>> messages) {
        for (int i = 0; i < 4 * electionTimeouts; i++) {
            messages.apply(i).forEach(server::receive);
            server.storeChunks();
            server.sync();
            server.advanceTime(ELECTION_TIMEOUT / 4);
        }
    }

    @Test
    void appendsNeitherPreventNorEndACampaign() {
        receiveFor(3, i -> List.of(APPEND, PROBE));

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void chunksNeitherPreventNorEndACampaign() {
        receiveFor(3, i -> List.of(chunk(0), chunk(1)));

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void voteRequestsNeitherPreventNorEndACampaign() {
        receiveFor(3, i -> List.of(new RequestVote(2, ONE, TWO, at(2, 1))));

        assertThat(server.core().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void doNotKeepAFollowerFromVoting() {
        receiveFor(2, i -> List.of(APPEND, chunk(0), new Heartbeat(1, ONE, TWO, 0, 1)));

        server.receive(new RequestVote(2, THREE, TWO, at(3, 1)));

        assertThat(server.core().votedFor()).contains(THREE);
    }

    @Test
    void getRepliesWhileHeartbeatsShowThatTheLeaderLives() {
        receiveFor(5, i -> List.of(new Heartbeat(1, ONE, TWO, 0, i + 1), APPEND, PROBE));

        List<Message> sent = server.takeSent();
        assertThat(sent).filteredOn(AppendEntriesAccepted.class::isInstance).hasSize(20);
        assertThat(sent).filteredOn(AppendEntriesRejected.class::isInstance).hasSize(20);
    }

    @Test
    void getRepliesAfterQuiescenceIfTheLeadersHostLives() {
        receiveFor(1, i -> List.of(PROBE));
        server.handle(new Input.Quiesced());
        server.advanceTime(10 * ELECTION_TIMEOUT);
        server.handle(new Input.Resumed(new TreeMap<>(Map.of(ONE, 0L))));
        server.takeSent();

        server.receive(PROBE);

        assertThat(server.takeSent(AppendEntriesRejected.class)).hasSize(1);
    }

    @Test
    void aSlowSnapshotTransferWithoutHeartbeatsCausesNoElection() {
        receiveFor(10, i -> List.of(chunk(i / 3)));

        assertThat(server.takeSent(PreVote.class)).isEmpty();
    }

    @Test
    void newEntriesWithoutHeartbeatsCauseNoElection() {
        receiveFor(10, i -> List.of(append(1, at(2 + i, 1), 0, run(3 + i, 1, "x"))));

        assertThat(server.takeSent(PreVote.class)).isEmpty();
    }
}
