package sqliteledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sqliteledger.Ledger.PROTOCOL;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import sqliteledger.Book.Deposit;

class LedgerTest {
    @TempDir
    Path directory;

    @RegisterExtension
    final RaftCluster<StateMachine> cluster = RaftCluster.byId(3, id -> Ledger.book(directory + "/" + id + ".db"));

    @Test
    void depositSurvivesFailover() {
        PROTOCOL.client(cluster).propose(new Deposit("alice", 100)).join();

        cluster.kill(cluster.leader());

        assertEquals(100, PROTOCOL.client(cluster).read("alice").join());
    }
}
