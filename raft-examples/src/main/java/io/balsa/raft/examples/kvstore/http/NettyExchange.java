package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** An {@link Exchange} on a {@link Connection}. Sending more than {@link #CHUNK_BYTES}, or an unknown length, blocks. */
final class NettyExchange implements Exchange {

    static final int CHUNK_BYTES = 32 << 10;

    private record DateHeader(long second, String text) {}

    private static volatile DateHeader date = new DateHeader(0, "");

    private final Connection connection;
    private final HttpRequest head;
    private final RequestBody body;
    private final Runnable onSent;
    private @Nullable URI target;
    private boolean keepAlive;
    private boolean drains;
    private boolean takesLong;

    NettyExchange(Connection connection, HttpRequest head, RequestBody body, Runnable onSent) {
        this.connection = connection;
        this.head = head;
        this.body = body;
        this.onSent = onSent;
        keepAlive = HttpUtil.isKeepAlive(head);
    }

    /** The path and query; throws an {@link HttpProblem} with status 400 if they are malformed. */
    URI target() {
        if (target == null) {
            try {
                // URI would read the start of "//x/admin" as a host name, but a proxy in front reads it as a path.
                target = new URI(head.uri().startsWith("//") ? "//host" + head.uri() : head.uri());
            } catch (URISyntaxException e) {
                throw new HttpProblem(400, "the URL is malformed: " + e.getReason());
            }
        }
        return target;
    }

    void closeAfterResponse() {
        keepAlive = false;
    }

    /** Closes the connection after the response, once the client has stopped sending the body. */
    void drainAfterResponse() {
        keepAlive = false;
        drains = true;
    }

    /** Applies the time limit to each chunk of the response instead of the whole. */
    void mayTakeLong() {
        takesLong = true;
    }

    @Override
    public String method() {
        return head.method().name();
    }

    @Override
    public String path() {
        return Objects.requireNonNullElse(target().getPath(), "/");
    }

    @Override
    public String rawQuery() {
        return Objects.requireNonNullElse(target().getRawQuery(), "");
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(head.headers().get(name));
    }

    @Override
    public InetAddress remoteAddress() {
        return connection.remoteAddress;
    }

    @Override
    public boolean isSecure() {
        return connection.tls.isPresent();
    }

    @Override
    public Optional<X509Certificate> certificate() {
        try {
            return connection.tls.isPresent()
                    ? Optional.of(
                            (X509Certificate) connection.tls.get().getSession().getPeerCertificates()[0])
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    @Override
    public InputStream body() {
        return new ByteArrayInputStream(body.bytes());
    }

    @Override
    public OutputStream respond(int status, Map<String, String> headers, long length) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        HttpHeaders sent = response.headers();
        headers.forEach(sent::add);
        sent.add("Date", now());
        sent.add("X-Content-Type-Options", "nosniff"); // a value must not run as a script
        if (length >= 0) {
            sent.add("Content-Length", Long.toString(length));
        } else if (head.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
            HttpUtil.setTransferEncodingChunked(response, true);
        } else {
            keepAlive = false;
        }
        if (!keepAlive || !head.protocolVersion().isKeepAliveDefault()) {
            sent.add("Connection", keepAlive ? "keep-alive" : "close");
        }
        connection.onSending();
        return new Output(response, (int) Math.min(Math.max(length, 0), CHUNK_BYTES));
    }

    @SuppressWarnings("JavaUtilDate") // Netty's formatter takes a Date
    private static String now() {
        long second = System.currentTimeMillis() / 1000;
        if (date.second != second) {
            date = new DateHeader(second, DateFormatter.format(new Date(second * 1000)));
        }
        return date.text;
    }

    /** Buffers one chunk, so that a short response is sent in one write together with its headers. */
    private final class Output extends OutputStream {

        private @Nullable HttpResponse unsentHead;
        private final ByteBuf chunk;

        Output(HttpResponse response, int capacity) {
            unsentHead = response;
            chunk = connection.channel.alloc().heapBuffer(capacity, CHUNK_BYTES);
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                if (chunk.maxWritableBytes() == 0) {
                    flush();
                }
                int count = Math.min(length - done, chunk.maxWritableBytes());
                chunk.writeBytes(bytes, offset + done, count);
                done += count;
            }
        }

        @Override
        public void flush() throws IOException {
            if (unsentHead != null) {
                var _ = connection.channel.write(unsentHead);
                unsentHead = null;
            }
            try {
                connection
                        .channel
                        .writeAndFlush(new DefaultHttpContent(chunk.copy()))
                        .get();
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the server is stopping");
            }
            chunk.clear();
            if (takesLong) {
                connection.onSending();
            }
        }

        @Override
        public void close() {
            HttpObject last = unsentHead == null
                    ? new DefaultLastHttpContent(chunk)
                    : new DefaultFullHttpResponse(
                            unsentHead.protocolVersion(),
                            unsentHead.status(),
                            chunk,
                            unsentHead.headers(),
                            EmptyHttpHeaders.INSTANCE);
            connection.channel.writeAndFlush(last).addListener(written -> {
                onSent.run();
                if (written.isSuccess() && keepAlive) {
                    connection.onSent();
                } else if (written.isSuccess() && drains) {
                    connection.drain();
                } else {
                    connection.close();
                }
            });
        }
    }
}
