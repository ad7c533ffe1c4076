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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The HTTP server that a transport has to itself. It holds its port from the beginning and answers once it is started. */
public final class StandaloneServer {

    /** Settings of the JDK's server that are good for short requests only, and end our streams. */
    private static final List<String> REQUEST_LIMITS =
            List.of("sun.net.httpserver.maxReqTime", "sun.net.httpserver.maxRspTime");

    /** Beyond it, whoever connects waits a second: about as long as he is ready to. */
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
     * Takes the port.
     *
     * @throws TransportException in a sentence, if that is not possible or not wise
     */
    public static StandaloneServer bind(Address wanted, Optional<TlsLayer> tls, boolean plainAllowed) {
        InetSocketAddress resolved = wanted.resolved();
        if (resolved.isUnresolved()) {
            throw new TransportException(
                    "Cannot listen at " + wanted + ": the host name is unknown; use an address of this machine");
        }
        if (tls.isEmpty() && !resolved.getAddress().isLoopbackAddress()) {
            checkPlain(wanted, plainAllowed);
        }
        try {
            HttpServer server = tls.isPresent() ? create(tls.get()) : HttpServer.create();
            try {
                server.bind(resolved, BACKLOG);
            } catch (IOException | RuntimeException e) {
                discard(server, e);
                throw e;
            }
            return new StandaloneServer(server, wanted.withPort(server.getAddress().getPort()));
        } catch (IOException e) {
            throw new TransportException("Cannot listen at " + wanted + ": " + reasonOf(e), e);
        }
    }

    /** The JDK closes a server's selector only after the server has run, and runs only a server that is bound. */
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

    private static void checkPlain(Address wanted, boolean allowed) {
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

    private static String reasonOf(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof BindException && message.contains("in use")) {
            return "the port is in use; stop the process using it, or choose another";
        }
        if (failure instanceof BindException && message.contains("assign")) {
            return "this machine has no such address; use one of its own, or 0.0.0.0 for all";
        }
        return message;
    }

    /** With the port that is really bound. */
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

    /** Why no connection is accepted any more. */
    public Optional<String> failure() {
        return JdkThreads.failureOf(dispatchers);
    }

    /** These limits apply to every JDK server in the JVM, so also to one that the transport is mounted in. */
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

    /** Returns at once if no request is being served. */
    public void stop() {
        if (!started) {
            server.start(); // its selector lets go of the port only while it runs
        }
        server.stop(0);
    }
}
