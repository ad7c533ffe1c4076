package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static ledger.Ledger.PROTOCOL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import ledger.Book.Deposit;
import ledger.Book.Transfer;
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

    @Test
    void snapshotOfAnEarlierReleaseOpens() throws IOException {
        Accounts accounts = new Accounts();

        accounts.restore(new ByteArrayInputStream("{\"balances\":{\"alice\":100}}".getBytes(UTF_8)));
        accounts.execute(new Transfer("alice", "bob", 30));

        assertEquals(70, accounts.read("alice"));
        assertEquals(30, accounts.read("bob"));
    }
}
