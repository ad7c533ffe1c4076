package io.balsa.raft.internal.feature.selfmanaged;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestServer;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinerTest {

    @ParameterizedTest(name = "node {0} replied at {1}/{2}: still asks is {3}")
    @CsvSource({"1, 2, 2, false", "1, 3, 2, true", "1, 1, 1, true", "1, 0, 0, true", "3, 2, 2, true"})
    void onlyACommitBeyondTheLeadersReplyReplacesAConfirmation(long from, long index, long term, boolean asks) {
        TestServer follower = Setup.cluster(3).log(1).server(2);
        Joiner joiner = new Joiner(follower.core(), "local:2", Setup.ELECTION_TIMEOUT, 0);
        joiner.onAnswer(
                NodeId.of(from),
                new JoinProbeReply(1, 0, /* hasData= */ true, 1, "", /* confirms= */ false, Setup.at(index, term)));

        follower.receive(Setup.append(2, Setup.at(1, 1), /* leaderCommit= */ 3, Setup.run(2, 2, "a", "b", "c")));
        follower.sync();
        joiner.update();

        assertThat(joiner.isAsking()).isEqualTo(asks);
    }
}
