package io.balsa.raft.benchmarks.node;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.service.OrderLoads;
import io.balsa.raft.benchmarks.service.OrderMachine;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node that runs the order service, and loads it from its own process. */
final class OrderServer implements Server {

    private final OrderMachine machine;
    private final RaftServer server;
    private final OrderLoads<?, ?> loads;

    OrderServer(ServerSetup setup, OrderMachine machine) {
        this.machine = machine;
        server = new RaftServer(setup, defaults -> defaults.stateMachine(machine));
        loads = machine.loads(server.node(), setup.id());
    }

    @Override
    public boolean leads() {
        return server.leads();
    }

    @Override
    public CompletableFuture<Long> read(ReadPolicy policy) {
        return server.node().read(policy, machine::rows);
    }

    /** {@code mixed RATE ROWS} or {@code REQUEST CONCURRENCY ROWS}. */
    @Override
    public Load load(List<String> words) {
        int size = Integer.parseInt(words.get(1));
        long rows = Long.parseLong(words.get(2));
        return words.get(0).equals("mixed")
                ? loads.mixed(size, rows)
                : loads.closedLoop(OrderLoads.Request.valueOf(words.get(0)), size, rows);
    }

    @Override
    public String reply(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "fill-rows" -> {
                loads.fill(Long.parseLong(words[1]));
                yield "";
            }
            case "rows" -> read(ReadPolicy.LOCAL).join().toString();
            case "failures" -> Long.toString(loads.failures());
            case "slowest-capture" -> Double.toString(machine.takeSlowestCaptureMillis());
            case "restore-time" -> Double.toString(machine.restoreMillis());
            default -> server.reply(words);
        };
    }

    @Override
    public void close() {
        server.close();
    }
}
