package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The HTTP API of a node that is not one. */
public final class FakeServer {

    private FakeServer() {}

    /** Begins to answer, on any free port. */
    public static KvHttpServer start(FakeNode node, KvStateMachine machine, Duration deadline, Path directory)
            throws IOException {
        KvHttpServer server = KvHttpServer.bind(Endpoint.parse("127.0.0.1:0"), new ClientSecurity());
        start(server, node, machine, deadline, directory);
        return server;
    }

    /** Lets a server answer that has its port already. */
    public static void start(
            KvHttpServer server, FakeNode node, KvStateMachine machine, Duration deadline, Path directory) {
        server.start(new KvApi(
                node, machine, deadline, id -> machine.clientAddress(id.value()), directory.resolve("data"), List::of));
    }
}
