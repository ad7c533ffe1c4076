package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.AccessControl;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection, confined to its event loop. It serves one {@link Request} at a time: pipelined bytes stay unparsed,
 * and reading pauses, until the response is written. A client that is idle or too slow is disconnected.
 */
final class Connection extends SimpleChannelInboundHandler<HttpObject> {

    private static final Logger log = LoggerFactory.getLogger("io.balsa.raft.examples.kvstore.KvHttpServer");
    private static final HttpDecoderConfig LIMITS =
            new HttpDecoderConfig().setMaxInitialLineLength(16 << 10).setMaxHeaderSize(16 << 10);
    private static final int MAX_HEADERS = 200;
    private static final long QUEUE_POLL_MILLIS = 20;

    private enum State {
        RECEIVING,
        /** The body stays unread until there is memory for it. */
        QUEUED,
        RUNNING,
        SENDING,
        /** The response preceded the body, which is discarded. */
        DRAINING
    }

    final Channel channel;
    final InetAddress remoteAddress;
    final Optional<SSLEngine> tls;
    final AccessControl access;
    final Capacity capacity;

    private final KvApi api;
    private final Decoder decoder = new Decoder();
    private volatile @Nullable Request receiving;
    private boolean inputEnded;

    // Also set by a worker that sends a response.
    private volatile State state = State.RECEIVING;
    private volatile long sinceNanos = System.nanoTime();

    Connection(Channel channel, KvApi api, AccessControl access, Capacity capacity) {
        this.channel = channel;
        remoteAddress = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        tls = Optional.ofNullable(channel.pipeline().get(SslHandler.class)).map(SslHandler::engine);
        this.api = api;
        this.access = access;
        this.capacity = capacity;
    }

    void open() {
        channel.pipeline().addLast(decoder, new HttpResponseEncoder(), this);
        long period = capacity.transferNanos / 4;
        Future<?> timer =
                channel.eventLoop().scheduleWithFixedDelay(this::closeIfOverdue, period, period, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    boolean isIdle() {
        return receiving == null && state == State.RECEIVING;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    private void closeIfOverdue() {
        if (state != State.RUNNING && System.nanoTime() - sinceNanos > capacity.transferNanos) {
            close();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (state != State.RECEIVING || !channel.isActive()) {
            return;
        }
        if (part instanceof HttpRequest head) {
            sinceNanos = System.nanoTime();
            begin(head);
        } else {
            receive(part);
        }
    }

    private void begin(HttpRequest head) {
        if (!channel.isActive()) {
            return;
        }
        if (RequestBody.shouldWait(head, capacity) && System.nanoTime() - sinceNanos < capacity.transferNanos / 2) {
            state = State.QUEUED;
            var _ = channel.eventLoop().schedule(() -> begin(head), QUEUE_POLL_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        receiving = new Request(this, head);
        if (state == State.QUEUED) {
            resumeReading(State.RECEIVING);
        }
        receive(head);
    }

    private void receive(HttpObject part) {
        Request request = Objects.requireNonNull(receiving);
        if (request.receive(part, api)) {
            state = State.RUNNING;
            receiving = null;
            request.start();
        }
    }

    /** Starts or restarts the time limit for sending the response. */
    void onSending() {
        sinceNanos = System.nanoTime();
        state = State.SENDING;
    }

    /** Continues with the next request. */
    void onSent() {
        if (inputEnded) {
            close();
        } else {
            resumeReading(State.RECEIVING);
        }
    }

    /**
     * Discards the rest of the request before closing. Closing with unread bytes would reset the connection, and a
     * client that is still sending could lose the response.
     */
    void drain() {
        if (inputEnded) {
            close();
            return;
        }
        Future<?> timer =
                channel.eventLoop().schedule(this::close, RequestBody.MAX_DISCARD_NANOS, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
        resumeReading(State.DRAINING);
    }

    private void resumeReading(State next) {
        sinceNanos = System.nanoTime();
        state = next;
        if (!channel.config().isAutoRead()) {
            channel.eventLoop().execute(decoder::resume);
        }
    }

    void close() {
        var _ = channel.close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            if (state == State.RECEIVING || state == State.DRAINING) {
                close();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (receiving != null) {
            receiving.release();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
    }

    void fail(Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            log.debug("Client disconnected: {}", cause.toString());
        } else {
            log.error("Connection failed unexpectedly", cause);
        }
        close();
    }

    private final class Decoder extends HttpRequestDecoder {

        private int headers;

        Decoder() {
            super(LIMITS);
        }

        @Override
        protected HttpMessage createMessage(String[] requestLine) throws Exception {
            headers = 0;
            return super.createMessage(requestLine);
        }

        /**
         * Limits the number of headers. The size limit is not enough: a tiny header takes 30 times its size in memory.
         */
        @Override
        protected AsciiString splitHeaderName(byte[] line, int start, int length) {
            if (++headers > MAX_HEADERS) {
                throw new IllegalArgumentException("it has more than " + MAX_HEADERS + " headers");
            }
            return super.splitHeaderName(line, start, length);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> parts) throws Exception {
            if (state == State.RECEIVING) {
                super.decode(context, bytes, parts);
            } else if (state == State.DRAINING) {
                bytes.skipBytes(bytes.readableBytes());
            } else {
                channel.config().setAutoRead(false);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) throws Exception {
            if (channel.config().isAutoRead()) { // otherwise Netty would keep reading until it decodes a message
                super.channelReadComplete(context);
            }
        }

        void resume() {
            if (channel.isActive()) {
                channel.config().setAutoRead(true);
                try {
                    channelRead(channel.pipeline().context(this), Unpooled.EMPTY_BUFFER);
                } catch (Exception e) {
                    fail(e);
                }
            }
        }

        @Override
        protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
            throw new IllegalArgumentException("it has both Content-Length and Transfer-Encoding");
        }
    }
}
