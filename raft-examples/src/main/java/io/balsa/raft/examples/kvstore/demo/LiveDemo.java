package io.balsa.raft.examples.kvstore.demo;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.examples.HttpListener;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.live.Controls;
import io.balsa.raft.remote.live.LivePage;
import io.balsa.raft.remote.live.LiveStream;
import io.balsa.raft.remote.live.NodeWatch;
import io.balsa.raft.remote.live.ServerPage;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Three server processes and a page for writing to them and injecting faults. */
final class LiveDemo implements Controls, AutoCloseable {

    private static final String MAIN_CLASS = "io.balsa.raft.examples.kvstore.DemoServer";
    private static final int SERVERS = 3;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1); // slow enough to watch
    private static final Duration WRITE_WITHIN = Duration.ofSeconds(10);

    private static final int THREADS = 16;

    private final HttpListener http;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(THREADS, task -> new Thread(task, "kv-live-http"));
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final LiveStream stream = new LiveStream();
    private final DemoServers servers;
    private final KvClient client;
    private final List<StreamRelay> relays = new ArrayList<>();
    private Optional<SteadyLoad> load = Optional.empty();

    private LiveDemo(HttpListener http, DemoServers servers) {
        this.http = http;
        this.servers = servers;
        this.client = new KvClient(servers.clients(), WRITE_WITHIN, KvClient.UnknownOutcome.FAIL);
    }

    /**
     * Starts the servers, which keep their files below {@code directory}. Returns when the servers and the page are up.
     *
     * @param address the listen address of the page
     */
    static LiveDemo start(Endpoint address, Path directory) throws IOException {
        HttpUrls.requirePlain("--serve", address);
        LocalCluster.Options options = LocalCluster.Options.of(SERVERS, ELECTION_TIMEOUT)
                .withProgram(MAIN_CLASS)
                .withExtras("--ui");
        LocalCluster cluster = new LocalCluster(directory, System.getProperty("java.class.path"), options);
        HttpListener http = HttpListener.bind(HttpServer.create(), address);
        LiveDemo demo = new LiveDemo(http, new DemoServers(cluster, SERVERS));
        try {
            demo.begin();
        } catch (IOException | RuntimeException e) {
            demo.close();
            throw e;
        }
        return demo;
    }

    private void begin() throws IOException {
        stream.show(
                "page", Map.of("type", "page", "mode", "demo", "electionTimeoutMillis", ELECTION_TIMEOUT.toMillis()));
        for (long id = 1; id <= SERVERS; id++) {
            relays.add(StreamRelay.start(URI.create(servers.client(id) + ServerPage.PATH + "stream"), this::forward));
        }
        servers.startAll(this::showServers); // the relays run already, so no event is missed
        showServers();
        http.server().setExecutor(threads);
        http.server().createContext("/", LivePage.with(this, stream));
        http.start();
    }

    /** Returns the page's URL. */
    URI address() {
        InetSocketAddress bound = http.server().getAddress();
        String host = bound.getAddress().isAnyLocalAddress()
                ? "localhost"
                : bound.getAddress().getHostAddress();
        return URI.create("http://" + new Endpoint(Endpoint.Scheme.NONE, host, bound.getPort()) + "/");
    }

    /** Completes when the demo is closed. */
    CompletableFuture<Void> closed() {
        return closed;
    }

    private void forward(JsonNode event) {
        switch (event.path("type").asString("")) {
            case "node" -> {
                if (event.path("source").asString("").equals("self")) {
                    servers.onStatus(event);
                    stream.show("node " + event.path("id").asLong(0), event);
                }
            }
            case "event", "dropped" -> stream.tell(event);
            default -> {} // such as the settings of the server's own page
        }
    }

    private synchronized void showServers() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "demo");
        json.put("servers", servers.describe());
        json.put("load", load.isPresent());
        stream.show("demo", json);
    }

    @Override
    public Map<String, ?> carryOut(JsonNode order) throws RefusedException {
        String action = order.path("do").asString("");
        switch (action) {
            case "write" -> {
                return write(order.path("key").asString(""), order.path("value").asString(""));
            }
            case "load" -> setLoad(order.path("on").asBoolean(false));
            default -> {
                long id = order.path("server").asLong(0);
                Instant begun = Instant.now();
                servers.applyAction(id, action);
                publish(id, action, begun, Map.of());
            }
        }
        showServers();
        return Map.of();
    }

    private Map<String, ?> write(String key, String value) throws RefusedException {
        if (key.isBlank()) {
            throw new RefusedException("a write needs a key");
        }
        long begun = System.nanoTime();
        client.beginWith(servers.mostLikelyToLead());
        try {
            long index = client.put(key, value.getBytes(StandardCharsets.UTF_8));
            double millis = (System.nanoTime() - begun) / (double) TimeUnit.MILLISECONDS.toNanos(1);
            Map<String, Object> done = Map.of("key", key, "value", value, "index", index, "duration", millis);
            publish(0, "written", Instant.now(), done);
            return done;
        } catch (HttpCallException e) {
            String error = String.valueOf(e.getMessage());
            publish(0, "write_failed", Instant.now(), Map.of("key", key, "value", value, "error", error));
            throw new RefusedException(error);
        }
    }

    private synchronized void setLoad(boolean on) {
        if (on && load.isEmpty()) {
            load = Optional.of(SteadyLoad.start(servers));
        } else if (!on) {
            load.ifPresent(SteadyLoad::close);
            load = Optional.empty();
        }
    }

    /** Publishes a user's action in the format of the servers' events. Server 0 means that no server is concerned. */
    private void publish(long server, String name, Instant time, Map<String, Object> fields) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "event");
        json.put("node", server);
        json.put("name", name);
        json.put("level", "person");
        json.put("time", NodeWatch.millis(time));
        json.put("fields", fields);
        stream.tell(json);
    }

    @Override
    public void close() {
        setLoad(false);
        relays.forEach(StreamRelay::close);
        servers.close();
        stream.close();
        http.close();
        threads.shutdownNow();
        closed.complete(null);
    }
}
