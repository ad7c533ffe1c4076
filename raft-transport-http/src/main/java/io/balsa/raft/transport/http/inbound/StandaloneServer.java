package io.balsa.raft.transport.http.inbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.transport.TransportException;
import io.balsa.raft.transport.http.support.JdkThreads;
import io.balsa.raft.transport.http.tls.TlsLayer;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The transport's own HTTP server, for applications that do not provide one. It holds its port from {@link #bind} on,
 * and serves requests from {@link #start} on.
 */
public final class StandaloneServer {

    /** Time limits of the JDK's server that suit only short requests, and would end streams. */
    private static final List<String> REQUEST_LIMITS =
            List.of("sun.net.httpserver.maxReqTime", "sun.net.httpserver.maxRspTime");

    /**
     * A large accept backlog: if it overflows, a client retries only after one second, which is its whole default
     * connect timeout.
     */
    private static final int BACKLOG = 1024;

    private final HttpServer server;
    private final Address address;
    private boolean started;
    private volatile List<Thread> dispatchers = List.of();

    private StandaloneServer(HttpServer server, Address address) {
        this.server = server;
        this.address = address;
    }

    /**
     * Binds the port.
     *
     * @throws TransportException with a message for operators, if binding fails or would expose the port without TLS
     */
    public static StandaloneServer bind(Address wanted, Optional<TlsLayer> tls, boolean plainAllowed) {
        InetSocketAddress resolved = wanted.resolved();
        if (resolved.isUnresolved()) {
            throw new TransportException(
                    "Cannot listen at " + wanted + ": the host name is unknown; use an address of this machine");
        }
        if (tls.isEmpty() && !resolved.getAddress().isLoopbackAddress()) {
            requirePlainHttpAllowed(wanted, plainAllowed);
        }
        try {
            HttpServer server = tls.isPresent() ? create(tls.get()) : HttpServer.create();
            try {
                server.bind(resolved, BACKLOG);
            } catch (IOException | RuntimeException e) {
                discard(server, e);
                throw e;
            }
            return new StandaloneServer(
                    server, wanted.withPort(server.getAddress().getPort()));
        } catch (IOException e) {
            throw new TransportException("Cannot listen at " + wanted + ": " + reasonOf(e, resolved), e);
        }
    }

    /**
     * Releases a server that failed to bind. The JDK closes the selector only of a server that was started, so the
     * server is bound to a free loopback port and started first.
     */
    private static void discard(HttpServer unbound, Exception failure) {
        try {
            unbound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
            unbound.start();
        } catch (IOException e) {
            failure.addSuppressed(e);
        } finally {
            unbound.stop(0);
        }
    }

    private static HttpServer create(TlsLayer tls) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(tls.configurator());
        return server;
    }

    private static void requirePlainHttpAllowed(Address wanted, boolean allowed) {
        if (!allowed) {
            throw new TransportException(
                    "Cannot listen at " + wanted
                            + " without TLS: anyone who reaches the port could read and change all data; set tls(...), or plainHttp() if only cluster members can reach it");
        }
        warnOfPlainHttp(wanted.toString());
    }

    public static void warnOfPlainHttp(String where) {
        LOG.warn(
                "TLS is off: anyone who can reach {} can read and change all data; enable TLS or restrict access",
                where);
    }

    /** The system's message may be in any language, so binding a free port shows whether the address is at fault. */
    private static String reasonOf(IOException failure, InetSocketAddress address) {
        String message = String.valueOf(failure.getMessage());
        if (!(failure instanceof BindException)) {
            return message;
        }
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(address.getAddress(), 0));
        } catch (IOException _) {
            return "this machine has no such address; use one of its own, or 0.0.0.0 for all";
        }
        boolean mayBeForbidden = address.getPort() < 1024 && !message.contains("in use");
        return mayBeForbidden ? message : "the port is in use; stop the process using it, or choose another";
    }

    /** The listen address, with the port actually bound. */
    public Address address() {
        return address;
    }

    public void start(String path, HttpHandler handler, Executor threads) {
        server.createContext(path, handler);
        server.setExecutor(threads);
        dispatchers = JdkThreads.startedBy(() -> {
                    server.start();
                    return server;
                })
                .threads();
        started = true;
    }

    /** Why the server no longer accepts connections; empty while it does. */
    public Optional<String> failure() {
        return JdkThreads.failureOf(dispatchers);
    }

    /**
     * Warns of system properties that would end streams. They apply to every JDK server in the JVM, including the
     * application's own.
     */
    public static void warnOfRequestLimits() {
        for (String property : REQUEST_LIMITS) {
            String value = System.getProperty(property);
            if (value != null && !value.startsWith("-") && !value.equals("0")) {
                LOG.warn(
                        "The system property {}={} ends each Raft stream after that many seconds; remove it",
                        property,
                        value);
            }
        }
    }

    /** Stops the server. Returns at once if no request is being served. */
    public void stop() {
        if (!started) {
            server.start(); // only a running selector releases the port
        }
        server.stop(0);
    }
}
