package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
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
    void retryingClientAddsTheApples() throws InterruptedException {
        RaftNode node = cluster.node(cluster.leader());

        var stock = Stock.PROTOCOL.retryingClient(node);
        stock.call(new Stock.Change("apples", 5));

        assertEquals(5, stock.ask(new Stock.Count("apples")));
    }

    @Test
    void changeWithoutAnItemIsRefused() {
        var stock = Stock.PROTOCOL.client(cluster);

        assertThatThrownBy(stock.propose(new Stock.Change("", 5))::join)
                .hasCauseInstanceOf(ProposalRefusedException.class);
    }

    @Test
    void theJobRunsOnTheLeader() {
        RaftNode node = cluster.node(cluster.leader());

        Stock.PROTOCOL.whileLeading(node, (stock, term) -> {
            stock.ask(new Stock.Count("apples"), count -> count < 3);
            stock.call(new Stock.Change("apples", 10));
        });

        await().until(() -> Stock.PROTOCOL.client(cluster).ask(new Stock.Count("apples")) == 10);
    }
}
