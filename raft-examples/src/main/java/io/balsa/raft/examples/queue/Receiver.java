package io.balsa.raft.examples.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A stand-in for the outside system that the {@link Outbox} notifies. It refuses a deposed leader, and ignores an id that it knows. A real
 * one stores the term and the ids in the transaction that acts on them. Its argument is a loopback port.
 */
final class Receiver implements HttpHandler {

    private final Consumer<String> action;
    private final Set<String> known = new HashSet<>();
    private long highestTerm;

    Receiver(Consumer<String> action) {
        this.action = action;
    }

    public static void main(String[] args) throws IOException {
        serve(Integer.parseInt(args[0]), new Receiver(id -> System.out.println("Completed " + id)));
    }

    static HttpServer serve(int port, HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", handler);
        server.start();
        return server;
    }

    @Override
    public synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            long term = Long.parseLong(exchange.getRequestHeaders().getFirst("Term"));
            String ids = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (term < highestTerm) {
                exchange.sendResponseHeaders(409, -1);
                return;
            }
            highestTerm = term;
            ids.lines().filter(known::add).forEach(action);
            exchange.sendResponseHeaders(204, -1);
        }
    }
}
