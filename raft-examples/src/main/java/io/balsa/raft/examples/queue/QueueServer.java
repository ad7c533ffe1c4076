package io.balsa.raft.examples.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.text.DataPath;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** One server. Its arguments are the file of its {@link Settings} and its id. */
final class QueueServer {

    private final Settings settings;
    private final long id;

    QueueServer(Path file, long id) throws IOException {
        settings = new Settings(file, id);
        this.id = id;
    }

    public static void main(String[] args) throws IOException {
        if (args.length != 2) {
            System.err.println("Usage: QueueServer FILE ID");
            System.exit(2);
        }
        var release = RaftNode.builder().stateMachine(new WorkQueue()).applicationLevels(1, 3);
        new QueueServer(Path.of(args[0]), Long.parseLong(args[1])).run(release, node -> {});
    }

    /** Serves until SIGTERM. It throws if the node fails, so that a supervisor can restart the process. */
    void run(RaftNode.Builder release, Consumer<RaftNode> onStart) throws IOException {
        Tls tls = Tls.pem(settings.path("certificate"), settings.path("key"), settings.path("authorities"));
        HttpTransport transport = HttpTransport.builder()
                .listen(settings.text("listen.peers"))
                .tls(tls)
                .build();
        try (RaftNode node = configure(release).transport(transport).build();
                RaftMeterBinder meters = new RaftMeterBinder(node);
                RaftEndpoint endpoint = RaftEndpoint.builder(node)
                        .listen(settings.text("listen.clients"))
                        .tls(tls)
                        .access(AccessControl.builder()
                                .file(settings.path("access"))
                                .build())
                        .admin()
                        .links(transport::links)
                        .route(metrics(meters))
                        .start()) {
            node.onLeadership(new Outbox(node, URI.create(settings.text("receiver"))));
            node.start();
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            onStart.accept(node);
            System.out.println("Serving " + endpoint.uri());
            node.terminated().join();
        }
    }

    private RaftNode.Builder configure(RaftNode.Builder builder) {
        Map<Long, String> members = settings.members();
        members.forEach(builder::member);
        if (!members.containsKey(id)) {
            builder.join();
        }
        return builder.cluster("queue")
                .id(id)
                .explicitBootstrap()
                .storage(FileStorage.open(DataPath.check("data", settings.path("data"))))
                .config(RaftConfig.builder()
                        .forwardProposals(true)
                        .transferOnClose(true)
                        .maxQueueDelay(Duration.ofSeconds(1))
                        .build());
    }

    private static Route metrics(RaftMeterBinder meters) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        meters.bindTo(registry);
        return Route.of(
                "GET",
                "/metrics",
                Right.READ,
                request -> Response.of(
                        200, "text/plain; version=0.0.4", registry.scrape().getBytes(UTF_8)));
    }
}
