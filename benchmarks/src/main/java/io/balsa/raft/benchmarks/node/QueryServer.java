package io.balsa.raft.benchmarks.node;

import io.balsa.raft.StateMachine;
import io.balsa.raft.benchmarks.load.ConcurrentLoads;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.service.QueryLoads;
import io.balsa.raft.benchmarks.service.ScannedOrders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A node that runs {@link ScannedOrders}, and loads it from its own process. */
final class QueryServer implements Server {

    private final ScannedOrders orders;
    private final RaftServer server;
    private final QueryLoads loads;
    private ConcurrentLoads running = new ConcurrentLoads(List.of());

    QueryServer(ServerSetup setup, Path database) {
        orders = new ScannedOrders(setup.options().contains(NodeOption.VIEWS));
        server = new RaftServer(setup, defaults -> defaults.stateMachine(stateMachine(setup, database)));
        loads = new QueryLoads(server.node());
    }

    private StateMachine stateMachine(ServerSetup setup, Path database) {
        if (setup.options().contains(NodeOption.ORDERS_IN_SQLITE)) {
            return orders.inSqlite(database);
        }
        return setup.options().contains(NodeOption.ORDERS_IN_ROCKSDB) ? orders.inRocksDb(database) : orders.inTable();
    }

    @Override
    public boolean leads() {
        return server.leads();
    }

    /** {@code ROWS TRAFFIC...}. */
    @Override
    public Load load(List<String> words) {
        running = loads.together(
                words.stream().skip(1).map(QueryLoads.Traffic::valueOf).toList(), Long.parseLong(words.get(0)));
        return running;
    }

    @Override
    public String reply(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "fill-rows" -> {
                loads.fill(Long.parseLong(words[1]));
                yield "";
            }
            case "result" -> running.result(Integer.parseInt(words[1])).toLine();
            case "rows-per-scan" -> Double.toString(orders.takeRowsPerScan());
            default -> server.reply(words);
        };
    }

    @Override
    public void close() {
        server.close();
    }
}
