package io.balsa.raft.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.setting.NodeSettings;
import io.balsa.raft.remote.setting.Settings;
import io.balsa.raft.remote.setting.SettingsFile;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.transport.http.HttpTransport;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node with its storage, transport, endpoint and metrics, set up for production from a properties file.
 *
 * <pre>{@code
 * try (var server = new RaftServer(Path.of("stock.properties"), id)) {
 *     server.start(new Stock()).terminated().join();
 * }
 * }</pre>
 *
 * <p>The keys are the Spring starter's {@code balsa.*} properties, and the application's own {@code app.*}. In a value, <code>{id}</code>
 * is the node's id, and <code>${NAME}</code> an environment variable. A mistake throws an {@link IllegalArgumentException} that names the
 * file and the key.
 *
 * <p>By default, the server waits for an explicit bootstrap, forwards proposals, has a {@code maxQueueDelay} of a second, serves the admin
 * API and {@code /metrics}, and transfers its leadership when it closes. A node that is not among the members joins them.
 *
 * <p>Set a server up and start it on one thread. Any thread may close it.
 */
public final class RaftServer implements AutoCloseable {

    private final Path file;
    private final Map<String, String> values;
    private final NodeSettings settings;
    private final RaftNode.Builder node = RaftNode.builder().explicitBootstrap();
    private final AccessControl.Builder access = AccessControl.builder();
    private final List<Consumer<RaftEndpoint.Builder>> adjustments = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>(); // guarded by this
    private @Nullable URI uri;
    private boolean isNew = true;

    /** Reads the settings of the node with this id. The file must be UTF-8, and its paths start at the working directory. */
    public RaftServer(Path file, long id) throws IOException {
        this.file = file;
        Map<String, Object> sections = Map.of(
                "config", RaftConfig.builder(),
                "snapshots", SnapshotConfig.builder(),
                "storage", FileStorage.builder(new NioDisk(file)),
                "transport", HttpTransport.builder());
        values = SettingsFile.read(file, sections, System::getenv);
        values.putIfAbsent("balsa.node.id", "{id}");
        values.putIfAbsent("balsa.endpoint.admin", "true");
        values.replaceAll((_, value) -> value.replace("{id}", Long.toString(id)));
        settings = new NodeSettings(new Settings(values));
        if (!setting("balsa.node.id").equals(Long.toString(id))) {
            throw new IllegalArgumentException(file + ": balsa.node.id is not " + id + ", the id that was given");
        }
    }

    /**
     * The value of a key, such as {@code app.partner}.
     *
     * @throws IllegalArgumentException if the file lacks it
     */
    public String setting(String key) {
        return Optional.ofNullable(values.get(key))
                .orElseThrow(() -> new IllegalArgumentException(file + ": " + key + " is not set"));
    }

    /** The node's builder, for what belongs to the program, such as its application levels and event loggers. */
    public RaftNode.Builder node() {
        return node;
    }

    /** The builder of the callers' rights, to which {@link #start} adds the access file. */
    public AccessControl.Builder access() {
        return access;
    }

    /** Adjusts the endpoint's builder after the settings, for example to add a route. */
    public void endpoint(Consumer<RaftEndpoint.Builder> adjustment) {
        adjustments.add(Objects.requireNonNull(adjustment, "adjustment"));
    }

    /**
     * Starts the endpoint and the node, without waiting for a leader. The server closes when the JVM shuts down, as at SIGTERM. If this call
     * throws, it leaves nothing running.
     *
     * @param machine ignored by a witness
     * @throws IllegalStateException if the server was started or closed before
     */
    public synchronized RaftNode start(StateMachine machine) {
        if (!isNew) {
            throw new IllegalStateException("a server starts only once, and not after it was closed");
        }
        isNew = false;
        try {
            return open(machine);
        } catch (IllegalArgumentException e) {
            close();
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private RaftNode open(StateMachine machine) {
        settings.applyTo(node, Optional.empty());
        if (settings.listedAddress().isEmpty() && !settings.isSelfManaged() && !values.containsKey("balsa.node.join")) {
            node.join();
        }
        var defaults = RaftConfig.builder()
                .forwardProposals(true)
                .transferOnClose(true)
                .maxQueueDelay(Duration.ofSeconds(1));
        node.config(settings.config(defaults))
                .storage(settings.settings()
                        .applyTo(FileStorage.builder(new NioDisk(settings.data())), "storage")
                        .build());
        HttpTransport transport = settings.transport(_ -> null);
        closers.add(transport::close);
        RaftNode built = (settings.settings().isOn("node.witness") ? node.witness() : node.stateMachine(machine))
                .transport(transport)
                .build();
        closers.addFirst(built::close); // the endpoint serves until the leadership has moved
        RaftEndpoint.Builder clients = settings.applyTo(RaftEndpoint.builder(built), access)
                .links(transport::links)
                .route(metrics(built));
        adjustments.forEach(adjustment -> adjustment.accept(clients));
        RaftEndpoint endpoint = clients.start();
        closers.add(endpoint::close);
        uri = endpoint.uri();
        built.start();
        closeAtShutdown();
        return built;
    }

    private Route metrics(RaftNode built) {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        var meters = new RaftMeterBinder(built);
        closers.add(meters::close);
        meters.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        return Route.of("GET", "/metrics", AdminApi.INSPECT, _ -> {
            meters.refresh();
            return Response.of(
                    200,
                    "text/plain; version=0.0.4; charset=utf-8",
                    registry.scrape().getBytes(UTF_8));
        });
    }

    private void closeAtShutdown() {
        Thread hook = new Thread(this::close, "balsa-server-shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        closers.add(() -> {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException _) {
                // The JVM is shutting down already.
            }
        });
    }

    /**
     * The URL at which clients reach this server.
     *
     * @throws IllegalStateException before the start
     */
    public synchronized URI uri() {
        return Optional.ofNullable(uri).orElseThrow(() -> new IllegalStateException("the server has not started"));
    }

    /** Closes the node, which first transfers its leadership, and then the endpoint. Idempotent. A pending interrupt is put off. */
    @Override
    public synchronized void close() {
        isNew = false;
        boolean interrupted = Thread.interrupted();
        try {
            while (!closers.isEmpty()) {
                closers.removeFirst().run();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
