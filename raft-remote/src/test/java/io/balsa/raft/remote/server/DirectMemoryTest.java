package io.balsa.raft.remote.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.remote.ClientTls;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.client.Environment.Ending;
import io.balsa.raft.remote.client.HttpEnvironment;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.routing.Router;
import io.balsa.raft.transport.http.tls.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DirectMemoryTest {

    /** The shared buffers, and the JDK's own for the test's thread. */
    private static final long BOUND_BYTES = (2 << 20) + (256 << 10);

    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void moreRequestThreadsTakeNoMoreDirectMemory() throws Exception {
        assertThat(growthWithManyClients(Optional.empty(), SocketFactory.getDefault()))
                .isLessThan(BOUND_BYTES);
    }

    @Test
    @Tag("long")
    void moreRequestThreadsTakeNoMoreDirectMemoryWithTls(@TempDir Path directory) throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        SSLContext tls = server.trusting(server.certificate()).newContext();

        long growth = growthWithManyClients(
                Optional.of(tls), ClientTls.trusting(server.certificate()).getSocketFactory());

        assertThat(growth).isLessThan(BOUND_BYTES);
    }

    private long growthWithManyClients(Optional<SSLContext> tls, SocketFactory factory) throws IOException {
        int clients = 200;
        byte[] value = randomBytes(70_000);
        CountDownLatch waiting = new CountDownLatch(clients);
        int port = listen(tls, Route.of("GET", "/value", Set.of(), request -> {
            waiting.countDown();
            waiting.await();
            return Response.of(200, "application/octet-stream", value);
        }));
        long before = directBytes();

        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            sockets.add(ask(factory, port, "/value"));
        }
        for (Socket socket : sockets) {
            assertThat(Arrays.mismatch(body(socket, value.length), value)).isEqualTo(-1);
        }
        return directBytes() - before;
    }

    @Test
    @Tag("long")
    void clientsThatDoNotReadHoldNoBufferThatOthersNeed() throws Exception {
        int stuckClients = 64;
        byte[] value = randomBytes(16 << 20); // more than a socket buffers
        int port = listen(
                Optional.empty(),
                Route.of("GET", "/value", Set.of(), request -> Response.of(200, "application/octet-stream", value)));
        long before = directBytes();
        for (int i = 0; i < stuckClients; i++) {
            body(ask(SocketFactory.getDefault(), port, "/value"), 1);
        }

        byte[] received = body(ask(SocketFactory.getDefault(), port, "/value"), value.length);

        assertThat(Arrays.mismatch(received, value)).isEqualTo(-1);
        assertThat(directBytes() - before).isLessThan(BOUND_BYTES);
    }

    @Test
    void aClientsLargeBatchTakesNoDirectBufferOfItsSize() throws Exception {
        byte[] batch = randomBytes(4_000_000);
        CompletableFuture<byte[]> received = new CompletableFuture<>();
        Route route = new Route("POST", Batch.PATH, Set.of(), batch.length, request -> {
            received.complete(request.body());
            return Response.of(200, Batch.CONTENT_TYPE, new byte[0]);
        });
        URI uri = URI.create("http://127.0.0.1:" + listen(Optional.empty(), route));
        ClientSettings settings = new ClientSettings("test", List.of(uri), LONG_NANOS, LONG_NANOS, 1, 1, 1);
        HttpEnvironment http = new HttpEnvironment(settings, Optional.empty(), Optional.empty(), any -> true);
        resources.push(http);
        CompletableFuture<Ending> ending = new CompletableFuture<>();
        long before = directBytes();

        http.send(uri, batch, LONG_NANOS, replies -> {}, ending::complete);

        assertThat(ending.get()).isEqualTo(Ending.COMPLETE);
        assertThat(Arrays.mismatch(received.get(), batch)).isEqualTo(-1);
        assertThat(directBytes() - before).isLessThan(BOUND_BYTES);
    }

    @Test
    void aWriteThatRunsOutOfMemoryIsLoggedAsSuch() throws Exception {
        Response failing = Response.stream("text/plain", -1, out -> {
            out.write(1);
            throw new IOException(new OutOfMemoryError("no direct buffer memory")); // as Jetty's stream reports it
        });
        int port = listen(Optional.empty(), Route.of("GET", "/value", Set.of(), request -> failing));

        try (CapturedLog log = new CapturedLog(Level.ERROR)) {
            ask(SocketFactory.getDefault(), port, "/value").getInputStream().readAllBytes();

            assertThat(log.containing("java.lang.OutOfMemoryError: no direct buffer memory"))
                    .hasSize(1);
        }
    }

    private int listen(Optional<SSLContext> tls, Route route) {
        Router router = new Router(List.of(route), AccessControl.builder().build(), Limits.defaults());
        JettyListener listener = new JettyListener(
                "test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls, 256, router, 1024);
        resources.push(listener);
        return listener.port();
    }

    private Socket ask(SocketFactory factory, int port, String path) throws IOException {
        Socket socket = factory.createSocket(InetAddress.getLoopbackAddress(), port);
        resources.push(socket);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(20_000); // below the idle timeout, which would free what a stuck client holds
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
        return socket;
    }

    private static byte[] body(Socket socket, int length) throws IOException {
        InputStream in = socket.getInputStream();
        for (int lastFour = 0; lastFour != 0x0d0a0d0a; ) {
            int next = in.read();
            assertThat(next).as("a byte of the headers").isNotNegative();
            lastFour = (lastFour << 8) | next;
        }
        return in.readNBytes(length);
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
