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
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.function.Consumer;

/** One server. Its arguments are a properties file and its id, which replaces {@code {id}} in that file. */
final class QueueServer {

    private final Properties settings = new Properties();
    private final long id;

    QueueServer(Path file, long id) throws IOException {
        settings.load(new StringReader(Files.readString(file).replace("{id}", Long.toString(id))));
        this.id = id;
    }

    public static void main(String[] args) throws IOException {
        if (args.length != 2) {
            System.err.println("Usage: QueueServer FILE ID");
            System.exit(2);
        }
        var release = RaftNode.builder().stateMachine(new WorkQueue()).applicationLevels(1, 2);
        new QueueServer(Path.of(args[0]), Long.parseLong(args[1])).run(release, node -> {});
    }

    /** Serves until SIGTERM. It throws if the node fails, so that a supervisor can restart the process. */
    void run(RaftNode.Builder release, Consumer<RaftNode> onStart) throws IOException {
        Tls tls = Tls.pem(path("certificate"), path("key"), path("authorities"));
        HttpTransport transport =
                HttpTransport.builder().listen(setting("listen.peers")).tls(tls).build();
        try (RaftNode node = configure(release).transport(transport).build();
                RaftMeterBinder meters = new RaftMeterBinder(node);
                RaftEndpoint endpoint = RaftEndpoint.builder(node)
                        .listen(setting("listen.clients"))
                        .tls(tls)
                        .access(AccessControl.builder().file(path("access")).build())
                        .admin()
                        .links(transport::links)
                        .route(metrics(meters))
                        .start()) {
            node.onLeadership(new Outbox(node, URI.create(setting("receiver"))));
            node.start();
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            onStart.accept(node);
            System.out.println("Serving " + endpoint.uri());
            node.terminated().join();
        }
    }

    private RaftNode.Builder configure(RaftNode.Builder builder) {
        for (String name : settings.stringPropertyNames()) {
            if (name.startsWith("member.")) {
                builder.member(Long.parseLong(name.substring("member.".length())), setting(name));
            }
        }
        if (!settings.containsKey("member." + id)) {
            builder.join();
        }
        return builder.cluster("queue")
                .id(id)
                .explicitBootstrap()
                .storage(FileStorage.open(path("data")))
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

    private Path path(String name) {
        return Path.of(setting(name));
    }

    private String setting(String name) {
        String value = settings.getProperty(name, "").strip();
        if (value.isEmpty()) {
            throw new IllegalArgumentException("the properties file lacks " + name);
        }
        return value;
    }
}
