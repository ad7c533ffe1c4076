package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.text.Endpoint;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.PreferHeapByteBufAllocator;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** The HTTP server in front of a {@link KvApi}: a Netty listener with a {@link Connection} for each client. */
public final class KvHttpServer implements AutoCloseable {

    private static final Duration MAX_TRANSFER_TIME = Duration.ofSeconds(30);
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);
    private static final int BACKLOG = 1024;
    private static final int HEAP_BYTES_PER_CONNECTION = 256 << 10; // a stalled connection uses a third of this

    /** Buffers are plain arrays, so they count against the heap that {@link Footprint} divides, and cannot leak. */
    private static final ByteBufAllocator BUFFERS =
            new PreferHeapByteBufAllocator(new UnpooledByteBufAllocator(false, true));

    private final OpenConnections connections;
    private final Optional<SSLContext> tls;
    private final AccessControl access;
    private final Capacity capacity;
    private final EventLoopGroup loops;
    private final Channel listener;
    private final int port;
    private volatile @Nullable KvApi api;

    KvHttpServer(Endpoint address, ClientSecurity security, Capacity capacity, int maxConnections) throws IOException {
        connections = new OpenConnections(maxConnections);
        this.capacity = capacity;
        tls = security.tls();
        access = security.access(address, tls);
        InetSocketAddress local = address.toSocketAddress();
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
        loops = new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory("kv-http-io"), NioIoHandler.newFactory());
        ChannelFuture bound = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, BUFFERS)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new Acceptor())
                .bind(local)
                .awaitUninterruptibly();
        listener = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /**
     * Binds the port, without accepting connections yet.
     *
     * @throws IOException if the port is taken
     */
    public static KvHttpServer bind(Endpoint address, ClientSecurity security) throws IOException {
        return bind(
                address, security, MAX_TRANSFER_TIME, Footprint.ofThisProcess().requestBytes());
    }

    /** For tests: a server with other limits on a transfer's time and on buffered request bodies. */
    public static KvHttpServer bind(Endpoint address, ClientSecurity security, Duration transferLimit, int bodyBytes)
            throws IOException {
        int maxConnections =
                (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION);
        return new KvHttpServer(address, security, new Capacity(transferLimit, bodyBytes), maxConnections);
    }

    public Optional<SSLContext> tls() {
        return tls;
    }

    public int port() {
        return port;
    }

    /** Starts accepting connections. */
    public void start(KvApi served) {
        api = served;
        listener.config().setAutoRead(true);
    }

    /** Refuses new requests, gives running ones two seconds, and ends all threads. */
    @Override
    public synchronized void close() {
        if (!loops.isShuttingDown()) {
            capacity.stop(SHUTDOWN_GRACE);
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private final class Acceptor extends ChannelInitializer<Channel> {

        @Override
        protected void initChannel(Channel channel) {

            tls.ifPresent(context -> channel.pipeline().addLast(new SslHandler(engine(context))));
            Connection connection = new Connection(channel, Objects.requireNonNull(api), access, capacity);
            if (connections.add(connection)) {
                channel.closeFuture().addListener(closed -> connections.remove(connection));
                connection.open();
            } else {
                connection.close();
            }
        }
    }

    private static SSLEngine engine(SSLContext context) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        engine.setWantClientAuth(true);
        return engine;
    }
}
