package io.balsa.raft.compatibility.driver;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationStateMachine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;

/** A node that runs the coordination service in place of the counters in memory. */
public final class CoordinationServer implements Counters.Version {

    private CoordinationServer() {}

    /** Runs a {@link Server}, with its arguments. */
    public static void main(String[] args) throws IOException {
        Server.run(args, new CoordinationServer());
    }

    /** Starts a host in this process. Its group 0, once created, runs the coordination service. */
    public static Server host(Path directory, URI client, URI peer) {
        return new Server(Server.Kind.HOST, new CoordinationServer(), 1, directory, client, List.of(peer));
    }

    @Override
    public StateMachine inMemory(StateMachine counters, ToLongFunction<String> reader) {
        return new CoordinationStateMachine();
    }

    @Override
    public byte[] query(StateMachine machine, byte[] query, ToLongFunction<String> reader) {
        return ((QueryHandler) machine).query(query);
    }
}
