package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class EndpointLimitsTest {

    private static final int ROUTES = 12;
    private static final int PER_ROUTE = 2;

    @AutoClose
    private final Resources resources = new Resources();

    private RaftEndpoint.Builder builder;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        RaftNode node = resources.own(Account.startAlone(directory));
        builder = RaftEndpoint.builder(node).limits(new Limits(1 << 20, 2 << 20, PER_ROUTE));
    }

    @Test
    @Tag("long")
    void fullRoutesRefuseMoreAndLeaveTheProbesServed() throws Exception {
        CountDownLatch busy = new CountDownLatch(ROUTES * PER_ROUTE);
        CountDownLatch release = new CountDownLatch(1);
        for (int route = 0; route < ROUTES; route++) {
            builder.route(Route.of("GET", "/" + route, Right.READ, request -> {
                busy.countDown();
                release.await();
                return Response.of(200, "text/plain", new byte[0]);
            }));
        }
        int port = resources.own(builder.start()).port().orElseThrow();
        resources.onClose(release::countDown);

        for (int i = 0; i < ROUTES * PER_ROUTE; i++) {
            send(port, "GET /" + i % ROUTES, 0);
        }
        busy.await();

        assertThat(status(send(port, "GET /0", 0))).endsWith("503");
        assertThat(status(send(port, "GET /health/live", 0))).endsWith("200");
    }

    @Test
    @Tag("long")
    void aClientThatReadsOnlyAfterItsUploadGetsTheRefusal() throws IOException {
        int port = resources.own(builder.start()).port().orElseThrow();

        assertThat(status(send(port, "POST /v1/batch", 30 << 20))).endsWith("413");
    }

    @Test
    void soItDoesFromAMountedEndpoint() throws IOException {
        assertThat(status(send(mount(), "POST /v1/batch", 30 << 20))).endsWith("413");
    }

    @Test
    @Tag("long")
    void neitherServerDropsTheStartOfAPathWithTwoSlashes() throws IOException {
        int own = resources.own(builder.start()).port().orElseThrow();
        int mounted = mount();

        assertThat(status(send(mounted, "GET /health/live", 0))).endsWith("200");
        assertThat(status(send(mounted, "GET //x/health/live", 0))).endsWith("404");
        assertThat(status(send(own, "GET //x/health/live", 0))).endsWith("400");
    }

    private int mount() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        resources.onClose(() -> server.stop(0));
        int port = server.getAddress().getPort();
        server.createContext(
                "/",
                resources.own(builder.advertise("127.0.0.1:" + port).mount()).handler());
        server.start();
        return port;
    }

    private Socket send(int port, String request, int bodyBytes) throws IOException {
        Socket socket = resources.own(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(10_000);
        String head = request + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(UTF_8));
        socket.getOutputStream().write(new byte[bodyBytes]);
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes(12), UTF_8);
    }
}
