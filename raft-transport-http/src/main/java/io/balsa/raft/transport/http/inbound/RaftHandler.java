package io.balsa.raft.transport.http.inbound;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.balsa.raft.transport.http.wire.Hello;
import java.io.IOException;
import java.net.URI;

/** Routes the requests below the transport's path to the hello and stream handlers. */
public record RaftHandler(HelloHandler hello, HttpHandler stream) implements HttpHandler {

    /** The handler of a transport that is not running. */
    public static final HttpHandler UNAVAILABLE = exchange -> {
        exchange.getResponseHeaders().set(Hello.REASON, "this server has not been started yet, or is closed");
        respond(exchange, Hello.UNAVAILABLE);
    };

    private static final int NOT_FOUND = 404;

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        // The JDK reads the start of "//x/raft" as a host name, but a proxy in front reads it as a path.
        URI target = exchange.getRequestURI();
        switch (target.toString().startsWith("//") ? "" : target.getPath()) {
            case Hello.PATH -> hello.handle(exchange);
            case Hello.STREAM_PATH -> stream.handle(exchange);
            default -> respond(exchange, NOT_FOUND);
        }
    }

    /** Sends a response without a body, which fits in one packet. */
    static void respond(HttpExchange exchange, int status) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, -1);
        }
    }
}
