package io.balsa.raft.examples.production;

import ch.qos.logback.classic.LoggerContext;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server. Its arguments are the configuration file and {@code --explicit-bootstrap}, without which empty servers start a cluster by
 * themselves. It shuts down gracefully on SIGTERM and is crash-safe.
 */
final class NumberService {

    private static final Logger LOG = LoggerFactory.getLogger(NumberService.class);

    private final ServiceConfig config;
    private final RaftNode node;
    private final HttpApi http;

    private NumberService(ServiceConfig config, List<String> arguments) throws IOException {
        this.config = config;
        RaftNode.Builder builder = assemble(config);
        node = (arguments.contains("--explicit-bootstrap") ? builder.explicitBootstrap() : builder).build();
        http = HttpApi.bind(node, config.http()); // if the port is taken, fail before the node joins the cluster
    }

    public static void main(String[] args) {
        int exitCode = 0;
        try {
            NumberService service = new NumberService(ServiceConfig.read(Path.of(args[0])), List.of(args));
            service.node.start();
            service.http.start();
            // Balsa installs no shutdown hook, because only the application knows the order in which to stop its parts.
            Runtime.getRuntime().addShutdownHook(new Thread(service::stop, "stop"));
            service.node.terminated().join();
        } catch (IllegalArgumentException e) {
            LOG.error("The configuration is invalid: {}", e.getMessage());
            exitCode = 1;
        } catch (IOException | RuntimeException e) {
            LOG.error("The node failed; exiting so that a supervisor can restart it", e);
            exitCode = 1;
        }
        System.exit(exitCode);
    }

    private static RaftNode.Builder assemble(ServiceConfig config) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster(config.cluster())
                .id(config.id())
                .stateMachine(new Numbers())
                .storage(FileStorage.open(config.data()))
                .transport(HttpTransport.builder()
                        .listen(config.listen())
                        .tls(config.security().tls())
                        .build())
                .config(RaftConfig.builder()
                        .electionTimeout(config.electionTimeout())
                        .maxQueueDelay(config.maxQueueDelay())
                        .forwardProposals(true) // so that clients can use any server
                        .build())
                .events(EventLogConfig.of(config.events()).create());
        config.members().forEach(builder::member);
        return builder;
    }

    /**
     * Transfers leadership first, because the cluster waits for that. Stops logging last, to record the other steps.
     */
    private void stop() {
        transferLeadership();
        emitEvent("requests_stopping");
        http.close();
        node.close(); // also closes the event log
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
            logs.stop();
        }
    }

    /** A transfer saves the cluster an election timeout without a leader. If it fails, a normal election follows. */
    private void transferLeadership() {
        if (!node.status().isLeader()) {
            return;
        }
        emitEvent("leadership_leaving");
        try {
            node.transferLeadership().get(config.electionTimeout().toMillis() * 2, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Leadership transfer failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void emitEvent(String name) {
        node.events().emitCustom(name, Map.of());
    }
}
