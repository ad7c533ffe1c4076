package io.balsa.raft.examples.tutorial;

import io.balsa.raft.remote.RaftClient;

/** Changes an item's count. Its arguments are a server's URL, the item and the amount. */
final class StockClient {

    public static void main(String[] args) {
        try (RaftClient client = RaftClient.of("stock", args[0])) {
            var stock = client.typed(Stock.PROTOCOL);
            var change = new Stock.Change(args[1], Integer.parseInt(args[2]));
            String outcome = stock.propose(change).join() ? "Done" : "Not enough";
            System.out.println(outcome + ": " + stock.read(args[1]).join() + " left");
        }
    }
}
