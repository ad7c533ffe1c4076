package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Router;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.AbstractConnectionFactory;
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
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** The endpoint's own HTTP server. Unlike the JDK's, it sets TCP_NODELAY and timeouts without system properties. */
public final class JettyListener implements AutoCloseable {

    private static final int HEAP_BYTES_PER_CONNECTION = 128 << 10;
    private static final int POOLED_BYTES = 4 << 20;

    private final Server server;
    private final ServerConnector connector;

    /** Binds and starts serving, or throws {@link UncheckedIOException} and leaves nothing open. */
    public JettyListener(
            String name, InetSocketAddress address, Optional<SSLContext> tls, Limits limits, Router router) {
        QueuedThreadPool threads = new QueuedThreadPool(2 * limits.maxConcurrentRequests() + 16, 2);
        threads.setName(name);
        threads.setStopTimeout(1000);
        server = new Server(threads, null, new ArrayByteBufferPool(0, -1, -1, -1, POOLED_BYTES, POOLED_BYTES));
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setHeaderCacheSize(0); // it is large, per connection, and would match tokens case-insensitively
        http.addCustomizer(new SecureRequestCustomizer(false));
        connector = new ServerConnector(
                server,
                0,
                1,
                AbstractConnectionFactory.getFactories(
                        tls.map(JettyListener::tlsFactory).orElse(null), new HttpConnectionFactory(http)));
        connector.setHost(address.getAddress().getHostAddress());
        connector.setPort(address.getPort());
        connector.setAcceptQueueSize(1024);
        server.addConnector(connector);
        long connections = Math.min(16_384, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION);
        server.addBean(new NetworkConnectionLimit((int) connections, server));
        server.setHandler(new Routing(router));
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

    public int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() {
        LifeCycle.stop(server);
    }

    private static final class Routing extends Handler.Abstract {

        private final Router router;

        Routing(Router router) {
            this.router = router;
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            request.addIdleTimeoutListener(timeout -> false); // a handler may wait; stalled reads and writes still fail
            try {
                router.serve(new JettyExchange(request, response));
                callback.succeeded();
            } catch (IOException e) {
                callback.failed(new EofException(e)); // a lost client is not worth a warning
            }
            return true;
        }
    }
}
