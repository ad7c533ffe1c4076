package io.balsa.raft.benchmarks.node;

import io.balsa.raft.benchmarks.coordination.Connection;
import io.balsa.raft.benchmarks.coordination.CoordinationLoads;
import io.balsa.raft.benchmarks.coordination.MassExpiry;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.coordination.CoordinationStateMachine;
import java.time.Duration;
import java.util.List;

/** A node that runs the coordination state machine, and loads it from its own process. */
final class CoordinationServer implements Server {

    private final RaftServer server;
    private final CoordinationLoads loads;

    CoordinationServer(ServerSetup setup) {
        server = new RaftServer(setup, defaults -> defaults.stateMachine(new CoordinationStateMachine()));
        loads = CoordinationLoads.onBalsa(() -> Connection.to(server.node()));
    }

    @Override
    public boolean leads() {
        return server.leads();
    }

    @Override
    public String openEndpoint() {
        return server.openEndpoint();
    }

    @Override
    public Load load(List<String> words) {
        return loads.create(words);
    }

    /** Answers {@code term}, {@code watch-result} and {@code expire LEASES TIME_TO_LIVE}. */
    @Override
    public String reply(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "term" -> String.valueOf(server.node().status().term());
            case "expire" ->
                new MassExpiry(server.node(), Integer.parseInt(words[1]), Duration.parse(words[2]))
                        .run()
                        .toLine();
            default -> loads.reply(words[0]);
        };
    }

    @Override
    public void close() {
        loads.close();
        server.close();
    }
}
