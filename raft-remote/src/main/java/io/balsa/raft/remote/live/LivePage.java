package io.balsa.raft.remote.live;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.balsa.raft.remote.admin.OwnOrigin;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.routing.JdkExchange;
import io.balsa.raft.remote.routing.PageResponses;
import java.io.IOException;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the page, its event stream and optional controls in the JDK's HTTP server. Mount it at a path ending in a slash.
 * It checks no credentials.
 */
public final class LivePage implements HttpHandler {

    private static final int MOST_ORDER_BYTES = 64 << 10;

    private final JsonMapper mapper = new JsonMapper();
    private final LiveStream stream;
    private final Optional<Controls> controls;

    private LivePage(LiveStream stream, Optional<Controls> controls) {
        this.stream = stream;
        this.controls = controls;
    }

    /** A page without controls. */
    public static LivePage readOnly(LiveStream stream) {
        return new LivePage(stream, Optional.empty());
    }

    /** A page with controls. */
    public static LivePage with(Controls controls, LiveStream stream) {
        return new LivePage(stream, Optional.of(controls));
    }

    @Override
    public void handle(HttpExchange http) throws IOException {
        Exchange exchange = new JdkExchange(http);
        String name = exchange.path().substring(1);
        if (exchange.method().equals("GET") && name.equals("stream")) {
            streamOnOwnThread(http);
            return;
        }
        try (http) {
            respond(exchange, name).with("X-Content-Type-Options", "nosniff").sendTo(exchange);
        }
    }

    /** For other servers: the response for a name below the page's path. Sending the event stream blocks until it ends. */
    public Response respond(Exchange exchange, String name) throws IOException {
        return switch (exchange.method()) {
            case "GET" -> name.equals("stream") ? stream.open(() -> {}) : PageResponses.file(name);
            case "POST" -> takeOrder(exchange, name);
            default -> Response.error(405, "allowed methods: GET, POST");
        };
    }

    /** The server may have only one thread, or limit a request's time. */
    private void streamOnOwnThread(HttpExchange http) throws IOException {
        Response response = stream.open(() -> {});
        if (response.status() != 200) {
            response.sendTo(new JdkExchange(http));
            return;
        }
        Thread thread = new Thread(
                () -> {
                    try (http) {
                        response.sendTo(new JdkExchange(http));
                    } catch (IOException _) {
                        // the browser has gone
                    }
                },
                "raft-live-browser");
        thread.setDaemon(true);
        thread.start();
    }

    private Response takeOrder(Exchange exchange, String name) throws IOException {
        if (controls.isEmpty()) {
            return Response.error(405, "this page is read-only");
        }
        if (!name.equals("order")) {
            return Response.error(404, "POST actions to 'order'");
        }
        if (!OwnOrigin.isOrigin(exchange)) {
            return Response.error(403, "cross-origin actions are not allowed");
        }
        try {
            return Reply.json(200, controls.get().carryOut(readOrder(exchange)));
        } catch (Controls.RefusedException e) {
            return Response.error(409, String.valueOf(e.getMessage()));
        }
    }

    private JsonNode readOrder(Exchange exchange) throws IOException, Controls.RefusedException {
        byte[] body = exchange.body().readNBytes(MOST_ORDER_BYTES);
        try {
            JsonNode order = mapper.readTree(body);
            if (order.isObject()) {
                return order;
            }
        } catch (JacksonException _) {
            // answered like other things that are no order
        }
        throw new Controls.RefusedException(
                "an action must be a JSON object of at most " + MOST_ORDER_BYTES + " bytes");
    }
}
