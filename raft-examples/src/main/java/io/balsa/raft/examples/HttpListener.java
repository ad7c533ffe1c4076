package io.balsa.raft.examples;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A bound JDK HTTP server that releases everything when closed. The JDK closes a server's selector only after the server
 * has run, so a failed {@code HttpServer.create(address, backlog)} leaks, and so does stopping a server that never started.
 */
public final class HttpListener implements AutoCloseable {

    private static final int BACKLOG = 1024;

    private final HttpServer server;
    private boolean started;

    private HttpListener(HttpServer server) {
        this.server = server;
    }

    /** Binds a new server. If that fails, releases the server's resources and throws. */
    public static HttpListener bind(HttpServer unbound, Endpoint address) throws IOException {
        try {
            unbound.bind(address.toSocketAddress(), BACKLOG);
            return new HttpListener(unbound);
        } catch (IOException | RuntimeException e) {
            try { // the server must be bound and started before stop() releases it
                unbound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
                unbound.start();
            } catch (IOException again) {
                e.addSuppressed(again);
            } finally {
                unbound.stop(0);
            }
            throw e;
        }
    }

    /** Returns the server, which the caller configures before {@link #start}. */
    public HttpServer server() {
        return server;
    }

    public synchronized void start() {
        if (!started) {
            server.start();
            started = true;
        }
    }

    @Override
    public void close() {
        start();
        server.stop(0); // stop(n) would wait the full n seconds while any connection is open
    }
}
