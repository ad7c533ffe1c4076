package io.balsa.raft.examples.queue;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.queue.Jobs.Delivered;
import io.balsa.raft.server.RaftServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;

/** One server. Its arguments are its properties file and its id. It exits if the node fails, so that a supervisor can restart it. */
final class QueueServer {

    public static void main(String[] args) throws IOException {
        if (args.length != 2) {
            System.err.println("Usage: QueueServer FILE ID");
            System.exit(2);
        }
        try (var server = new RaftServer(Path.of(args[0]), Long.parseLong(args[1]))) {
            server.node().applicationLevels(1, 3);
            start(server, new WorkQueue()).terminated().join();
        }
    }

    static RaftNode start(RaftServer server, StateMachine queue) {
        var outbox = new Outbox(HttpClient.newHttpClient(), URI.create(server.setting("app.receiver")));
        server.node()
                .events(EventLogConfig.json(EventLevel.INFO, Path.of(server.setting("app.events")))
                        .create());
        server.access()
                .permit(Jobs.PROTOCOL, (caller, change) -> !(change instanceof Delivered), (caller, table) -> true);
        RaftNode node = server.start(queue);
        Jobs.PROTOCOL.whileLeading(node, outbox::deliver);
        IO.println("Serving " + server.uri());
        return node;
    }
}
