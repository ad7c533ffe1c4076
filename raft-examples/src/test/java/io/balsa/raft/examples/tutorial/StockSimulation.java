package io.balsa.raft.examples.tutorial;

import io.balsa.raft.testkit.Simulation;

final class StockSimulation {

    public static void main(String[] args) {
        Simulation.of(Stock::new)
                .commands(random -> Stock.PROTOCOL.commands().encode(new Stock.Change("apples", random.nextInt(-9, 9))))
                .seeds(1, 10)
                .run()
                .assertPassed();
        System.out.println("10 runs passed.");
    }
}
