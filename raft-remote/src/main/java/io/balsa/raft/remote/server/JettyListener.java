package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.io.HeapBufferPool;
import io.balsa.raft.remote.io.JettyThreads;
import io.balsa.raft.remote.io.StagingEndPoint;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.routing.Router;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The endpoint's own HTTP server. Unlike the JDK's, it sets TCP_NODELAY and timeouts without system properties. */
public final class JettyListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JettyListener.class);

    private static final int HEAP_BYTES_PER_CONNECTION = 128 << 10;

    /** For the selector, and for refusals, which do not block. */
    private static final int SPARE_THREADS = 16;

    /** At the connection limit, connections that are idle for this long make way for new ones. */
    private static final long CROWDED_IDLE_MILLIS = 1000;

    private final HttpConfiguration http = new HttpConfiguration();
    private final Server server;
    private final ServerConnector connector;
    private final Optional<SSLContext> tls;

    /**
     * Binds and starts serving, or throws {@link UncheckedIOException} and leaves nothing open.
     *
     * @param maxRequests how many requests the router may block in at once; each needs a thread, made on demand
     */
    public JettyListener(
            String name, InetSocketAddress address, Optional<SSLContext> tls, int maxRequests, Router router) {
        this(name, address, tls, maxRequests, router, (int)
                Math.min(16_384, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION));
    }

    JettyListener(
            String name,
            InetSocketAddress address,
            Optional<SSLContext> tls,
            int maxRequests,
            Router router,
            int maxConnections) {
        this.tls = tls;
        QueuedThreadPool threads = new JettyThreads(name, Math.min(maxRequests, maxConnections) + SPARE_THREADS);
        threads.setStopTimeout(1000);
        server = new Server(threads, null, new HeapBufferPool());
        http.setSendServerVersion(false);
        http.setHeaderCacheSize(0); // each connection's cache is large, and would match tokens case-insensitively
        http.addCustomizer(new SecureRequestCustomizer(false));
        connector = new StagingConnector(
                server,
                AbstractConnectionFactory.getFactories(
                        tls.map(JettyListener::tlsFactory).orElse(null), new HttpConnectionFactory(http)));
        connector.setHost(address.getAddress().getHostAddress());
        connector.setPort(address.getPort());
        connector.setAcceptQueueSize(1024);
        server.addConnector(connector);
        NetworkConnectionLimit limit = new ReportedLimit(name, maxConnections, server);
        limit.setEndPointIdleTimeout(CROWDED_IDLE_MILLIS);
        server.addBean(limit);
        server.setHandler(new Routing(router, maxConnections - maxConnections / 4));
        try {
            server.start();
        } catch (Exception e) {
            close();
            throw new UncheckedIOException(
                    "cannot listen for clients on " + address.getHostString() + ":" + address.getPort() + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    new IOException(e));
        }
    }

    private static SslContextFactory.Server tlsFactory(SSLContext context) {
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(context);
        factory.setIncludeProtocols("TLSv1.3");
        factory.setWantClientAuth(true);
        return factory;
    }

    /** Stops refusing paths such as {@code /kv/a%2Fb}, which a {@link LeaderRedirect} must pass on. */
    public void acceptAmbiguousPaths() {
        http.setUriCompliance(UriCompliance.UNSAFE);
    }

    public Optional<SSLContext> tls() {
        return tls;
    }

    public int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() {
        JettyThreads.stopNow(server);
    }

    private static final class StagingConnector extends ServerConnector {

        StagingConnector(Server server, ConnectionFactory[] factories) {
            super(server, /* acceptors= */ 0, /* selectors= */ 1, factories);
        }

        @Override
        protected SocketChannelEndPoint newEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key) {
            SocketChannelEndPoint endPoint = new StagingEndPoint(channel, selector, key, getScheduler());
            endPoint.setIdleTimeout(getIdleTimeout());
            return endPoint;
        }
    }

    /** Jetty's own report of the limit is among the lines that only DEBUG shows. */
    private static final class ReportedLimit extends NetworkConnectionLimit {

        private final String name;

        ReportedLimit(String name, int maxConnections, Server server) {
            super(maxConnections, server);
            this.name = name;
        }

        @Override
        protected void limit() {
            super.limit();
            LOG.info(
                    "{} has reached its limit of {} connections, so new clients wait",
                    name,
                    getMaxNetworkConnectionCount());
        }
    }

    private static final class Routing extends Handler.Abstract {

        private interface Step {
            void run() throws IOException;
        }

        private final Router router;

        /** Fewer than the connections, so that some are left for health probes and for refusals. */
        private final Semaphore requests;

        /** Watches hold their connections for long, so they get only half of the requests. */
        private final Semaphore watches;

        Routing(Router router, int maxRequests) {
            this.router = router;
            requests = new Semaphore(maxRequests);
            watches = new Semaphore(maxRequests / 2);
        }

        private void serve(JettyExchange exchange) throws IOException {
            if (exchange.path().startsWith("/health/")) {
                router.serve(exchange);
            } else if (exchange.path().equals(WatchBatch.PATH)) {
                admit(exchange, watches, () -> admit(exchange, requests, () -> router.serve(exchange)));
            } else {
                admit(exchange, requests, () -> router.serve(exchange));
            }
        }

        private static void admit(JettyExchange exchange, Semaphore slots, Step step) throws IOException {
            if (slots.tryAcquire()) {
                try {
                    step.run();
                } finally {
                    slots.release();
                }
            } else {
                new HttpProblem(503, "the endpoint is overloaded: too many connections are in use")
                        .response()
                        .with(Router.REFUSED, "true")
                        .with("Connection", "close")
                        .sendTo(exchange);
            }
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            request.addIdleTimeoutListener(_ -> false); // a handler may wait; stalled reads and writes still fail
            try {
                serve(new JettyExchange(request, response));
                callback.succeeded();
            } catch (IOException e) {
                callback.failed(new EofException(e)); // a lost client is not worth a warning
            }
            return true;
        }
    }
}
