package io.balsa.raft.examples.tutorial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.testkit.junit.RaftCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StockTest {

    @RegisterExtension
    final RaftCluster<Stock> cluster = RaftCluster.of(3, Stock::new);

    @Test
    void stockSurvivesFailover() throws InterruptedException {
        var stock = Stock.PROTOCOL.client(cluster);
        stock.call(new Stock.Change("apples", 5));

        cluster.kill(cluster.leader());

        assertEquals(5, stock.ask(new Stock.Count("apples")));
    }
}
