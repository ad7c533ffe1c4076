package io.balsa.raft.examples.kvstore.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Relays a server's event stream on its own thread, reconnecting after restarts. */
final class StreamRelay implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final String DATA = "data: ";

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final URI address;
    private final Consumer<JsonNode> receiver;
    private final Thread thread = new Thread(this::run, "kv-live-relay");
    private volatile boolean closed;

    private StreamRelay(URI address, Consumer<JsonNode> receiver) {
        this.address = address;
        this.receiver = receiver;
        thread.setDaemon(true);
    }

    /** Passes each JSON event from this URL to the receiver. */
    static StreamRelay start(URI address, Consumer<JsonNode> receiver) {
        StreamRelay relay = new StreamRelay(address, receiver);
        relay.thread.start();
        return relay;
    }

    private void run() {
        try {
            while (!closed) {
                read();
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // close() stops the thread this way
        }
    }

    private void read() throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address).build();
        try (Stream<String> lines =
                http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            lines.filter(line -> line.startsWith(DATA))
                    .map(line -> line.substring(DATA.length()))
                    .forEach(json -> receiver.accept(JsonMapper.shared().readTree(json)));
        } catch (IOException | UncheckedIOException e) {
            // The server is down or still starting.
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        http.shutdownNow();
    }
}
