package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tutorial's fragments, and checks what the page says of a malformed command. */
class StockFragmentsTest {

    @RegisterExtension
    final RaftCluster<Stock> cluster =
            RaftCluster.of(3, Stock::new).config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    @Test
    void theSessionAddsTheApplesOnce() {
        RaftNode node = cluster.node(cluster.leader());

        RaftSession session = RaftSession.open(node.sessions()).join();
        var stock = Stock.PROTOCOL.client(node, session);
        stock.propose(new Stock.Change("apples", 5)).join();

        assertEquals(5, stock.read("apples").join());
    }

    @Test
    void changeWithoutAnItemIsRefused() {
        var stock = Stock.PROTOCOL.client(cluster);

        assertThatThrownBy(stock.propose(new Stock.Change(null, 5))::join)
                .hasCauseInstanceOf(ProposalRefusedException.class);
    }

    @Test
    void theJobRunsOnTheLeader() {
        RaftNode node = cluster.node(cluster.leader());

        var stock = Stock.PROTOCOL.client(node);
        node.onLeadership(term -> {
            stock.proposeInTerm(term, new Stock.Change("apples", 1)).exceptionally(failure -> {
                System.err.println("Restocking in term " + term + " failed: " + failure);
                return false;
            });
        });

        await().until(() -> Stock.PROTOCOL.client(cluster).read("apples").join() > 0);
    }
}
