package ledger;

import static ledger.Ledger.PROTOCOL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.junit.RaftCluster;
import ledger.Book.Deposit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LedgerTest {
    @RegisterExtension
    final RaftCluster<StateMachine> cluster = RaftCluster.of(3, Ledger::book);

    @Test
    void depositSurvivesFailover() {
        PROTOCOL.client(cluster).propose(new Deposit("alice", 100)).join();

        cluster.kill(cluster.leader());

        assertEquals(100, PROTOCOL.client(cluster).read("alice").join());
    }
}
